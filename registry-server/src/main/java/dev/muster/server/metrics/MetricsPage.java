// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

/** The metrics of a node in a text format that Prometheus reads. Thread-safe. */
@FunctionalInterface
public interface MetricsPage {
    /** Renders the current values. Waits for the totals of the fleet at most 200 ms, and never for another node. */
    Page render(MetricsFormat format);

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
