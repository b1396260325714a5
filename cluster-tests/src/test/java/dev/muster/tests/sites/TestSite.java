// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.sites;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.client.Change;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.testing.Release;
import dev.muster.testing.TcpProxy;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** A cluster of one node with TLS and an authority of its own, set up with the commands of the manual. Not thread-safe. */
public final class TestSite implements AutoCloseable {
    public final TestCluster cluster;
    public final MusterClient client;

    private int files;

    /** Starts the cluster. */
    public TestSite(TestCluster.Builder builder) {
        cluster = builder.nodes(1).tls(true).start();
        client = cluster.client();
        succeed("tls", "add", "mirror", "--dir", tlsFolder().toString());
    }

    /** Starts a node in this JVM, with all bridges. */
    public static TestSite embedded(String name) {
        TestCluster.Builder builder = TestCluster.named(name).embedded(true);
        Stream.of("eureka=on", "consul=on", "dns=on", "xds=on").forEach(builder::setting);
        return new TestSite(builder);
    }

    /** Returns a new link to this site. */
    public TcpProxy link() {
        return cluster.closedWithCluster(TcpProxy.create(cluster.node(1).port()));
    }

    /** Creates the principal {@code mirror-READER} for these services, and returns the item of a file that copies all that it may read. */
    public String export(String name, TcpProxy link, String reader, String services) {
        Path token = newFile("token");
        succeed("access", "mirror", reader, services, "--out", token.toString());
        return "{name: %s, endpoints: ['%s'], services: ['*/*'], token-file: '%s', "
                        .formatted(name, link.endpoint(), token)
                + "cacert: '%1$s/ca.pem', cert: '%1$s/mirror.pem', key: '%1$s/mirror-key.pem'}".formatted(tlsFolder());
    }

    /** Writes the file for the mirrors of this site. */
    public Path sitesFile(String settings, String... items) throws IOException {
        return Files.writeString(newFile("sites"), "sites: [" + String.join(", ", items) + "]\n" + settings);
    }

    /** Starts a process with the role {@code keeper}. */
    public Child startMirror(Path file) {
        return startMirror(file, "keeper");
    }

    Child startMirror(Path file, String role) {
        return startMirror(file, role, Release.current());
    }

    /**
     * Starts a mirror with the heap, the garbage collector and the compiler that the launcher selects. With 50,000 copies,
     * the smaller JVM of other tests spends half of its time in full collections.
     */
    Child startLargeMirror(Path file) {
        return startMirror(file, "keeper", Release.withHeap(256).with("-XX:TieredStopAtLevel=1"));
    }

    private Child startMirror(Path file, String role, Release release) {
        Path token = newFile("token");
        succeed("access", "grant", role, role);
        succeed("access", "token", role, "--id", "t" + files, "--out", token.toString());
        Child mirror = release.start(
                cluster.folder(),
                "mirror-" + files,
                "dev.muster.cli.Main",
                withOptions("mirror", file.toString(), "--token-file=" + token));
        cluster.closedWithCluster(mirror::kill);
        return mirror;
    }

    /** Describes an instance on loopback. */
    public static ServiceInstance instance(String service, String id, int port) {
        return ServiceInstance.of(service, id).endpoint("http", "127.0.0.1", port);
    }

    /** Registers instances without a lease, which nobody calls. */
    public void add(String service, String... ids) {
        Stream.of(ids).forEach(id -> client.writeDirect(Change.register(instance(service, id, cluster.sparePort()))));
    }

    /** Registers an instance in a session of its own. Closing the link is to the registry what a kill of the process is. */
    public Registration register(ServiceInstance instance, TcpProxy link, Duration lease) {
        return cluster.clientOf(
                        each -> each.endpoints(link.endpoint()).discovery(false).sessionTtl(lease))
                .register(instance);
    }

    /** Returns the serving instances of {@code NAMESPACE/SERVICE}. */
    public List<String> ids(String service) {
        String[] name = service.split("/", -1);
        return client.lookup(LookupQuery.of(name[1]).namespace(name[0])).instances().stream()
                .map(ServiceInstance::id)
                .toList();
    }

    public void awaitIds(String service, String... expected) {
        await().ignoreException(MusterException.class)
                .untilAsserted(() -> assertThat(ids(service)).containsExactly(expected));
    }

    /** Waits until none of the sites has made a revision for this time. */
    static void awaitIdle(Duration time, TestSite... sites) {
        AtomicReference<List<Long>> last = new AtomicReference<>();
        await("no revisions").pollInterval(ofMillis(500)).during(time).until(() -> {
            List<Long> now = Stream.of(sites)
                    .map(site -> site.cluster.node(1).status().position().revision())
                    .toList();
            return now.equals(last.getAndSet(now));
        });
    }

    /** Runs a command as the operator, and returns all its output. */
    String run(String... command) {
        InProcessCli.Result result = execute(command);
        return result.out() + result.err();
    }

    void succeed(String... command) {
        InProcessCli.Result result = execute(command);
        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    private InProcessCli.Result execute(String... command) {
        return InProcessCli.run(Map.of(), withOptions(command).toArray(String[]::new));
    }

    private List<String> withOptions(String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        all.add("--endpoints=" + cluster.node(1).endpoint());
        all.addAll(tlsOptions());
        return all;
    }

    List<String> tlsOptions() {
        Path tls = tlsFolder();
        return List.of(
                "--cacert=" + tls + "/ca.pem", "--cert=" + tls + "/operator.pem", "--key=" + tls + "/operator-key.pem");
    }

    public Path tlsFolder() {
        return cluster.folder().resolve("tls").toAbsolutePath();
    }

    private Path newFile(String kind) {
        return cluster.folder().resolve(kind + "-" + ++files).toAbsolutePath();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
