// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.registration;

import static dev.muster.client.internal.Outcomes.done;
import static dev.muster.client.internal.Outcomes.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterException;
import dev.muster.client.Registration;
import dev.muster.client.Registration.State;
import dev.muster.client.internal.FakeSession;
import dev.muster.client.internal.TestClient;
import dev.muster.v1.Reason;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Request;
import dev.muster.v1.Status;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Updates of registered instances. */
@Timeout(60)
final class RegistrationUpdateTest extends RegistrationFixture {
    @Test
    void updateGoesToTheRegisteredIncarnationOnly() {
        Registration me = registered(5);
        CompletableFuture<Void> update = me.updateAsync(
                InstanceUpdate.none().status(InstanceStatus.DRAINING).metadata(Map.of("a", "b")));
        Request request = current().request();
        current().accept(request, 6);

        done(update);
        assertThat(request.getUpdate().getIncarnation()).isEqualTo(5);
        assertThat(request.getUpdate().getStatus()).isEqualTo(Status.STATUS_DRAINING);
        assertThat(request.getUpdate().getMetadata().getEntriesMap()).containsExactly(Map.entry("a", "b"));
        assertThat(request.getUpdate().hasWeight()).isFalse();
        assertThat(me.instance().status()).isEqualTo(InstanceStatus.DRAINING);
    }

    @Test
    void replacementKeepsTheIncarnationAndDropsUnansweredUpdates() {
        Registration me = registered(5);
        CompletableFuture<Void> update = me.updateAsync(InstanceUpdate.none().weight(7));
        current().request();

        me.replace(me.instance().version("v2").weight(9));
        RegisterRequest request = current().request().getRegister();

        assertThat(request.getSupersedes()).isEqualTo(5);
        assertThat(request.getInstance().getVersion()).isEqualTo("v2");
        assertThat(request.getInstance().getWeight()).isEqualTo(9);
        assertThat(me.state()).isEqualTo(State.REGISTERING);
        assertThat(failure(update).fate()).isEqualTo(MusterException.Fate.UNKNOWN);
        assertThatThrownBy(() -> me.replace(TestClient.instance("other"))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void formerValuesAreDeregisteredAfterARefusedReplacement() {
        Registration me = registered(5);
        me.replace(me.instance().version("v2"));
        current().refuse(current().request(), Reason.REASON_INVALID);

        var unused = me.drainAsync(Duration.ZERO);

        assertThat(current().request().getDeregister().getIncarnation()).isEqualTo(5);
    }

    @Test
    void drainedInstanceIsDeregisteredAfterTheNotice() {
        Registration me = registered(5);
        CompletableFuture<Void> drained = me.drainAsync(Duration.ofSeconds(2));
        Request draining = current().request();
        assertThat(draining.getUpdate().getStatus()).isEqualTo(Status.STATUS_DRAINING);
        current().accept(draining, 6);

        muster.loop.advance(Duration.ofMillis(1_999));
        muster.startWrite("probe");
        assertThat(current().request().getDeregister().getIncarnation())
                .as("only the probe")
                .isZero();
        assertThat(me.state()).isEqualTo(State.REGISTERED);

        muster.loop.advance(Duration.ofMillis(1));
        Request deregister = current().request();
        assertThat(deregister.getDeregister().getIncarnation()).isEqualTo(5);
        assertThat(drained).isNotDone();
        current().accept(deregister, 7);
        done(drained);
        assertThat(me.state()).isEqualTo(State.CLOSED);
    }

    @Test
    void instanceThatIsNotRegisteredIsDrainedWithoutNotice() {
        Registration me = muster.client.announce(TestClient.instance("p1"));
        me.drain(Duration.ofHours(1));
        assertThat(me.state()).isEqualTo(State.CLOSED);
    }

    @Test
    void updateLostWithTheSessionIsPartOfTheNextRegistration() {
        Registration me = registered(5);
        CompletableFuture<Void> update = me.updateAsync(InstanceUpdate.none().weight(7));
        current().request();
        FakeSession next = loseSession();
        next.answerHello(12);
        Request request = next.request();
        next.accept(request, 9);

        done(update);
        assertThat(request.getRegister().getInstance().getWeight()).isEqualTo(7);
        muster.startWrite("probe");
        assertThat(next.request().hasDeregister()).isTrue();
    }

    @Test
    void nextRegistrationHasTheEntriesOfMusterThatWereNotRemoved() {
        Registration me = registered(5);
        CompletableFuture<Void> set =
                me.updateAsync(InstanceUpdate.none().metadata(Map.of("muster.a", "1", "muster.b", "2", "c", "3")));
        current().accept(current().request(), 6);
        done(set);
        CompletableFuture<Void> removed =
                me.updateAsync(InstanceUpdate.none().metadata(Map.of("d", "4")).removeMetadata("muster.b"));
        Request update = current().request();
        current().accept(update, 7);
        done(removed);

        FakeSession next = loseSession();
        next.answerHello(12);
        assertThat(update.getUpdate().getRemoveMetadataList()).containsExactly("muster.b");
        assertThat(update.getUpdate().hasDrain()).isFalse();
        assertThat(next.request().getRegister().getInstance().getMetadataMap()).containsOnlyKeys("muster.a", "d");
    }

    @Test
    void updateWantedWhileRegisteringFollowsIt() {
        Registration me = muster.client.announce(TestClient.instance("p1"));
        FakeSession stream = node.nextSession();
        stream.answerHello(11);
        Request register = stream.request();
        CompletableFuture<Void> update = me.updateAsync(InstanceUpdate.none().weight(7));
        stream.accept(register, 5);
        Request request = stream.request();
        stream.accept(request, 6);

        done(update);
        assertThat(register.getRegister().getInstance().getWeight()).isEqualTo(100);
        assertThat(request.getUpdate().getWeight()).isEqualTo(7);
        assertThat(request.getUpdate().getIncarnation()).isEqualTo(5);
    }

    @Test
    void refusedUpdateIsForgotten() {
        Registration me = registered(5);
        CompletableFuture<Void> bad = me.updateAsync(InstanceUpdate.none().metadata(Map.of("k", "too large")));
        CompletableFuture<Void> good = me.updateAsync(InstanceUpdate.none().weight(7));
        current().refuse(current().request(), Reason.REASON_INVALID);
        current().accept(current().request(), 6);
        assertThat(failure(bad).reason()).isEqualTo(MusterException.Reason.INVALID);
        done(good);

        FakeSession next = loseSession();
        next.answerHello(12);
        RegisterRequest again = next.request().getRegister();
        assertThat(again.getInstance().getMetadataMap()).isEmpty();
        assertThat(again.getInstance().getWeight()).isEqualTo(7);
    }

    @Test
    void updateOfAnInstanceThatIsGoneRegistersItAgain() {
        Registration me = registered(5);
        CompletableFuture<Void> update = me.updateAsync(InstanceUpdate.none().weight(7));
        current().refuse(current().request(), Reason.REASON_NOT_FOUND);
        Request request = current().request();
        current().accept(request, 9);

        done(update);
        assertThat(request.getRegister().getSupersedes()).isEqualTo(5);
        assertThat(request.getRegister().getInstance().getWeight()).isEqualTo(7);
    }
}
