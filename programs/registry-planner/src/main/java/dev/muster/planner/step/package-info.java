// SPDX-License-Identifier: Apache-2.0
/** The steps of a plan, as a sealed type. They are data: {@code dev.muster.hosts.StepExecutor} executes them. Start with {@link dev.muster.planner.step.Step}. */
@NullMarked
package dev.muster.planner.step;

import org.jspecify.annotations.NullMarked;
