// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.ServiceName;
import dev.muster.server.replica.FollowerReplica;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replicas;
import dev.muster.v1.Reason;
import dev.muster.v1.RegisterResponse;
import dev.muster.v1.RegistryGrpc;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Writes through a follower while the way to the leader breaks again and again. */
final class ForwardedWritesTest {
    private static final int WRITES = 400;
    private static final int AT_ONCE = 20;

    private final TestNode leader = TestNode.leader();
    private final BreakableLink link = new BreakableLink(leader.server.port());
    private final FollowerReplica following = new FollowerReplica("node-2", leader.single(), link.address());
    private final TestNode follower = TestNode.of(following);
    private long term = 1;

    @AfterEach
    void close() throws IOException {
        follower.close();
        link.close();
        leader.close();
    }

    @Test
    void answersSayWhatBecameOfTheWrites() throws Exception {
        List<ListenableFuture<RegisterResponse>> writes = new ArrayList<>();
        CountDownLatch held = holdWrites();
        for (int i = 0; i < WRITES; i++) {
            writes.add(RegistryGrpc.newFutureStub(follower.channel).register(Replicas.register("orders", "i" + i, 0)));
            if (writes.size() % AT_ONCE == 0) {
                // A disturbance before any write has reached the leader causes only retries.
                await().until(() ->
                        !leader.applying.getQueue().isEmpty() || writes.stream().allMatch(ListenableFuture::isDone));
                disturb(writes.size() / AT_ONCE, held);
                await().until(() -> writes.stream().allMatch(ListenableFuture::isDone));
                held = holdWrites();
            }
        }
        held.countDown();
        link.close();
        leader.registry().register(Replicas.register("orders", "last", 0));

        ServiceEntry orders =
                Objects.requireNonNull(leader.replica.state().catalog().service(ServiceName.of("", "orders")));
        List<Reason> refusals = new ArrayList<>();
        for (int i = 0; i < WRITES; i++) {
            boolean executed = orders.instance("i" + i) != null;
            try {
                assertThat(writes.get(i).get().getIncarnation()).isPositive();
                assertThat(executed).as("acknowledged write %s was executed", i).isTrue();
            } catch (ExecutionException refused) {
                Reason reason = Refusals.error(refused.getCause()).getReason();
                refusals.add(reason);
                assertThat(executed && reason != Reason.REASON_UNKNOWN_OUTCOME)
                        .as("write %s was refused with %s and executed", i, reason)
                        .isFalse();
            }
        }
        assertThat(refusals).isNotEmpty().hasSizeLessThan(WRITES);
    }

    /** Writes are under way until this is counted down: else a fast machine is done with all before they are disturbed. */
    private CountDownLatch holdWrites() throws InterruptedException {
        CountDownLatch held = new CountDownLatch(1);
        CountDownLatch holds = new CountDownLatch(1);
        leader.applying.execute(() -> {
            holds.countDown();
            assertThatCode(held::await).doesNotThrowAnyException();
        });
        holds.await();
        return held;
    }

    private void disturb(int round, CountDownLatch held) {
        if (round % 4 == 1) {
            held.countDown();
        }
        disturb(round);
        held.countDown();
    }

    private void disturb(int round) {
        switch (round % 4) {
            case 0 -> link.cut();
            case 1 -> {
                leader.single().loseLeadership("", "").join();
                leader.single().lead().join();
            }
            case 2 -> {
                following.know(new Leadership(false, ++term, "node-3", "127.0.0.1:1"));
                following.know(new Leadership(false, ++term, "node-1", link.address()));
            }
            default -> {
                following.know(Leadership.unknown(++term));
                following.know(new Leadership(false, term, "node-1", link.address()));
            }
        }
    }
}
