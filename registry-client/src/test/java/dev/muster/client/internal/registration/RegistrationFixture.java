// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.registration;

import static dev.muster.client.internal.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Registration;
import dev.muster.client.Registration.State;
import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.FakeSession;
import dev.muster.client.internal.TestClient;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;

/** A client with one node, and helpers for its registrations. */
abstract class RegistrationFixture {
    static final Error EXPIRED = ErrorMapper.error(Reason.REASON_UNAUTHENTICATED, "the token t1 has expired");

    final FakeNode node = new FakeNode();
    final TestClient muster = new TestClient(node);
    final Deque<FakeSession> streams = new ArrayDeque<>();

    @AfterEach
    void close() {
        muster.close();
        node.close();
    }

    Registration registered(long incarnation) {
        CompletableFuture<Registration> registering = muster.client.registerAsync(TestClient.instance("p1"));
        streams.add(node.nextSession());
        current().answerHello(11);
        current().accept(current().request(), incarnation);
        return done(registering);
    }

    /** Lets the token of the client expire. */
    void refuseSession(Registration registration) {
        current().end(EXPIRED);
        node.nextSession().end(EXPIRED);
        await().until(() -> registration.state() == State.REGISTERING);
    }

    /** Checks that the next request is one that the test submits. */
    void assertNothingFollows(FakeSession stream) {
        muster.startWrite("probe");
        assertThat(stream.request().getDeregister().getKey().getId()).isEqualTo("probe");
    }

    /** Ends the session at the registry. Returns the stream on which the client opens the next one. */
    FakeSession loseSession() {
        current().end(ErrorMapper.error(Reason.REASON_SESSION_UNKNOWN, "the lease ran out"));
        streams.add(node.nextSession());
        return current();
    }

    void settle(FakeSession stream) {
        CompletableFuture<?> probe = muster.write("probe");
        stream.accept(stream.request(), 1);
        done(probe);
    }

    /** Returns the stream that the client opened last. */
    FakeSession current() {
        return streams.getLast();
    }

    static Queue<State> observedStates(Registration registration) {
        Queue<State> states = new ConcurrentLinkedQueue<>();
        registration.onState(states::add);
        return states;
    }
}
