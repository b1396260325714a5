// SPDX-License-Identifier: Apache-2.0
/**
 * Decides whether a leader steps down, to whom, and how often. Detectors in other packages report {@link
 * dev.muster.server.leadership.Evidence} to the {@link dev.muster.server.leadership.LeadershipController}, which carries out the
 * decisions of the pure {@link dev.muster.server.leadership.LeadershipPolicy}. The package has no clock, thread or timer of its own.
 * Start here: {@link dev.muster.server.leadership.StepDownReason}.
 */
@NullMarked
package dev.muster.server.leadership;

import org.jspecify.annotations.NullMarked;
