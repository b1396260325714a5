// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.Programs;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** A web server that starts quickly, as the unit {@code app} of a host. Its service is unique, because tests share clusters. */
final class SmallService {
    private final String name = "app-" + UUID.randomUUID();
    private final String ports = Versions.freePorts();
    private final KeeperHost host;

    SmallService(KeeperHost host) {
        this.host = host;
    }

    /** Returns the name of the service, and of the keeper. */
    String name() {
        return name;
    }

    KeptUnit unit() {
        return new KeptUnit(host, "app");
    }

    Versions versions() {
        return new Versions(host);
    }

    /** Returns a manifest. Further lines that come first and are indented belong to {@code register}. */
    String manifest(String version, String... further) throws IOException {
        return """
                argv: ['%s', '%s/server.mjs']
                folder: '%s'
                environment: {HOST: 127.0.0.1, PORT: '${port.http}'}
                ready: {http: 'http://127.0.0.1:${port.http}/ready', timeout: 5s}
                register:
                  service: %s
                  version: %s
                  endpoints: {http: {host: 127.0.0.1, port: auto}}
                %s
                """.formatted(
                        Programs.find("node"),
                        Versions.SOURCES,
                        versions().folder(version),
                        name,
                        version,
                        String.join("\n", further));
    }

    void define(String version, String... further) throws IOException {
        host.manifest("app", manifest(version, further));
    }

    Apply apply(String version, String... further) throws IOException {
        define(version, further);
        return Apply.begin(host);
    }

    /** Creates a file that keeps a version from becoming ready. */
    Path holdBack(String version) throws IOException {
        return Files.createFile(versions().folder(version).resolve("unready"));
    }

    /** Starts a keeper, and waits until the service has an instance. */
    Child keep(TestCluster cluster, String... flags) {
        return keep(Release.current(), cluster, flags);
    }

    Child keep(Release release, TestCluster cluster, String... flags) {
        Child keeper = host.keeper(
                release,
                cluster,
                Stream.concat(Stream.of("--host=" + name, ports), Stream.of(flags))
                        .toArray(String[]::new));
        MusterClient client = cluster.client();
        await("an instance")
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptions()
                .until(() -> !client.lookup(name).instances().isEmpty());
        return keeper;
    }

    /** Returns the instances with any status. */
    List<ServiceInstance> listed(MusterClient client) {
        return client.lookup(LookupQuery.of(name).withNotServing()).instances();
    }

    /** Asserts that there are one process and one instance, which agree in version and port. */
    ServiceInstance assertRuns(MusterClient client, String version, InstanceStatus status) {
        assertThat(versions().running()).containsExactly(version);
        assertThat(unit().get("/")).isEqualTo(version);
        List<ServiceInstance> instances = listed(client);
        assertThat(instances)
                .extracting(
                        ServiceInstance::version,
                        ServiceInstance::status,
                        each -> each.endpoint("http").port())
                .containsExactly(tuple(version, status, unit().port()));
        return instances.get(0);
    }
}
