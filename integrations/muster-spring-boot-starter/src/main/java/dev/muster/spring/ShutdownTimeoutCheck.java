// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Warns if Spring's shutdown timeout would cut the drain short. After that timeout Spring stops the servers, and only logs that at
 * level INFO. Stateless.
 */
final class ShutdownTimeoutCheck {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownTimeoutCheck.class);
    private static final String PROPERTY = "spring.lifecycle.timeout-per-shutdown-phase";
    private static final Duration DEFAULT = Duration.ofSeconds(30);

    private ShutdownTimeoutCheck() {}

    static void warnIfItCuts(Duration drain, Environment environment) {
        Duration timeout =
                Binder.get(environment).bind(PROPERTY, Duration.class).orElse(DEFAULT);
        if (drain.compareTo(timeout) >= 0) {
            LOG.warn(
                    "muster.discovery.drain is {} ms, but Spring stops the application after {} ms; set {} higher than the drain",
                    drain.toMillis(),
                    timeout.toMillis(),
                    PROPERTY);
        }
    }
}
