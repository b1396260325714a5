// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.view;

import static dev.muster.client.internal.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.ServiceView;
import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.FakeWatch;
import dev.muster.client.internal.TestClient;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.v1.Reason;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Views at nodes that have no memory. */
@Timeout(60)
final class FullNodeViewsTest {
    private final FakeNode home = new FakeNode();
    private final FakeNode second = new FakeNode();
    private final FakeNode third = new FakeNode();
    private final TestClient muster = TestClient.withoutDiscovery(TestClient.LONG_TIMEOUT, home, second, third);

    @AfterEach
    void close() {
        muster.close();
        home.close();
        second.close();
        third.close();
    }

    @Test
    void viewsMoveToANodeThatAdmitsAStream() {
        ServiceView view = muster.client.view("payments");
        FakeWatch full = refuseView(home);

        second.nextWatch().fail(Reason.REASON_UNAVAILABLE);
        third.nextWatch().answerHello();
        FakeWatch next = third.nextWatch();
        next.answerHello();
        next.snapshot(next.subscription().getWatch(), 10, "a");

        assertThat(done(view.ready()).instances()).hasSize(1);
        done(full.ended);
    }

    @Test
    void streamStaysIfTheOtherNodesAreFullOrCutOff() {
        ServiceView view = muster.client.view("payments");
        FakeWatch full = refuseView(home);

        second.nextWatch().fail(Reason.REASON_UNAVAILABLE);
        FakeWatch cutOff = third.nextWatch().age(60_000);
        cutOff.answerHello();
        done(cutOff.ended);
        muster.loop.advance(WatchStream.RESUBSCRIBE_PAUSE);
        full.snapshot(full.subscription().getWatch(), 10, "a");

        assertThat(done(view.ready()).instances()).hasSize(1);
    }

    @Test
    void viewsDoNotMoveAgainSoon() {
        ServiceView view = muster.client.view("payments");
        refuseView(home);
        second.nextWatch().answerHello();
        FakeWatch next = second.nextWatch();
        next.answerHello();

        for (long left = RoutingTimeouts.CAPACITY_MOVE_PAUSE.dividedBy(WatchStream.RESUBSCRIBE_PAUSE);
                left > 0;
                left--) {
            String message = "refusal " + left;
            next.refuse(
                    next.subscription().getWatch(),
                    FakeNode.FULL.toBuilder().setMessage(message).build());
            await().until(() -> view.problem().orElseThrow().detail().contains(message));
            muster.loop.advance(WatchStream.RESUBSCRIBE_PAUSE);
        }
        assertThat(third.watches).isEmpty();

        next.refuse(next.subscription().getWatch(), FakeNode.FULL);
        third.nextWatch().answerHello();
        done(next.ended);
    }

    private static FakeWatch refuseView(FakeNode node) {
        FakeWatch stream = node.nextWatch();
        stream.answerHello();
        stream.refuse(stream.subscription().getWatch(), FakeNode.FULL);
        return stream;
    }
}
