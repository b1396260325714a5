// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.consul;

import dev.muster.bench.system.Node;
import dev.muster.bench.system.Ports;
import dev.muster.support.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A process of Consul on loopback. It joins only the first server, serves no DNS, and does not look for updates. It computes no
 * network coordinates, whose writes would count as revisions.
 *
 * @param port its HTTP port
 */
record ConsulAgent(Node process, int port) {
    static final String PROGRAM = "consul";

    private static final int BASE = FreePorts.forNodes(Ports.NODES + 1);
    private static final int SERVER_OFFSET = 1;
    private static final int GOSSIP_OFFSET = 2;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** {@code settings} are further members of the JSON object of its configuration. */
    static ConsulAgent start(Path folder, int number, String settings) throws IOException {
        String name = "n" + (number + 1);
        int port = Ports.of(BASE, number);
        Ports.requireFree("127.0.0.1", port);
        Path file = Files.writeString(folder.resolve(name + ".json"), """
                {"node_name": "%s", "data_dir": "%s", "bind_addr": "127.0.0.1", "client_addr": "127.0.0.1",
                 "ports": {"http": %d, "server": %d, "serf_lan": %d, "serf_wan": -1, "dns": -1, "grpc": -1},
                 "retry_join": ["127.0.0.1:%d"], "retry_interval": "1s", "log_level": "warn",
                 "disable_update_check": true, "disable_anonymous_signature": true, "disable_remote_exec": true,
                 "disable_coordinates": true, "connect": {"enabled": false}, %s}
                """.formatted(
                        name,
                        folder.resolve(name),
                        port,
                        port + SERVER_OFFSET,
                        port + GOSSIP_OFFSET,
                        BASE + GOSSIP_OFFSET,
                        settings));
        List<String> command = List.of(PROGRAM, "agent", "-config-file=" + file);
        return new ConsulAgent(
                Node.start(Node.Machine.NATIVE, name, folder.resolve(name + ".log"), Map.of(), command), port);
    }

    /** Calls the API. Fails unless the status is 200. */
    HttpResponse<String> get(String call) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/" + call))
                .timeout(Duration.ofSeconds(20))
                .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(request.uri() + ": " + response.statusCode() + " " + response.body());
        }
        return response;
    }
}
