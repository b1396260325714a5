// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

import java.time.Duration;
import java.util.Optional;

/**
 * A moment at which a view lacked a committed change. Immutable.
 *
 * @param client the client
 * @param service the service of the view
 * @param span from the first change that it lacked, or from its opening, to that moment
 * @param age the age that it reported; empty if it reported none, or showed a replaced cluster
 */
public record OutdatedView(String client, String service, Span span, Optional<Duration> age) {}
