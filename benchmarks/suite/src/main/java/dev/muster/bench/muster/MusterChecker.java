// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.muster;

import com.google.common.collect.Lists;
import dev.muster.bench.system.Checker;
import dev.muster.bench.system.Node;
import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.Endpoint;
import dev.muster.client.InstanceStatus;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSummary;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** {@code muster checker}, with the default options of the launcher. */
record MusterChecker(MusterClient client, Node process) implements Checker {
    private static final int BATCH = 100;

    /** Takes over the client. All instances have the same port. */
    static Checker start(
            MusterClient client, String launcher, List<String> endpoints, List<Checked> instances, Path folder)
            throws IOException {
        try {
            Lists.partition(instances.stream().map(MusterChecker::registration).toList(), BATCH)
                    .forEach(client::writeAllDirect);
            List<String> command = List.of(
                    launcher,
                    "checker",
                    "--allow=127.0.0.0/8:" + instances.get(0).url().getPort(),
                    "--endpoints=" + String.join(",", endpoints));
            return new MusterChecker(
                    client, Node.start(Node.Machine.JVM, "checker", folder.resolve("checker.log"), Map.of(), command));
        } catch (IOException | RuntimeException e) {
            client.close();
            throw e;
        }
    }

    private static Change registration(Checked instance) {
        URI url = instance.url();
        String check = """
                {"http": "http", "path": "%s", "every": "%ds", "timeout": "%ds"}""".formatted(url.getPath(), EVERY.toSeconds(), TIMEOUT.toSeconds());
        return Change.register(ServiceInstance.of(instance.service(), instance.id())
                .endpoint(new Endpoint("http", "http", url.getHost(), url.getPort()))
                .status(InstanceStatus.STARTING)
                .metadata("muster.check", check));
    }

    @Override
    public long passing() {
        return client.services("default", Consistency.LINEARIZABLE)
                .mapToLong(ServiceSummary::serving)
                .sum();
    }

    @Override
    public long revision() {
        return client.lookup("any").position().revision();
    }

    @Override
    public void close() {
        process.stop();
        client.close();
    }
}
