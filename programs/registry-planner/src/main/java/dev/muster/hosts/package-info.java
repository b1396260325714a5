// SPDX-License-Identifier: Apache-2.0
/**
 * The program behind {@code hosts.sh}, on the operator's machine. It collects facts, gets a plan from {@code dev.muster.planner}, and
 * executes the steps. Start with {@link dev.muster.hosts.PlanRunner}.
 *
 * <p>The classes {@code *StepExecutor} decide nothing. They send the requests of {@code request} through {@code ssh}, and end
 * the command with a {@code CommandFailure}. The program needs a JDK and the system's ssh, and no other tool.
 *
 * <p>An answer of a host is data. It reaches the planner only as facts of that host, and the terminal only without control characters.
 * Only {@code TlsDirectory} reads keys, and it never packs that of the CA.
 */
@NullMarked
package dev.muster.hosts;

import org.jspecify.annotations.NullMarked;
