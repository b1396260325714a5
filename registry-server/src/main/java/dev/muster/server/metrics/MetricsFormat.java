// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

import java.util.regex.Pattern;

/** The text formats of a {@link MetricsPage}. */
public enum MetricsFormat {
    PROMETHEUS,
    OPEN_METRICS;

    /** A media range for OpenMetrics, unless its quality is 0, which means "not acceptable". */
    private static final Pattern ACCEPTS_OPEN_METRICS =
            Pattern.compile("application/openmetrics-text(?![^,]*;\\s*q=0(?:\\.0*)?\\s*(?:[,;]|$))");

    /** The format for a request with this header {@code Accept}, which may be empty. */
    public static MetricsFormat accepted(String accept) {
        return ACCEPTS_OPEN_METRICS.matcher(accept).find() ? OPEN_METRICS : PROMETHEUS;
    }
}
