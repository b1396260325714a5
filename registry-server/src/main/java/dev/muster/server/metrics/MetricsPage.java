// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

import org.jspecify.annotations.Nullable;

/** The metrics of a node in a text format that Prometheus reads. Thread-safe. */
@FunctionalInterface
public interface MetricsPage {
    /**
     * Renders the current values. Waits for the totals of the fleet at most 200 ms, and never for another node.
     *
     * @param accept the header {@code Accept} of the request; null if it has none
     */
    Page render(@Nullable String accept);

    /** The body of an HTTP response and its type. */
    final class Page {
        private final String contentType;
        private final byte[] body;

        /** Creates a page. The caller must not change the body afterwards. */
        public Page(String contentType, byte[] body) {
            this.contentType = contentType;
            this.body = body;
        }

        /** The value of the header {@code Content-Type}. */
        public String contentType() {
            return contentType;
        }

        /** The encoded text, without a copy. */
        public byte[] body() {
            return body;
        }
    }
}
