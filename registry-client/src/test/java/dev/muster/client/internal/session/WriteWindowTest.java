// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.internal.Outcomes;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.Request;
import org.junit.jupiter.api.Test;

class WriteWindowTest {
    private final WriteWindow window = new WriteWindow();

    @Test
    void nobodyWaitsForTheFillerOfARefusedWrite() {
        PendingWrite write = PendingWrite.withoutDeadline(
                history -> Request.newBuilder().setDeregister(DeregisterRequest.getDefaultInstance()));
        window.add(write);
        window.fill(ClientFrame.newBuilder(), HistoryId.NONE);
        assertThat(window.isIdle()).isFalse();

        window.refused(1, write);

        assertThat(window.isIdle()).isTrue();
    }

    @Test
    void writeThatCannotBeEncodedFailsAloneAndTheNextOneTakesItsSequence() {
        PendingWrite broken = PendingWrite.withoutDeadline(history -> {
            throw new IllegalStateException("no such field");
        });
        PendingWrite good = PendingWrite.withoutDeadline(
                history -> Request.newBuilder().setDeregister(DeregisterRequest.getDefaultInstance()));
        window.add(broken);
        window.add(good);
        ClientFrame.Builder frame = ClientFrame.newBuilder();
        window.fill(frame, HistoryId.NONE);

        assertThat(frame.getRequestsList()).extracting(Request::getSequence).containsExactly(1L);
        MusterException failure = Outcomes.failure(broken.answer());
        assertThat(failure.fate()).isEqualTo(Fate.NOT_APPLIED);
        assertThat(failure).hasMessageContaining("no such field");
        assertThat(window.unanswered(1)).isSameAs(good);
        assertThat(window.isOutboxEmpty()).isTrue();
    }
}
