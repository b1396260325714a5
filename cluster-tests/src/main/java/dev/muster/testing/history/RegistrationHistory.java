// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

import java.time.Duration;

/**
 * A registration, as its application saw it. Immutable.
 *
 * @param client the client
 * @param key the service and the id of the instance
 * @param ttl the ttl of the session
 * @param running from its start until the application closed it, or ended
 * @param registered when it reported the state {@code REGISTERED}
 */
public record RegistrationHistory(String client, String key, Duration ttl, Span running, Periods registered) {}
