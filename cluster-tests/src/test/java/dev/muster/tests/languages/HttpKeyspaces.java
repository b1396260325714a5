// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.languages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;

/** Changes keyspaces as a team without Java does. */
final class HttpKeyspaces {
    private HttpKeyspaces() {}

    static void send(TestCluster cluster, String method, String path, String body) throws IOException {
        URI address = URI.create("http://127.0.0.1:" + Drivers.httpPort(cluster.node(1)) + "/v1/keyspaces/" + path);
        HttpURLConnection connection = (HttpURLConnection) address.toURL().openConnection();
        connection.setRequestMethod(method);
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setDoOutput(true);
        try (OutputStream request = connection.getOutputStream()) {
            request.write(body.getBytes(UTF_8));
            assertThat(connection.getResponseCode()).as("%s %s", method, path).isEqualTo(HttpURLConnection.HTTP_OK);
        } finally {
            connection.disconnect();
        }
    }
}
