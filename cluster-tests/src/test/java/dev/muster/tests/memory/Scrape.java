// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.TestNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The page {@code /metrics} of a node at one moment. */
record Scrape(String page) {
    private static final int TIMEOUT_MILLIS = 10_000;

    /** Uses a new connection, and the default timeout of Prometheus. */
    static Scrape of(TestNode node) {
        try {
            HttpURLConnection connection = new HttpRead("/metrics", "text/plain").open(node);
            connection.setRequestProperty("Connection", "close");
            connection.setReadTimeout(TIMEOUT_MILLIS);
            try (InputStream in = connection.getInputStream()) {
                return new Scrape(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds up the series that begin with this text. */
    long sum(String series) {
        List<String> lines =
                page.lines().filter(line -> line.startsWith(series)).toList();
        assertThat(lines).as(series).isNotEmpty();
        return (long) lines.stream()
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    long trips() {
        return sum("muster_memory_breaker_trips_total");
    }
}
