// SPDX-License-Identifier: Apache-2.0
package dev.muster.status;

import com.google.protobuf.Any;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import dev.muster.v1.Error;
import dev.muster.v1.ErrorKind;
import dev.muster.v1.Reason;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.Optional;

/**
 * Converts errors of the registry to gRPC statuses and back without loss. A status carries the reason and the other fields
 * of an error as {@code google.rpc.ErrorInfo}. Stateless.
 */
public final class ErrorStatus {
    private static final String DOMAIN = "muster.dev";
    private static final String LEADER = "leader";
    private static final String TERM = "term";
    private static final String INCARNATION = "incarnation";
    private static final String RETRY_AFTER = "retry_after_millis";
    private static final String QUOTA = "quota";
    private static final String KIND = "kind";
    private static final String TRY_ANOTHER_NODE = "try_another_node";

    /**
     * The retry delay that is suggested with the status UNAVAILABLE. A leader election takes longer than a request, so an immediate retry
     * would be useless.
     */
    private static final int UNAVAILABLE_MILLIS = 100;

    private ErrorStatus() {}

    /** Returns the status that a call ends with because of the error. */
    public static StatusRuntimeException of(Error error) {
        ErrorInfo.Builder info = ErrorInfo.newBuilder()
                .setDomain(DOMAIN)
                .setReason(error.getReason().name());
        if (!error.getLeader().isEmpty()) {
            info.putMetadata(LEADER, error.getLeader());
        }
        if (error.getTerm() != 0) {
            info.putMetadata(TERM, Long.toUnsignedString(error.getTerm()));
        }
        if (error.getIncarnation() != 0) {
            info.putMetadata(INCARNATION, Long.toUnsignedString(error.getIncarnation()));
        }
        if (error.getRetryAfterMillis() != 0) {
            info.putMetadata(RETRY_AFTER, Integer.toUnsignedString(error.getRetryAfterMillis()));
        }
        if (!error.getQuota().isEmpty()) {
            info.putMetadata(QUOTA, error.getQuota());
        }
        if (error.getKind() != ErrorKind.ERROR_KIND_UNSPECIFIED) {
            info.putMetadata(KIND, error.getKind().name());
        }
        if (error.getTryAnotherNode()) {
            info.putMetadata(TRY_ANOTHER_NODE, "true");
        }
        Status.Code code = code(error.getReason());
        com.google.rpc.Status.Builder status = com.google.rpc.Status.newBuilder()
                .setCode(code.value())
                .setMessage(error.getMessage())
                .addDetails(Any.pack(info.build()));
        long retryAfter = code == Status.Code.UNAVAILABLE
                ? UNAVAILABLE_MILLIS
                : Integer.toUnsignedLong(error.getRetryAfterMillis());
        if (retryAfter != 0) {
            Duration delay = Duration.newBuilder()
                    .setSeconds(retryAfter / 1_000)
                    .setNanos((int) (retryAfter % 1_000) * 1_000_000)
                    .build();
            status.addDetails(
                    Any.pack(RetryInfo.newBuilder().setRetryDelay(delay).build()));
        }
        return StatusProto.toStatusRuntimeException(status.build());
    }

    /**
     * Returns the error that a call ended with. Returns nothing if the failure does not come from a registry, or if a newer
     * registry sent a reason that this release does not know. The status code is valid in both cases.
     */
    public static Optional<Error> error(Throwable failure) {
        com.google.rpc.Status status = StatusProto.fromThrowable(failure);
        return status == null
                ? Optional.empty()
                : status.getDetailsList().stream()
                        .filter(detail -> detail.is(ErrorInfo.class))
                        .findFirst()
                        .flatMap(detail -> error(status.getMessage(), detail));
    }

    private static Optional<Error> error(String message, Any detail) {
        try {
            ErrorInfo info = detail.unpack(ErrorInfo.class);
            if (!info.getDomain().equals(DOMAIN)) {
                return Optional.empty();
            }
            return Optional.of(Error.newBuilder()
                    .setReason(Reason.valueOf(info.getReason()))
                    .setMessage(message)
                    .setLeader(info.getMetadataOrDefault(LEADER, ""))
                    .setTerm(Long.parseUnsignedLong(info.getMetadataOrDefault(TERM, "0")))
                    .setIncarnation(Long.parseUnsignedLong(info.getMetadataOrDefault(INCARNATION, "0")))
                    .setRetryAfterMillis(Integer.parseUnsignedInt(info.getMetadataOrDefault(RETRY_AFTER, "0")))
                    .setQuota(info.getMetadataOrDefault(QUOTA, ""))
                    .setKind(kind(info.getMetadataOrDefault(KIND, "")))
                    .setTryAnotherNode(Boolean.parseBoolean(info.getMetadataOrDefault(TRY_ANOTHER_NODE, "")))
                    .build());
        } catch (InvalidProtocolBufferException | IllegalArgumentException unknown) {
            return Optional.empty();
        }
    }

    /**
     * Returns the error kind with this name, or UNSPECIFIED if it is unknown. A newer release may send new kinds, and the rest of the
     * error is still valid.
     */
    private static ErrorKind kind(String name) {
        EnumValueDescriptor known = ErrorKind.getDescriptor().findValueByName(name);
        return known == null ? ErrorKind.ERROR_KIND_UNSPECIFIED : ErrorKind.valueOf(known);
    }

    private static Status.Code code(Reason reason) {
        return switch (reason) {
            case REASON_INVALID -> Status.Code.INVALID_ARGUMENT;
            case REASON_NOT_FOUND, REASON_SESSION_UNKNOWN, REASON_LEASE_UNKNOWN -> Status.Code.NOT_FOUND;
            case REASON_FENCED, REASON_WRONG_CLUSTER, REASON_CLOSED -> Status.Code.FAILED_PRECONDITION;
            case REASON_CONFLICT, REASON_STALE_GENERATION, REASON_OUT_OF_SEQUENCE, REASON_STALE_TERM ->
                Status.Code.ABORTED;
            case REASON_LIMIT, REASON_EXHAUSTED -> Status.Code.RESOURCE_EXHAUSTED;
            case REASON_UNSUPPORTED -> Status.Code.UNIMPLEMENTED;
            case REASON_NOT_LEADER, REASON_UNAVAILABLE, REASON_TOO_OLD -> Status.Code.UNAVAILABLE;
            case REASON_NOT_RETAINED -> Status.Code.OUT_OF_RANGE;
            case REASON_PERMISSION_DENIED -> Status.Code.PERMISSION_DENIED;
            case REASON_UNAUTHENTICATED -> Status.Code.UNAUTHENTICATED;
            case REASON_UNKNOWN_OUTCOME -> Status.Code.UNKNOWN;
            case REASON_UNSPECIFIED, REASON_INTERNAL, UNRECOGNIZED -> Status.Code.INTERNAL;
        };
    }
}
