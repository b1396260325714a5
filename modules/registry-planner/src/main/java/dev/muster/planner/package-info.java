// SPDX-License-Identifier: Apache-2.0
/**
 * The planner of {@code hosts.sh}: a pure function from a command and the facts of hosts to steps. The script collects the
 * facts and carries out the steps. Start with {@link dev.muster.planner.Planner}.
 *
 * <p>The package uses only the JDK, because a machine without Java sends just this jar to a host and plans there.
 */
@NullMarked
package dev.muster.planner;

import org.jspecify.annotations.NullMarked;
