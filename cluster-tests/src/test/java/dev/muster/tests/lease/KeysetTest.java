// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Key;
import dev.muster.client.KeyLedger;
import dev.muster.client.KeySet;
import dev.muster.client.KeyStatus;
import dev.muster.client.Keyspace;
import dev.muster.client.KeyspaceInfo;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.LedgerRange;
import dev.muster.client.MusterClient;
import dev.muster.support.Child;
import dev.muster.support.Verdict;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.Network;
import dev.muster.testing.NumberTakers;
import dev.muster.testing.Release;
import dev.muster.testing.TakeNumbers;
import dev.muster.testing.TcpProxy.Direction;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Numbers stay unique while leaders are killed or paused, responses are lost, and owners of key sets are killed. */
@ClusterTest(embedded = true, badNetwork = true)
final class KeysetTest {
    private static final Logger LOG = LoggerFactory.getLogger(KeysetTest.class);
    private static final int TAKERS = 16;
    /** A session TTL. A client connects to another node after a third of this time without an answer. */
    private static final Duration TTL = Duration.ofSeconds(6);

    private static final Duration SHORT_TTL = Duration.ofSeconds(3);
    private static final Pattern NUMBER = Pattern.compile("NUMBER (\\d+)\\R");

    @Tag("system")
    @Test
    void killedLeadersAndLostRepliesIssueNoNumberTwice(TestCluster cluster) {
        takeNumbersDuringFaults(cluster, "killed", 2, LeaderFault.KILL);
    }

    @Test
    @Tag("nightly")
    @Tag("timed")
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void tenKilledLeadersAndLostRepliesIssueNoNumberTwice(TestCluster cluster) {
        takeNumbersDuringFaults(cluster, "killed-long", 10, LeaderFault.KILL);
    }

    @Test
    @Tag("nightly")
    @Tag("timed")
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    @ClusterTest(badNetwork = true)
    void tenPausedLeadersAndLostRepliesIssueNoNumberTwice(TestCluster cluster) {
        takeNumbersDuringFaults(cluster, "slept-long", 10, LeaderFault.PAUSE);
    }

    @Test
    @Tag("system")
    void keySetsOfAKilledClientAreLostAndNeverReissued(TestCluster cluster) {
        MusterClient observer = cluster.client();
        observer.keyspaces().create(KeyspaceSpec.of("orphaned"));
        Child process = startTaker(cluster, "orphaned");
        assertThat(info(observer, "orphaned").held()).isPositive();

        process.kill();

        await("its key sets are lost")
                .atMost(SHORT_TTL.multipliedBy(4))
                .until(() -> info(observer, "orphaned").held() == 0);
        KeyLedger ledger = observer.keyspaces().ledger("orphaned");
        assertConsistent(ledger);
        assertThat(ledger.keyspace().lost())
                .isGreaterThanOrEqualTo(numbers(process).size());
        assertThat(ledger.ranges()).allSatisfy(range -> {
            assertThat(range.status()).isEqualTo(KeyStatus.LOST);
            assertThat(range.owner()).isEqualTo("take-numbers");
        });
        Key highWater = ledger.keyspace().next().orElseThrow();
        KeySet after = observer.keyspace("orphaned").nextSet(5);
        assertThat(after.first()).isEqualTo(highWater);
    }

    @Test
    @Tag("integration")
    void pausedClientIssuesNoNumberOfLostKeySets(TestCluster cluster) {
        MusterClient observer = cluster.client();
        observer.keyspaces().create(KeyspaceSpec.of("frozen"));
        Child process = startTaker(cluster, "frozen");

        process.pause();
        await("its key sets are lost")
                .atMost(SHORT_TTL.multipliedBy(4))
                .until(() -> info(observer, "frozen").held() == 0);
        List<Long> before = numbers(process);
        long highWater = info(observer, "frozen").next().orElseThrow().toLong();
        process.resume();
        await("the client takes further numbers")
                .atMost(Duration.ofSeconds(60))
                .until(() -> numbers(process).size() >= before.size() + 40);

        List<Long> all = numbers(process);
        Verdict.require(() -> assertThat(all).doesNotHaveDuplicates());
        assertThat(all.subList(before.size(), all.size()))
                .as("numbers of the next session")
                .allMatch(number -> number >= highWater);
    }

    @Test
    @Tag("system")
    void closedClientReturnsUnusedNumbers(TestCluster cluster) {
        MusterClient observer = cluster.client();
        observer.keyspaces().create(KeyspaceSpec.of("tidy"));
        long used = 0;
        try (MusterClient client = cluster.client();
                Keyspace keyspace = client.keyspace("tidy")) {
            for (int i = 0; i < 100; i++) {
                keyspace.next();
                used++;
            }
        }
        KeyspaceInfo tidy = info(observer, "tidy");
        assertThat(tidy.issued()).isEqualTo(used);
        assertThat(tidy.returned()).isPositive();
        assertThat(tidy.lost()).isZero();
        assertThat(tidy.held()).isZero();
    }

    private enum LeaderFault {
        KILL,
        PAUSE
    }

