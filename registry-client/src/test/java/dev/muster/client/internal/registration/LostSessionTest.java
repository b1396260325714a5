// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.registration;

import static dev.muster.client.internal.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterException;
import dev.muster.client.Registration;
import dev.muster.client.Registration.State;
import dev.muster.client.internal.FakeSession;
import dev.muster.client.internal.connection.ConnectionMonitor;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.v1.Reason;
import dev.muster.v1.Request;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Registrations after the loss of a stream or a session. */
@Timeout(60)
final class LostSessionTest extends RegistrationFixture {
    @Test
    void lostStreamIsNoReasonToRegisterAgain() {
        Registration me = registered(5);
        current().drop();
        FakeSession second = node.nextSession();
        second.answerHello(11);
        muster.startWrite("probe");

        assertThat(second.request().hasDeregister()).isTrue();
        assertThat(me.state()).isEqualTo(State.REGISTERED);
    }

    @Test
    void lostSessionIsFollowedByRegisteringAgainInPlaceOfTheOldIncarnation() {
        Registration me = registered(5);
        Queue<State> states = observedStates(me);
        FakeSession next = loseSession();
        next.answerHello(12);
        Request request = next.request();

        assertThat(request.getSequence()).isEqualTo(1);
        assertThat(request.getRegister().getSupersedes()).isEqualTo(5);
        assertThat(me.state()).isEqualTo(State.REGISTERING);
        next.accept(request, 9);
        await().until(() -> me.state() == State.REGISTERED);
        assertThat(me.incarnation()).isEqualTo(9);
        await().until(() -> states.contains(State.REGISTERED));
    }

    @Test
    void anInstanceWhoseSessionIsRefusedIsNotRegisteredUntilTheSessionIsAccepted() {
        Registration me = registered(5);
        current().end(EXPIRED);
        FakeSession refused = node.nextSession();
        assertThat(me.state()).isEqualTo(State.REGISTERED);
        refused.end(EXPIRED);

        await().until(() -> me.state() == State.REGISTERING);
        assertThat(me.problem()).hasValueSatisfying(problem -> {
            assertThat(problem.reason()).isEqualTo(MusterException.Reason.UNAUTHENTICATED);
            assertThat(problem.detail()).isEqualTo(node.address() + ": the token t1 has expired");
        });
        muster.loop.advance(ConnectionMonitor.TOLERANCE);
        assertThat(muster.client.problem())
                .hasValueSatisfying(
                        problem -> assertThat(problem.reason()).isEqualTo(MusterException.Reason.UNAUTHENTICATED));

        FakeSession accepted = node.nextSession();
        accepted.answerHello(11);
        Request request = accepted.request();
        assertThat(request.getRegister().getSupersedes()).isEqualTo(5);
        accepted.accept(request, 5);
        await().until(() -> me.state() == State.REGISTERED);
        assertThat(me.problem()).isEmpty();
        assertThat(muster.client.problem()).isEmpty();
    }

    @Test
    void anInstanceClosedWhileItsSessionIsRefusedIsDeregisteredWhenTheSessionIsAccepted() {
        Registration me = registered(5);
        refuseSession(me);
        done(CompletableFuture.runAsync(me::close));
        assertThat(me.state()).isEqualTo(State.CLOSED);

        FakeSession accepted = node.nextSession();
        accepted.answerHello(11);
        Request request = accepted.request();
        assertThat(request.getDeregister().getIncarnation()).isEqualTo(5);
        accepted.accept(request, 6);
        assertNothingFollows(accepted);
    }

    @Test
    void anInstanceClosedBeforeItsRepeatedRegistrationIsRefusedIsDeregisteredAfterwards() {
        Registration me = registered(5);
        refuseSession(me);
        FakeSession accepted = node.nextSession();
        accepted.answerHello(11);
        Request register = accepted.request();
        CompletableFuture<Void> closing = CompletableFuture.runAsync(me::close);
        await().until(() -> me.state() == State.CLOSED);
        accepted.refuse(register, Reason.REASON_PERMISSION_DENIED);

        Request deregister = accepted.request();
        assertThat(deregister.getDeregister().getIncarnation()).isEqualTo(5);
        accepted.accept(deregister, 6);
        done(closing);
    }

    @Test
    void anInstanceClosedAfterItsRefusedSessionIsLostIsNotDeregistered() {
        Registration me = registered(5);
        refuseSession(me);
        node.nextSession().end(ErrorMapper.error(Reason.REASON_SESSION_UNKNOWN, "the lease ran out"));
        FakeSession next = node.nextSession();
        done(CompletableFuture.runAsync(me::close));

        next.answerHello(12);
        assertNothingFollows(next);
    }

    @Test
    void sessionLostWhileRegisteringIsFollowedByAnotherRegistration() {
        Registration me = registered(5);
        FakeSession second = loseSession();
        second.answerHello(12);
        second.request();
        second.end(ErrorMapper.error(Reason.REASON_SESSION_UNKNOWN, "session 12 ended"));
        FakeSession third = node.nextSession();
        third.answerHello(13);
        Request request = third.request();

        assertThat(request.getRegister().getSupersedes()).isEqualTo(5);
        third.accept(request, 10);
        await().until(() -> me.incarnation() == 10);
        muster.startWrite("probe");
        assertThat(third.request().hasDeregister()).isTrue();
    }

    @Test
    void incarnationOfAnotherEpochIsNotNamed() {
        Registration me = registered(5);
        FakeSession next = loseSession();
        next.answerHello(12, "", FakeSession.EPOCH + 1);
        Request request = next.request();

        assertThat(request.getRegister().getSupersedes()).isZero();
        next.accept(request, 2);
        await().until(() -> me.incarnation() == 2);
    }

    @Test
    void instanceIsRegisteredAgainAfterTheWholeClusterWasDown() {
        Registration me = registered(5);
        node.kill();
        node.restart();
        FakeSession second = node.nextSession();
        second.hello();
        second.end(ErrorMapper.error(Reason.REASON_SESSION_UNKNOWN, "no such session"));
        FakeSession third = node.nextSession();
        third.answerHello(12);
        Request request = third.request();

        assertThat(request.getRegister().getSupersedes()).isEqualTo(5);
        third.accept(request, 9);
        await().until(() -> me.state() == State.REGISTERED);
    }
}
