// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.Key;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A site is cut off under load, another one takes over with the followed backup, and the lost site returns. */
@Tag("system")
@ExtendWith(ProcessLock.class)
final class StandbyTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String CLUSTER = "registry";
    private static final String WIDE = "wide";
    private static final String NARROW = "narrow";
    private static final Pattern REVISION = Pattern.compile("revision (\\d+) of");
    private static final Pattern PROGRESS = Pattern.compile("(?m)^ *(\\d+) +\\d+ *$");
    private static final int REPLACED = 77;

    @Test
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    void standbySiteHasTheFollowedRevisionsAndTheReturningSiteEnds() throws IOException {
        try (TestCluster first = TestCluster.named("standby-first")
                .clusterName(CLUSTER)
                .badNetwork(true)
                .start()) {
            first.client().keyspaces().create(KeyspaceSpec.of(WIDE).width(96));
            first.client().keyspaces().create(KeyspaceSpec.of(NARROW).width(63));
            Path folder = first.folder().resolve("followed");
            Path backup = first.folder().resolve("promoted.backup");
            String proxies = String.join(",", first.network().endpoints());
            Child follow =
                    muster(first, "backup", "follow", folder.toString(), "--endpoints", proxies, "--timeout", "3s");
            // Clients at the first site do not use the proxies, and continue after the cut.
            Load load = first.closedWithCluster(new Load(first.clientOf(first.awaitLeader())));
            load.awaitMore(100);
            long loaded = Collections.max(load.acknowledged.keySet());
            await("the backup follows").atMost(TIMEOUT).until(() -> shownRevision(follow) >= loaded);
            first.nodes().forEach(first.network()::cutClients);
            load.awaitMore(100);
            load.stop();
            assertThat(follow.stop().code()).as(follow::output).isZero();
            long promoted = promote(first, folder, backup);
            assertThat(promoted).as(follow::output).isGreaterThanOrEqualTo(shownRevision(follow));
            first.nodes().parallelStream().forEach(TestNode::kill);
            first.network().heal();

            try (TestCluster second = TestCluster.named("standby-second")
                    .clusterName(CLUSTER)
                    .embedded(true)
                    .restoredFrom(backup)
                    .start()) {
                assertHasEveryWriteUpTo(promoted, load, second.client());
                assertNumbersAreNew(load, second.client());
                // The other nodes can learn it only from this one.
                first.node(1).set("standby=" + endpoints(second));
                assertStartedNodesWarnAndEndAtTheNextCheck(first, second);

                // All nodes return at once, as after a power cut, and the standby site is silent.
                second.nodes().parallelStream().forEach(TestNode::kill);
                assertNodesEndBeforeTheyWrite(first);

                for (TestNode node : first.nodes()) {
                    Files.delete(node.data().resolve("replaced"));
                }
                List.of(first.node(2), first.node(3)).forEach(node -> node.set("standby=" + endpoints(second)));
                second.heal();
                assertNodesEndBeforeTheyWrite(first);
                assertThat(second.awaitLeader().status().position().epochOrdinal())
                        .isGreaterThan(1);
            }
        }
    }

    /** Returns the last revision that the command has shown as durable. */
    private static long shownRevision(Child follow) {
        return PROGRESS.matcher(follow.output())
                .results()
                .mapToLong(line -> Long.parseLong(line.group(1)))
                .max()
                .orElse(0);
    }

    private static long promote(TestCluster first, Path folder, Path backup) {
        Child command =
                muster(first, "standby", "promote", folder.toString(), backup.toString(), "--yes", "--timeout", "2s");
        assertThat(command.awaitExit(TIMEOUT).code()).as(command::output).isZero();
        assertThat(command.output())
                .contains("last contact to the first site", "revisions behind", "closed until 'muster keys resume")
                .contains(Stream.of(first.network().endpoints())
                        .map(endpoint -> endpoint + " does not answer")
                        .toList());
        Matcher shown = REVISION.matcher(command.output());
        assertThat(shown.find()).as(command::output).isTrue();
        return Long.parseLong(shown.group(1));
    }

    private static void assertHasEveryWriteUpTo(long revision, Load load, MusterClient client) {
        TreeMap<Long, String> writes = new TreeMap<>(load.acknowledged);
        Collection<String> followed = writes.headMap(revision, true).values();
        Collection<String> afterTheCut = writes.tailMap(revision, false).values();
        assertThat(followed).hasSizeGreaterThanOrEqualTo(100);
        assertThat(afterTheCut).hasSizeGreaterThan(50);
        assertThat(client.lookup(LookupQuery.of("loaded")).instances().stream().map(ServiceInstance::id))
                .containsAll(followed)
                .doesNotContainAnyElementsOf(afterTheCut);
    }

    private static void assertNumbersAreNew(Load load, MusterClient client) {
        Set<Key> wide = new HashSet<>(load.wide);
        Set<Key> narrow = new HashSet<>(load.narrow);
        assertThat(wide).hasSameSizeAs(load.wide).hasSizeGreaterThan(50);
        assertThat(narrow).hasSameSizeAs(load.narrow).hasSizeGreaterThan(50);
        for (int i = 0; i < 50; i++) {
            assertThat(wide.add(client.keyspace(WIDE).next())).isTrue();
        }
        assertThatThrownBy(() -> client.keyspace(NARROW).nextSet(1))
                .isInstanceOfSatisfying(
                        MusterException.class,
                        closed -> assertThat(closed.reason()).isEqualTo(MusterException.Reason.CLOSED));
        long highest = load.narrow.stream().mapToLong(Key::toLong).max().orElseThrow();
        client.keyspaces().resume(NARROW, Key.of(highest + 1_000_000));
        assertThat(narrow.add(client.keyspace(NARROW).next())).isTrue();
    }

    private static void assertNodesEndBeforeTheyWrite(TestCluster first) throws IOException {
        Map<String, Long> before = data(first);
        assertNodesEnd(first.nodes(), () -> first.nodes().forEach(TestNode::start));
        assertThat(data(first)).isEqualTo(before);
    }

    /** The nodes start while the standby site is down. */
    private static void assertStartedNodesWarnAndEndAtTheNextCheck(TestCluster first, TestCluster second) {
        second.nodes().parallelStream().forEach(TestNode::kill);
        first.nodes().forEach(TestNode::start);
        await("the first site warns")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> first.node(1).findStatus().stream()
                        .flatMap(status -> status.warnings().stream())
                        .anyMatch(warning -> warning.contains("no backup follows this cluster")));
        assertNodesEnd(first.nodes(), second::heal);
    }

    private static void assertNodesEnd(List<TestNode> nodes, Runnable cause) {
        Map<TestNode, Integer> logged = nodes.stream()
                .collect(Collectors.toMap(node -> node, node -> node.logText().length()));
        cause.run();
        for (TestNode node : nodes) {
            assertThat(node.awaitExit(TIMEOUT).code()).as(node::logText).isEqualTo(REPLACED);
            assertThat(node.logText().substring(Objects.requireNonNull(logged.get(node))))
                    .contains("the standby site has taken over cluster " + CLUSTER, "muster recover FILE --data");
        }
    }

    /** Returns the log, the snapshots and the events of all nodes: each file with its time of change. */
    private static Map<String, Long> data(TestCluster cluster) throws IOException {
        Map<String, Long> files = new TreeMap<>();
        for (TestNode node : cluster.nodes()) {
            for (String part : List.of("raft", "snapshots", "events")) {
                try (Stream<Path> all = Files.walk(node.data().resolve(part))) {
                    for (Path file : all.toList()) {
                        files.put(
                                file.toString(), Files.getLastModifiedTime(file).toMillis());
                    }
                }
            }
        }
        return files;
    }

    private static String endpoints(TestCluster cluster) {
        return cluster.nodes().stream().map(TestNode::endpoint).collect(Collectors.joining(","));
    }

    private static Child muster(TestCluster cluster, String... arguments) {
        Child child = Release.startCurrent(cluster.folder(), arguments[0], "dev.muster.cli.Main", List.of(arguments));
        cluster.closedWithCluster(() -> {
            if (child.isAlive()) {
                child.kill();
            }
        });
        return child;
    }

    /** Registers instances and takes numbers on one thread, and records what was acknowledged. */
    private static final class Load implements AutoCloseable {
        private final Map<Long, String> acknowledged = new ConcurrentHashMap<>();
        private final List<Key> wide = new ArrayList<>();
        private final List<Key> narrow = new ArrayList<>();
        private final MusterClient client;
        private final Thread thread = new Thread(this::run, "load");
        private volatile boolean stopped;

        Load(MusterClient client) {
            this.client = client;
            thread.setDaemon(true);
            thread.start();
        }

        private void run() {
            for (int i = 0; !stopped; i++) {
                try {
                    wide.add(client.keyspace(WIDE).next());
                    narrow.add(client.keyspace(NARROW).next());
                    String id = "i" + i;
                    long revision = client.writeDirect(Change.register(
                                    ServiceInstance.of("loaded", id).endpoint("grpc", "h", 1)))
                            .position()
                            .revision();
                    acknowledged.put(revision, id);
                } catch (MusterException unknownOutcome) {
                    // The test does not expect this instance.
                }
            }
        }

        void awaitMore(int count) {
            int target = acknowledged.size() + count;
            await("writes are acknowledged").atMost(TIMEOUT).until(() -> acknowledged.size() >= target);
        }

        void stop() {
            stopped = true;
            await("the load ends").atMost(TIMEOUT).until(() -> !thread.isAlive());
        }

        @Override
        public void close() {
            stop();
        }
    }
}