    private static void takeNumbersDuringFaults(TestCluster cluster, String name, int rounds, LeaderFault fault) {
        Network network = cluster.network();
        cluster.client().keyspaces().create(KeyspaceSpec.of(name));
        List<MusterClient> clients = IntStream.range(0, TAKERS)
                .mapToObj(i -> cluster.clientOf(builder -> builder.endpoints(network.endpoints())
                        .clientName("taker-" + i)
                        .sessionTtl(TTL)
                        .requestTimeout(TTL)))
                .toList();
        NumberTakers takers = cluster.closedWithCluster(NumberTakers.start(clients, name));
        long lost = 0;
        for (int round = 0; round < rounds; round++) {
            takers.awaitMore(50);
            lost += loseReplies(network);
            takers.awaitMore(50);
            inject(cluster, fault);
            takers.awaitMore(50);
        }
        List<List<Long>> taken = takers.stop();
        assertThat(lost).as("lost bytes of responses").isPositive();
        clients.forEach(MusterClient::close);
        KeyLedger ledger = cluster.client().keyspaces().ledger(name);
        Verdict.require(() -> verifyNumbers(ledger, taken));
    }

    /**
     * Drops responses until at least one is lost, so that clients send executed requests again. Returns the number of
     * lost bytes.
     */
    private static long loseReplies(Network network) {
        long before = network.droppedClientBytes(Direction.REPLIES);
        network.clientPorts().forEach(proxy -> proxy.drop(Direction.REPLIES));
        await("replies get lost")
                .atMost(Duration.ofSeconds(60))
                .until(() -> network.droppedClientBytes(Direction.REPLIES) > before);
        network.heal();
        return network.droppedClientBytes(Direction.REPLIES) - before;
    }

    private static void inject(TestCluster cluster, LeaderFault fault) {
        TestNode leader = cluster.awaitLeader();
        switch (fault) {
            case KILL -> {
                leader.kill();
                cluster.awaitLeader();
                leader.restart();
            }
            case PAUSE -> {
                leader.pause();
                cluster.awaitLeader(node -> node != leader);
                leader.resume();
            }
        }
    }

    private static void verifyNumbers(KeyLedger ledger, List<List<Long>> taken) {
        assertConsistent(ledger);
        assertThat(ledger.keyspace().summarised())
                .as("numbers without a range in the ledger")
                .isZero();
        Set<Long> all = new HashSet<>();
        long count = 0;
        for (List<Long> ofTaker : taken) {
            all.addAll(ofTaker);
            count += ofTaker.size();
        }
        assertThat(all).as("unique numbers").hasSize((int) count);
        assertThat(count).isGreaterThan(TAKERS * 100L);
        TreeMap<Long, LedgerRange> ranges = new TreeMap<>(ledger.ranges().stream()
                .collect(Collectors.toMap(range -> range.first().toLong(), range -> range)));
        for (int taker = 0; taker < taken.size(); taker++) {
            for (long number : taken.get(taker)) {
                Map.Entry<Long, LedgerRange> entry = ranges.floorEntry(number);
                assertThat(entry).as("range of %s", number).isNotNull();
                LedgerRange range = entry.getValue();
                assertThat(range.last().toLong()).as("range of %s", number).isGreaterThanOrEqualTo(number);
                assertThat(range.owner()).as("owner of %s", number).isEqualTo("taker-" + taker);
                assertThat(EnumSet.of(KeyStatus.ISSUED, KeyStatus.LOST))
                        .as("status of %s", number)
                        .contains(range.status());
            }
        }
        LOG.info("{} numbers taken, {}", count, ledger.keyspace());
    }

    /** The ranges are contiguous from the start to the high-water mark, and their sizes match the counters. */
    private static void assertConsistent(KeyLedger ledger) {
        KeyspaceInfo keyspace = ledger.keyspace();
        Key next = keyspace.start();
        for (LedgerRange range : ledger.ranges()) {
            assertThat(range.first()).isEqualTo(next);
            next = range.last().plus(1);
        }
        assertThat(keyspace.next()).isEqualTo(Optional.of(next));
        assertThat(size(ledger, KeyStatus.HELD)).isEqualTo(keyspace.held());
        assertThat(size(ledger, KeyStatus.ISSUED)).isEqualTo(keyspace.issued());
        assertThat(size(ledger, KeyStatus.RETURNED)).isEqualTo(keyspace.returned());
        assertThat(size(ledger, KeyStatus.LOST)).isEqualTo(keyspace.lost());
    }

    private static long size(KeyLedger ledger, KeyStatus status) {
        return ledger.ranges().stream()
                .filter(range -> range.status() == status)
                .mapToLong(range -> range.last().toLong() - range.first().toLong() + 1)
                .sum();
    }

    private static KeyspaceInfo info(MusterClient client, String name) {
        return client.keyspaces().list().stream()
                .filter(keyspace -> keyspace.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Starts a process that takes numbers, and waits until it has some. */
    private static Child startTaker(TestCluster cluster, String keyspace) {
        Child process = Release.startCurrent(
                cluster.folder(),
                "take-" + keyspace,
                TakeNumbers.class.getName(),
                List.of(String.join(",", cluster.endpoints()), keyspace, Long.toString(SHORT_TTL.toMillis())));
        cluster.closedWithCluster(process::kill);
        await("the process has some numbers")
                .atMost(Duration.ofSeconds(60))
                .until(() -> numbers(process).size() >= 40);
        return process;
    }

    private static List<Long> numbers(Child process) {
        return NUMBER.matcher(process.output())
                .results()
                .map(line -> Long.parseLong(line.group(1)))
                .toList();
    }
}
