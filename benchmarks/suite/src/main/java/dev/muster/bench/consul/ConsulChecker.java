// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.consul;

import com.google.gson.JsonParser;
import dev.muster.bench.system.Checker;
import dev.muster.bench.system.Node;
import dev.muster.bench.system.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * An agent of Consul that is no server, and has all services with their checks in its configuration.
 *
 * @param server answers the questions of the benchmark, so that they cost the agent nothing
 */
record ConsulChecker(Node process, ConsulAgent server) implements Checker {
    static Checker start(ConsulAgent server, List<Checked> instances, Path folder) throws IOException {
        String services =
                instances.stream().map(ConsulChecker::service).collect(Collectors.joining(",", "\"services\": [", "]"));
        return new ConsulChecker(
                ConsulAgent.start(folder, Ports.NODES, services).process(), server);
    }

    private static String service(Checked instance) {
        URI url = instance.url();
        return """
                {"name": "%s", "id": "%s", "address": "%s", "port": %d,
                 "check": {"http": "%s", "interval": "%ds", "timeout": "%ds"}}
                """.formatted(
                        instance.service(),
                        instance.id(),
                        url.getHost(),
                        url.getPort(),
                        url,
                        EVERY.toSeconds(),
                        TIMEOUT.toSeconds());
    }

    @Override
    public long passing() throws IOException, InterruptedException {
        return JsonParser.parseString(server.get("health/state/passing").body()).getAsJsonArray().asList().stream()
                .filter(check ->
                        !check.getAsJsonObject().get("ServiceID").getAsString().isEmpty())
                .count();
    }

    /** The index of this list is that of the last change of any check. */
    @Override
    public long revision() throws IOException, InterruptedException {
        return server.get("health/state/critical")
                .headers()
                .firstValueAsLong("X-Consul-Index")
                .orElseThrow();
    }

    @Override
    public void close() {
        process.stop();
    }
}
