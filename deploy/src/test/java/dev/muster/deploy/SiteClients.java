// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child.Result;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A keeper, a Spring application and a holder of locks on a machine of a {@link Rack} that belongs to no site. They end with the
 * rack. For one thread.
 */
final class SiteClients {
    /** The services of the keeper, of the Spring application and of the holder, and that of the keeper at the standby site. */
    private static final List<String> SERVICES = List.of("kept", "orders", "holder", "local");

    private static final Path EXAMPLES = Path.of("../examples/target").toAbsolutePath();
    private static final Pattern LINE = Pattern.compile("([a-z]+) (\\S+) ([0-9]{13})");

    /** A line of {@link SiteProgram}. */
    record Line(String kind, String value, Instant time) {}

    private final Rack rack;
    private final Path folder;
    private final List<Process> processes = new ArrayList<>();

    /** Starts the clients, with their files in this folder and the certificate "clients". */
    SiteClients(Rack rack, Path folder, Path tls, String endpoints) throws IOException {
        this.rack = rack;
        this.folder = Files.createDirectory(folder);
        Path manifests = Files.createDirectory(folder.resolve("manifests"));
        Files.writeString(manifests.resolve("kept.yaml"), manifest("kept"));
        start(
                "keeper",
                rack.command(
                        rack.programs().resolve("bin/muster").toString(),
                        "keeper",
                        "run",
                        "--manifests=" + manifests,
                        "--data=" + folder.resolve("keeper"),
                        "--host=omega",
                        "--endpoints=" + endpoints,
                        "--cert=" + tls.resolve("clients.pem"),
                        "--key=" + tls.resolve("clients-key.pem")));
        Path libraries = EXAMPLES.resolve("run.classpath");
        assertThat(libraries).as("the module examples has to be built first").exists();
        start(
                "spring",
                rack.command(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        EXAMPLES.resolve("classes")
                                + File.pathSeparator
                                + Files.readString(libraries).strip(),
                        "dev.muster.examples.orders.Orders",
                        "--muster.endpoints=" + endpoints,
                        "--muster.discovery.hostname=127.0.0.1",
                        "--muster.tls.ca=" + tls.resolve("ca.pem"),
                        "--muster.tls.cert=" + tls.resolve("clients.pem"),
                        "--muster.tls.key=" + tls.resolve("clients-key.pem")));
        start("holder", rack.program(SiteProgram.class, "work", endpoints));
    }

    /** Returns the manifest of a unit that is listed as this service. */
    static String manifest(String service) {
        return """
                argv: [/bin/sleep, 100000]
                register: {service: %s, endpoints: {http: {host: 127.0.0.1, port: 8080}}}
                """.formatted(service);
    }

    private void start(String name, ProcessBuilder program) throws IOException {
        processes.add(program.redirectOutput(folder.resolve(name + ".out").toFile())
                .redirectError(folder.resolve(name + ".err").toFile())
                .start());
    }

    boolean allRun() {
        return processes.stream().allMatch(Process::isAlive);
    }

    /** Returns the lines of this kind that the holder has printed. */
    List<Line> lines(String kind) throws IOException {
        return parse(Files.readString(folder.resolve("holder.out")), kind);
    }

    /** Waits until the holder gets further numbers and locks. */
    void awaitWork() {
        Instant from = Instant.now();
        for (String kind : List.of("narrow", "wide", "token")) {
            await("the holder prints " + kind)
                    .atMost(RackCluster.SOON)
                    .until(() -> lines(kind).stream()
                                    .filter(line -> line.time().isAfter(from))
                                    .count()
                            >= 3);
        }
    }

    /** Returns when the cluster at these nodes was restored. */
    Instant restored(String nodes) throws IOException, InterruptedException {
        Result shown = rack.java(SiteProgram.class, "listed", nodes);
        List<Line> restores = parse(shown.text(), "restored");
        assertThat(restores).as(shown.text()).hasSize(1);
        return restores.get(0).time();
    }

    /** Returns the services of the clients that these nodes list. */
    List<Line> listedAt(String nodes) throws IOException, InterruptedException {
        Result shown = rack.java(
                SiteProgram.class,
                Stream.concat(Stream.of("listed", nodes), SERVICES.stream()).toArray(String[]::new));
        assertThat(shown.code()).as(shown.text()).isZero();
        return parse(shown.text(), "listed");
    }

    /** Waits until each service has registered at these nodes after this time. Returns when they did. */
    Map<String, Instant> awaitListed(String nodes, Instant after) {
        Map<String, Instant> times = new TreeMap<>();
        await("the clients are listed")
                .atMost(RackCluster.SOON)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> {
                    listedAt(nodes).stream()
                            .filter(line -> line.time().isAfter(after))
                            .forEach(line -> times.putIfAbsent(line.value(), line.time()));
                    assertThat(times.keySet()).containsAll(SERVICES);
                });
        return times;
    }

    /** Waits until the holder was elected after this time, and returns when it was. */
    Instant awaitElected(Instant after) {
        return await("the holder is elected")
                .atMost(RackCluster.SOON)
                .until(
                        () -> lines("elected").stream()
                                .map(Line::time)
                                .filter(after::isBefore)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static List<Line> parse(String text, String kind) {
        return text.lines()
                .map(LINE::matcher)
                .filter(line -> line.matches() && line.group(1).equals(kind))
                .map(line -> new Line(kind, line.group(2), Instant.ofEpochMilli(Long.parseLong(line.group(3)))))
                .toList();
    }
}
