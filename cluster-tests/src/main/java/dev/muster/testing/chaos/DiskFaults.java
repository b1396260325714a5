// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

import static org.awaitility.Awaitility.await;

import dev.muster.support.Exit;
import dev.muster.testing.DataFiles;
import dev.muster.testing.FaultyDisk;
import dev.muster.testing.LogFiles;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;

/** Faults of the disk and the data files of a node. Stateless. */
final class DiskFaults {
    private static final int LOG_IO = 74;
    private static final int DATA_UNUSABLE = 77;
    private static final int SET_ASIDE = 79;
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration FSYNC_DELAY = Duration.ofMillis(300);

    private DiskFaults() {}

    /** The node loses its disk and restarts with an empty one. */
    static Nemesis.InjectedFault wipe(TestNode node) {
        String before = node.status().storageId();
        node.kill();
        node.wipe();
        return Nemesis.injected(node.name(), () -> {
            Nemesis.require(!Files.exists(node.data().resolve("identity")), node + " has no data");
            return "lost disk " + before;
        });
    }

    /**
     * The node is down until the leader has purged the next entry that the node needs. It can then recover only by a
     * snapshot installation.
     */
    static Nemesis.InjectedFault stopUntilPurged(TestCluster cluster, TestNode node) {
        node.kill();
        long next = LogFiles.of(node).last() + 1;
        return Nemesis.injected(node.name(), () -> {
            LogFiles.awaitPurged(cluster, next);
            return "needs a snapshot, entry " + next + " is gone";
        });
    }

    /**
     * The node is partitioned until the leader has purged the next entry that the node needs. It can then recover only
     * by a snapshot installation.
     */
    static Nemesis.InjectedFault partitionUntilPurged(TestCluster cluster, TestNode node) {
        cluster.network().isolate(node);
        long next = LogFiles.of(node).last() + 1;
        return Nemesis.injected(node.name(), () -> {
            LogFiles.awaitPurged(cluster, next);
            return "needs a snapshot, entry " + next + " is gone";
        });
    }

    /** The log ends with a partial entry after a crash. The node must truncate it. */
    static Nemesis.InjectedFault appendPartialEntry(TestNode node) {
        killWithOpenSegment(node);
        int before = countTruncations(node);
        DataFiles.appendPartialEntry(node);
        node.restart();
        return Nemesis.injected(node.name(), () -> {
            Nemesis.require(countTruncations(node) > before, node + " truncates the partial entry");
            return "truncated a partial entry";
        });
    }

    /**
     * One bit of one file is inverted while the node is down. The node must detect the damage and refuse to start, or
     * serve correct data.
     */
    static Nemesis.InjectedFault flipBit(TestNode node, Random random) {
        node.kill();
        List<Path> files = DataFiles.of(node);
        Path file = files.get(random.nextInt(files.size()));
        long bit = (long) (random.nextDouble() * Math.max(1, DataFiles.dataLength(file)) * Byte.SIZE);
        DataFiles.flipBit(file, bit);
        String damage = "bit " + bit + " of " + node.data().relativize(file);
        boolean serves = servesOrRefuses(node, damage);
        return Nemesis.injected(node.name(), () -> damage + (serves ? ": served correct data" : ": refused"));
    }

    /** A required file is empty after a crash. The node must refuse to start. */
    static Nemesis.InjectedFault emptyFile(TestNode node, Function<TestNode, Path> which) {
        killWithOpenSegment(node);
        Path file = which.apply(node);
        DataFiles.change(file, content -> content.truncate(0));
        String damage = node.data().relativize(file).toString();
        boolean serves = servesOrRefuses(node, damage);
        return Nemesis.injected(node.name(), () -> {
            Nemesis.require(!serves, node + " refused to serve without " + damage);
            return damage + " was empty: refused";
        });
    }

    /** The nodes lose power at the same time, and all data that is not durable. */
    static Nemesis.InjectedFault losePower(List<TestNode> nodes) {
        long before = bytesLost(nodes);
        nodes.forEach(node -> disk(node).losePower());
        nodes.parallelStream().forEach(TestNode::kill);
        return Nemesis.injected(Nemesis.names(nodes), () -> {
            nodes.forEach(node -> Nemesis.require(!node.isUp(), node + " is down"));
            return "lost power and " + (bytesLost(nodes) - before) + " bytes";
        });
    }

