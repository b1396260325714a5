// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Consistency;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.WriteResult;
import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.FakeSession;
import dev.muster.client.internal.TestClient;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.Member;
import dev.muster.v1.MembersResponse;
import dev.muster.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A client with one endpoint, while all nodes are restarted, alone or together, and replaced by nodes at other
 * addresses. A seed determines the order. The nodes are scripted, the connections are real.
 */
@Timeout(120)
class ReplacedNodesTest {
    private static final int NODES = 3;
    private static final int ROUNDS = 1;
    private static final int MAX_ATTEMPTS = 10;
    /** The clock advances slowly while calls are in progress, because those need real time. */
    private static final Duration STEP = Duration.ofMillis(5);

    private static final Duration LONG_STEP = Duration.ofMillis(100);
    private static final Duration POLL = Duration.ofMillis(1);

    private final List<ServingNode> nodes = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void clientWithOneEndpointOutlivesEveryNode(long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < NODES; i++) {
            nodes.add(new ServingNode());
        }
        updateMembers();
        FakeNode endpoint = nodes.get(random.nextInt(NODES)).node;
        TestClient muster = new TestClient(endpoint);
        try {
            assertServed(muster);
            awaitAllKnown(muster, endpoint);
            for (int round = 0; round < ROUNDS; round++) {
                List<ServingNode> turns = new ArrayList<>(nodes);
                Collections.shuffle(turns, random);
                for (ServingNode next : turns) {
                    if (random.nextInt(NODES) == 0) {
                        restart(muster, nodes);
                    }
                    if (random.nextBoolean()) {
                        restart(muster, List.of(next));
                    }
                    replace(muster, next);
                    awaitAllKnown(muster, endpoint);
                }
            }
        } finally {
            nodes.forEach(each -> each.node.close());
            muster.close();
        }
    }

    private void restart(TestClient muster, List<ServingNode> some) {
        some.forEach(each -> each.node.kill());
        if (some.size() < NODES) {
            assertServed(muster);
        }
        some.forEach(each -> each.node.restart());
        assertServed(muster);
    }

    private void replace(TestClient muster, ServingNode old) {
        nodes.set(nodes.indexOf(old), new ServingNode());
        updateMembers();
        old.node.kill();
        assertServed(muster);
    }

    /**
     * Waits until a write and a read succeed. Earlier ones may fail, because the test clock runs faster than real time.
     */
    private void assertServed(TestClient muster) {
        CompletableFuture<WriteResult> write = muster.write("w");
        CompletableFuture<LookupResult> read = read(muster);
        for (int attempts = 1; !(isAnswered(muster, write) && isAnswered(muster, read)); attempts++) {
            assertThat(attempts).as("attempts").isLessThan(MAX_ATTEMPTS);
            write = muster.write("w");
            read = read(muster);
        }
    }

    private static CompletableFuture<LookupResult> read(TestClient muster) {
        return muster.client.lookupAsync(LookupQuery.of("payments").consistency(Consistency.LOCAL));
    }

    private boolean isAnswered(TestClient muster, CompletableFuture<?> call) {
        await().pollInterval(POLL).until(() -> {
            advance(muster, STEP);
            return call.isDone();
        });
        return !call.isCompletedExceptionally();
    }

    private void awaitAllKnown(TestClient muster, FakeNode endpoint) {
        Set<String> expected = new HashSet<>(Set.of(endpoint.address()));
        nodes.forEach(each -> expected.add(each.node.address()));
        await().pollInterval(POLL).until(() -> {
            advance(muster, LONG_STEP);
            return Set.copyOf(muster.nodes()).equals(expected);
        });
    }

    private void advance(TestClient muster, Duration time) {
        nodes.forEach(ServingNode::serve);
        muster.loop.advance(time);
    }

    private void updateMembers() {
        MembersResponse all = MembersResponse.newBuilder()
                .addAllMembers(nodes.stream().map(ServingNode::member).toList())
                .build();
        nodes.forEach(each -> each.node.members = request -> all);
    }

    /** A node that accepts every request, in a session that all nodes know. */
    private static final class ServingNode {
        private static final long SESSION = 11;

        final FakeNode node = new FakeNode();
        private final List<FakeSession> open = new ArrayList<>();

        ServingNode() {
            node.lookup = request -> LookupResponse.newBuilder().setKnown(true).build();
            node.status = request ->
                    StatusResponse.newBuilder().setStorageId(node.address()).build();
        }

        Member member() {
            return Member.newBuilder()
                    .setAddress(node.address())
                    .setStorageId(node.address())
                    .build();
        }

        void serve() {
            for (FakeSession next = node.sessions.poll(); next != null; next = node.sessions.poll()) {
                if (next.awaitHello()) {
                    next.answerHello(SESSION);
                    open.add(next);
                }
            }
            open.removeIf(session -> session.ended.isDone());
            for (FakeSession session : open) {
                while (session.hasRequest()) {
                    session.accept(session.request(), 1);
                }
            }
        }
    }
}
