// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterException;
import dev.muster.client.Position;
import dev.muster.client.StateHash;
import dev.muster.support.Verdict;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Compares the states of the nodes by their state hashes. Stateless. */
public final class StateHashes {
    private static final Duration QUIET_PERIOD = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private StateHashes() {}

    /**
     * Waits until all running nodes have the same revision and the same state.
     *
     * @throws Verdict immediately if two nodes have different states at the same revision
     */
    public static StateHash awaitEqual(TestCluster cluster) {
        return await("equal states, see " + cluster.folder())
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> findEqual(cluster), Optional::isPresent)
                .orElseThrow();
    }

    /**
     * Like {@link #awaitEqual}, but also waits until the state has not changed for a second. Nodes that have just
     * started still append reports to the event log.
     */
    public static StateHash awaitQuiet(TestCluster cluster) {
        AtomicReference<StateHash> last = new AtomicReference<>(awaitEqual(cluster));
        AtomicLong since = new AtomicLong(System.nanoTime());
        return await("no change for a second, see " + cluster.folder())
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(
                        () -> {
                            StateHash now = awaitEqual(cluster);
                            if (!last.getAndSet(now).position().equals(now.position())) {
                                since.set(System.nanoTime());
                            }
                            return now;
                        },
                        now -> System.nanoTime() - since.get() > QUIET_PERIOD.toNanos());
    }

    private static Optional<StateHash> findEqual(TestCluster cluster) {
        List<TestNode> running =
                cluster.nodes().stream().filter(TestNode::isRunning).toList();
        Map<Position, StateHash> seen = new HashMap<>();
        for (TestNode node : running) {
            StateHash hash;
            try {
                hash = cluster.admin().stateHash(node.endpoint());
            } catch (MusterException e) {
                return Optional.empty();
            }
            StateHash other = seen.putIfAbsent(hash.position(), hash);
            if (other != null && other.hash() != hash.hash()) {
                throw new Verdict("states differ at " + hash.position() + ": " + other + ", " + hash + ", see "
                        + cluster.folder());
            }
        }
        return seen.size() == 1 ? seen.values().stream().findFirst() : Optional.empty();
    }
}
