// SPDX-License-Identifier: Apache-2.0
/**
 * Decides whether a leader steps down, to whom, and how often. Detectors in other packages report {@link
 * dev.muster.server.leadership.Evidence} to the {@link dev.muster.server.leadership.LeadershipController}, which carries out the
 * decisions of the pure {@link dev.muster.server.leadership.LeadershipPolicy}. The package has no clock, thread or timer of its own.
 * Start here: {@link dev.muster.server.leadership.StepDownReason}.
 *
 * <p>If a fault follows the leadership, as a wrong MTU on all links does, each node steps down more and more rarely,
 * down to once in 10 minutes. A leader whose commits stall leads again if no other node is elected within 3 s. Each
 * election can discard the large write that blocks the small ones.
 *
 * <p>The 2.5 to 4 s until a leader with an unreachable client port hands over count from the first forwarded call.
 * While messages of the leader arrive slowly, and for 11 s afterwards (longer across an election), the election
 * timeouts are up to four times as long. With only the leader's link saturated, a new leader served after 3.1 to 4.8 s
 * in six runs of the network test {@code thin-leader}.
 */
@NullMarked
package dev.muster.server.leadership;

import org.jspecify.annotations.NullMarked;
