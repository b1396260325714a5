// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.EventQuery;
import dev.muster.client.InstanceKey;
import dev.muster.client.MusterClient;
import dev.muster.client.RegistryEvent;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Exit;
import dev.muster.support.Seeds;
import dev.muster.support.Verdict;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.DataFiles;
import dev.muster.testing.StateHashes;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Inverts a bit of a file, or truncates the file, at a random position, for each type of file in a data folder. The
 * node must either refuse the file and name it, or serve correct data and respect its earlier vote. {@code
 * -Ddamage.seed} repeats a run.
 *
 * <p>The leader can repair this node and so hide an error. {@code DamagedFolderTest} covers that, but has neither a
 * process nor event files.
 */
@Tag("nightly")
@Tag("timed")
@ClusterTest(
        settings = {"snapshot.entries=500", "log.segment=64KiB", "log.keep-bytes=256KiB", "events.keep-bytes=4MiB"})
@Timeout(value = 2, unit = TimeUnit.HOURS)
final class DamagedFilesTest {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedFilesTest.class);

    /** The number of bit flips, and of truncations, for each type of file. */
    private static final int EACH = 2;

    private static final int SET_ASIDE = 79;

    /**
     * The exit codes of a node that refuses its data folder: it belongs to another cluster, is damaged, or needs a
     * newer release.
     */
    private static final Set<Integer> REFUSALS = Set.of(76, 77, 78);

    /** The number of events. The state retains fewer, so the older ones are only in event files. */
    private static final int EVENTS = 15_000;

    /** The number of events that are compared, beginning with the oldest one. */
    private static final int COMPARED_EVENTS = 8_000;

    private static final int BATCH = 120;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The types of files in a data folder, with patterns of their names. */
    private enum Kind {
        CLOSED_LOG("log_[0-9]+-[0-9]+"),
        OPEN_LOG("log_inprogress_[0-9]+"),
        VOTES("raft-meta"),
        COPY_OF_VOTES("votes"),
        MEMBERS("raft-meta\\.conf"),
        COPY_OF_MEMBERS("members"),
        SNAPSHOT("snapshot\\.[0-9]+_[0-9]+"),
        CHECKSUM("snapshot\\.[0-9]+_[0-9]+\\.md5"),
        EVENTS("[0-9]+\\.events"),
        MARK("durable-mark"),
        IDENTITY("identity"),
        LOCK("in_use\\.lock"),
        OPERATOR_TOKEN("operator-token"),
        PROBE("probe");

        private final String name;

        Kind(String name) {
            this.name = name;
        }

        static Kind of(Path file) {
            String name = String.valueOf(file.getFileName());
            return Arrays.stream(values())
                    .filter(kind -> name.matches(kind.name))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(file + " has an unknown type"));
        }
    }

    /** The counts for one type of file, or for all. */
    private static final class Tally {
        private int flips;
        private int cuts;
        private int refused;
        private int served;
        private int wrong;

        void add(Tally other) {
            flips += other.flips;
            cuts += other.cuts;
            refused += other.refused;
            served += other.served;
            wrong += other.wrong;
        }

        @Override
        public String toString() {
            return "flips=" + flips + " cuts=" + cuts + " refused=" + refused + " served=" + served + " wrong=" + wrong;
        }
    }

    /** The data of the node when it was killed, and what it must still know after a restart. */
    private record Original(Path files, List<RegistryEvent> events, Path voteFile, Vote vote) {}

    /** The last term in which the node voted, and its vote. */
    private record Vote(long term, String votedFor) {
        static Vote in(Path voteFile) {
            Properties read = new Properties();
            try (var in = Files.newBufferedReader(voteFile)) {
                read.load(in);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return new Vote(Long.parseLong(read.getProperty("term")), read.getProperty("votedFor"));
        }

        boolean isRespectedBy(Vote now) {
            return now.term > term || now.equals(this);
        }
    }

    @Test
    void damagedFilesAreRefusedOrServedCorrectly(TestCluster cluster) {
        long seed = Seeds.of("damage.seed");
        Random random = new Random(seed);
        TestNode node = killFollowerWithAllTypesOfFiles(cluster);
        Path voteFile = DataFiles.voteFile(node);
        Original original = new Original(
                node.data().resolveSibling("pristine"), events(cluster.client()), voteFile, Vote.in(voteFile));
        copy(node.data(), original.files());

        List<String> wrong = new ArrayList<>();
        Map<Kind, Tally> tallies = new EnumMap<>(Kind.class);
        for (Kind kind : Kind.values()) {
            Tally tally = tallies.computeIfAbsent(kind, first -> new Tally());
            for (int i = 0; i < 2 * EACH; i++) {
                restore(node, original);
                Path file = randomFile(kind, node, random);
                String where = damage(file, random, i % 2 == 0, tally);
                try {
                    startWithDamage(cluster, node, original, file, tally);
                } catch (RuntimeException | AssertionError e) {
                    tally.wrong++;
                    wrong.add(where + ": " + e);
                    LOG.error("{}", where, e);
                    node.kill();
                }
            }
        }

        tallies.forEach((kind, tally) -> LOG.info("damage {}: {}", kind, tally));
        Tally all = new Tally();
        tallies.values().forEach(all::add);
        LOG.info("damage of all: {}", all);
        restore(node, original);
        Verdict.require(() ->
                assertThat(wrong).as("wrong answers, -Ddamage.seed=%d", seed).isEmpty());
    }

    private static String damage(Path file, Random random, boolean flip, Tally tally) {
        long data = DataFiles.dataLength(file);
        String what;
        if (flip) {
            long bit = (long) (random.nextDouble() * data * Byte.SIZE);
            DataFiles.flipBit(file, bit);
            tally.flips++;
            what = "bit " + bit + " flipped";
        } else {
            long size = (long) (random.nextDouble() * data);
            DataFiles.change(file, content -> content.truncate(size));
            tally.cuts++;
            what = "cut to " + size;
        }
        return file + " of " + data + " bytes: " + what;
    }

    private static void startWithDamage(TestCluster cluster, TestNode node, Original original, Path file, Tally tally) {
        int logStart = node.logText().length();
        node.start();
        Optional<Exit> end = node.awaitReadyOrExit();
        if (end.isPresent()) {
            int code = end.get().code();
            assertThat(code)
                    .matches(any -> REFUSALS.contains(any) || (any == SET_ASIDE && Kind.of(file) == Kind.VOTES));
            assertThat(node.logText().substring(logStart))
                    .containsAnyOf(file.toString(), node.data().resolve("raft").toString());
            tally.refused++;
        } else {
            assertServesCorrectData(cluster, node, original);
            tally.served++;
            node.kill();
        }
    }

    private static void assertServesCorrectData(TestCluster cluster, TestNode node, Original original) {
        assertThat(cluster.nodes()).allMatch(TestNode::isUp);
        StateHashes.awaitEqual(cluster);
        try (MusterClient client = MusterClient.builder()
                .endpoints(node.endpoint())
                .discovery(false)
                .connect()) {
            assertSameEvents(original.events(), events(client));
        }
        assertThat(Vote.in(original.voteFile())).matches(original.vote()::isRespectedBy, "respects " + original.vote());
        assertThat(node.isUp()).isTrue();
    }

    /** Reports only the first difference, not thousands of events. */
    private static void assertSameEvents(List<RegistryEvent> expected, List<RegistryEvent> actual) {
        assertThat(actual.size()).isEqualTo(expected.size());
        for (int i = 0; i < expected.size(); i++) {
            assertThat(actual.get(i)).isEqualTo(expected.get(i));
        }
    }

    private static Path randomFile(Kind kind, TestNode node, Random random) {
        List<Path> files = filesOf(kind, node);
        return files.get(random.nextInt(files.size()));
    }

    private static List<Path> filesOf(Kind kind, TestNode node) {
        return DataFiles.of(node).stream()
                .filter(file -> String.valueOf(file.getFileName()).matches(kind.name))
                .toList();
    }

    private static List<RegistryEvent> events(MusterClient client) {
        return client.events().list(EventQuery.all()).limit(COMPARED_EVENTS).toList();
    }

    /**
     * Returns a follower that was killed during writes. Its data folder contains all types of files, including an
     * installed snapshot, a snapshot of its own, and a vote.
     */
    private static TestNode killFollowerWithAllTypesOfFiles(TestCluster cluster) {
        TestNode node = cluster.followers().get(0);
        cluster.startWriters(4).awaitMore(1_500).stop();
        makeEvents(cluster.client());
        node.kill();
        node.wipe();
        node.restart();
        await("the node has fetched the event log")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> bytesOfEvents(node) > bytesOfEvents(cluster.awaitLeader()) * 9 / 10);
        // Writers run only when needed, because a second snapshot of its own would delete the installed one.
        Workload writers = cluster.startWriters(1);
        await("the node has taken a snapshot")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> filesOf(Kind.SNAPSHOT, node).size() > 1);
        writers.stop();
        await("the node votes").atMost(TIMEOUT).ignoreExceptions().until(() -> {
            TestNode other = cluster.followers().stream()
                    .filter(follower -> follower != node)
                    .findFirst()
                    .orElseThrow();
            cluster.admin().transferLeadership(other.name());
            return !Vote.in(DataFiles.voteFile(node)).votedFor().isEmpty();
        });
        writers = cluster.startWriters(4).awaitMore(50);
        node.kill();
        writers.stop();
        assertThat(DataFiles.of(node).stream().map(Kind::of).collect(Collectors.toSet()))
                .as("types of files")
                .containsExactlyInAnyOrder(Kind.values());
        return node;
    }

    private static void makeEvents(MusterClient client) {
        List<InstanceKey> keys = IntStream.range(0, BATCH)
                .mapToObj(i -> InstanceKey.of("crowd", "c" + i))
                .toList();
        List<Change> registrations = keys.stream()
                .<Change>map(key -> Change.register(ServiceInstance.of(key).endpoint("grpc", "10.0.0.1", 8080)))
                .toList();
        List<Change> deregistrations =
                keys.stream().<Change>map(Change::deregister).toList();
        for (int count = 0; count < EVENTS; count += 2 * BATCH) {
            client.writeAll(registrations);
            client.writeAll(deregistrations);
        }
    }

    private static long bytesOfEvents(TestNode node) {
        return DataFiles.of(node).stream()
                .filter(file -> file.toString().endsWith(".events"))
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    private static void restore(TestNode node, Original original) {
        node.wipe();
        copy(original.files(), node.data());
    }

    private static void copy(Path from, Path to) {
        try (var paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
