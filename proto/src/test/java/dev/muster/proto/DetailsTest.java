// SPDX-License-Identifier: Apache-2.0
package dev.muster.proto;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import dev.muster.status.ErrorStatus;
import dev.muster.status.EventAndErrorDetails;
import dev.muster.v1.Error;
import dev.muster.v1.ErrorKind;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Reason;
import dev.muster.v1.Restore;
import dev.muster.v1.UpdateKind;
import io.grpc.protobuf.StatusProto;
import org.junit.jupiter.api.Test;

/** Each detail is read from the text of a released node, and from its field whatever the text says. */
final class DetailsTest {
    private static final String RESTORED =
            "epoch 365 begins with revision 8 of epoch 1 of cluster a; sessions that ended with that: 0; locks: 2";
    private static final String JUMPED = "the leader's clock went from 10 to 9000000 ms; taken as 3600010";
    private static final String REGISTERED_AGAIN = "registered again with other data";

    @Test
    void restoreHasItsOrigin() {
        Restore origin = Restore.newBuilder()
                .setEpochOrdinal(365)
                .setBackupClusterId("a")
                .setBackupEpochOrdinal(1)
                .setBackupRevision(8)
                .build();

        assertThat(EventAndErrorDetails.restore(
                        event(EventType.EVENT_TYPE_RESTORED, RESTORED).build()))
                .contains(origin);
        assertThat(EventAndErrorDetails.restore(event(EventType.EVENT_TYPE_RESTORED, "other words")
                        .setRestore(origin)
                        .build()))
                .contains(origin);
        assertThat(EventAndErrorDetails.restore(
                        event(EventType.EVENT_TYPE_RESTORED, "other words").build()))
                .isEmpty();
        assertThat(EventAndErrorDetails.restore(
                        event(EventType.EVENT_TYPE_CLIENT, RESTORED).build()))
                .isEmpty();
    }

    @Test
    void clockJumpHasTheTimeOfTheLeader() {
        Event.Builder jump = event(EventType.EVENT_TYPE_CLOCK_JUMP, JUMPED);

        assertThat(EventAndErrorDetails.leaderTimeMillis(jump.build())).hasValue(9_000_000);
        assertThat(EventAndErrorDetails.leaderTimeMillis(
                        jump.setLeaderTimeMillis(7).build()))
                .hasValue(7);
        assertThat(EventAndErrorDetails.leaderTimeMillis(
                        event(EventType.EVENT_TYPE_CLIENT, JUMPED).build()))
                .isEmpty();
    }

    @Test
    void updateIsInPlaceUnlessTheProcessMayHaveChanged() {
        assertThat(isInPlace("updated", UpdateKind.UPDATE_KIND_UNSPECIFIED)).isTrue();
        assertThat(isInPlace(REGISTERED_AGAIN, UpdateKind.UPDATE_KIND_UNSPECIFIED))
                .isFalse();
        assertThat(isInPlace(REGISTERED_AGAIN, UpdateKind.UPDATE_KIND_IN_PLACE)).isTrue();
        assertThat(isInPlace("other words", UpdateKind.UPDATE_KIND_REDEPLOYED)).isFalse();
        assertThat(EventAndErrorDetails.isUpdateInPlace(
                        event(EventType.EVENT_TYPE_INSTANCE_REPLACED, "updated").build()))
                .isFalse();
    }

    @Test
    void statusCarriesTheKind() {
        Error error = error(Reason.REASON_NOT_FOUND, "gone")
                .setKind(ErrorKind.ERROR_KIND_LOCK_NOT_HELD)
                .build();

        assertThat(ErrorStatus.error(ErrorStatus.of(error))).contains(error);
    }

    @Test
    void kindOfANewerReleaseLeavesTheErrorValid() {
        ErrorInfo info = ErrorInfo.newBuilder()
                .setDomain("muster.dev")
                .setReason("REASON_NOT_FOUND")
                .putMetadata("kind", "ERROR_KIND_NEW")
                .build();
        Status status = Status.newBuilder()
                .setCode(5)
                .setMessage("gone")
                .addDetails(Any.pack(info))
                .build();

        assertThat(ErrorStatus.error(StatusProto.toStatusRuntimeException(status)))
                .contains(error(Reason.REASON_NOT_FOUND, "gone").build());
    }

    private static boolean isInPlace(String cause, UpdateKind kind) {
        return EventAndErrorDetails.isUpdateInPlace(event(EventType.EVENT_TYPE_INSTANCE_UPDATED, cause)
                .setUpdate(kind)
                .build());
    }

    private static Event.Builder event(EventType type, String cause) {
        return Event.newBuilder().setType(type).setCause(cause);
    }

    private static Error.Builder error(Reason reason, String message) {
        return Error.newBuilder().setReason(reason).setMessage(message);
    }
}