    /** One fsync of the log fails. The node must exit instead of retrying. */
    static Nemesis.InjectedFault failFsync(TestNode node) {
        node.allowExit(() -> {});
        disk(node).failOneFsync("/log_");
        return Nemesis.injected(node.name(), () -> awaitFailureExit(node, "one fsync failed"));
    }

    /**
     * The disk is full. The node exits, and restarts when there is free space. If it has lost its vote, it restarts
     * with an empty folder.
     */
    static Nemesis.InjectedFault fill(TestNode node) {
        node.allowExit(() -> {});
        disk(node).fill();
        return Nemesis.injected(node.name(), () -> {
            String ended = awaitFailureExit(node, "its disk was full");
            disk(node).repair();
            return ended
                    + (servesOrRefuses(node, "full disk") ? "" : ", lost its vote and joined with an empty folder");
        });
    }

    /** Each fsync is slow. */
    static Nemesis.InjectedFault slow(TestNode node) {
        long before = disk(node).repair().fsyncsDelayed();
        disk(node).delayFsyncs(FSYNC_DELAY);
        return Nemesis.injected(node.name(), () -> {
            long delayed = disk(node).repair().fsyncsDelayed() - before;
            Nemesis.require(delayed > 0, "fsyncs took longer");
            return delayed + " fsyncs took " + FSYNC_DELAY.toMillis() + " ms longer";
        });
    }

    /** No fsync of these nodes returns. They still answer, and may exit. */
    static Nemesis.InjectedFault hang(List<TestNode> nodes) {
        long before = fsyncsDelayed(nodes);
        for (TestNode node : nodes) {
            node.allowExit(() -> {});
            disk(node).hangFsyncs();
        }
        return Nemesis.injected(Nemesis.names(nodes), () -> {
            long hanging = fsyncsDelayed(nodes) - before;
            Nemesis.require(hanging > 0, "fsyncs hang");
            return hanging + " fsyncs hung";
        });
    }

    /** Repairs the disks, which is the only way to read their counters. */
    private static long fsyncsDelayed(List<TestNode> nodes) {
        return nodes.stream()
                .mapToLong(node -> disk(node).repair().fsyncsDelayed())
                .sum();
    }

    /**
     * Kills the node while it has an open log segment. After a snapshot installation or a full segment, it has none for
     * a while.
     */
    private static void killWithOpenSegment(TestNode node) {
        node.kill();
        while (!DataFiles.hasOpenSegment(node)) {
            node.restart();
            await(node + " appends").until(() -> DataFiles.hasOpenSegment(node));
            node.kill();
        }
    }

    private static String awaitFailureExit(TestNode node, String why) {
        int code = node.awaitExit(EXIT_TIMEOUT).code();
        Nemesis.require(code == LOG_IO, "exit code " + LOG_IO + " and not " + code);
        return "ended with " + code + ", " + why;
    }

    /**
     * Starts the node. If it refuses its data, replaces them by an empty folder, unless the node quarantines them
     * itself.
     *
     * @return whether the node serves
     */
    private static boolean servesOrRefuses(TestNode node, String damage) {
        node.allowExit(() -> {});
        node.start();
        Optional<Exit> refused = node.awaitReadyOrExit();
        refused.filter(exit -> exit.code() != SET_ASIDE).ifPresent(exit -> {
            Nemesis.require(
                    exit.code() == DATA_UNUSABLE,
                    "exit code " + DATA_UNUSABLE + " or " + SET_ASIDE + " and not " + exit.code() + ", " + damage);
            node.wipe();
        });
        return refused.isEmpty();
    }

    private static FaultyDisk disk(TestNode node) {
        return node.disk().orElseThrow();
    }

    private static long bytesLost(List<TestNode> nodes) {
        return nodes.stream().mapToLong(node -> disk(node).bytesLost("")).sum();
    }

    private static int countTruncations(TestNode node) {
        return node.logText().split("removed the incomplete entry", -1).length;
    }
}
