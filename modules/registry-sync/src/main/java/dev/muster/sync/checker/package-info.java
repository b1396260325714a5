// SPDX-License-Identifier: Apache-2.0
/**
 * The decisions of a checker. Only {@link dev.muster.sync.checker.RunningChecker} has threads and a clock; all times are milliseconds
 * since its start. Start here: {@link dev.muster.sync.checker.Checker}.
 */
@NullMarked
package dev.muster.sync.checker;

import org.jspecify.annotations.NullMarked;
