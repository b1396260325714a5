// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning, once, when a request to a monitoring path has a selector that cannot be applied. The request gets all instances
 * instead of an error, because an error would break the monitoring that sends them.
 * Thread-safe.
 *
 * <p>{@code /metrics/services} says in its first line that it applies no selector. If a selector tests the metadata where it
 * probably means the version or the zone, the node also warns once, and the targets for Prometheus have the label
 * {@code __meta_muster_selector_warning}.
 */
final class SelectorWarningLogger {
    private static final Logger LOG = LoggerFactory.getLogger(SelectorWarningLogger.class);

    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final AtomicBoolean hasWarnedOfMeaning = new AtomicBoolean();
    private final String path;

    SelectorWarningLogger(String path) {
        this.path = path;
    }

    void warn(String reason) {
        if (!hasWarned.getAndSet(true)) {
            LOG.warn("a request for {} gets all instances in spite of its selector: {}", path, reason);
        }
    }

    /** Warns once about a valid selector that probably does not do what its author intends. */
    void warnOfMeaning(String warning) {
        if (!hasWarnedOfMeaning.getAndSet(true)) {
            LOG.warn("in a request for {}, {}", path, warning);
        }
    }
}
