// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.mapping;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import io.grpc.Status;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Converts failures of gRPC calls into typed errors of the registry, and those into {@link MusterException}s.
 * Stateless.
 */
public final class ErrorMapper {
    private ErrorMapper() {}

    /**
     * Why a call or a stream failed.
     *
     * @param error the error in the registry's form
     * @param answered whether the registry reported the error; otherwise the connection failed
     * @param delivered whether the request may have reached a node
     * @param tls why the handshake of TLS has failed; null if it has not
     */
    public record CallFailure(
            Error error,
            boolean answered,
            boolean delivered,
            @Nullable TlsFailure tls) {
        public CallFailure(Error error, boolean answered, boolean delivered) {
            this(error, answered, delivered, null);
        }

        /** A failure that a node has reported, or that follows from its answer. */
        public static CallFailure reported(Error error) {
            return new CallFailure(error, true, true);
        }

        public static CallFailure reported(Reason reason, String message) {
            return reported(ErrorMapper.error(reason, message));
        }

        /** Returns whether the registry refuses this client, so that another node will probably refuse it, too. */
        public boolean isRefusal() {
            return (tls != null && tls.kind() == TlsFailure.Kind.CLIENT_REFUSED)
                    || (answered
                            && (error.getReason() == Reason.REASON_UNAUTHENTICATED
                                    || error.getReason() == Reason.REASON_PERMISSION_DENIED));
        }

        /** Returns the exception for callers whose request was not executed. */
        public MusterException exception(String address) {
            return new MusterException(reason(error.getReason()), Fate.NOT_APPLIED, describe(address), 0, cause());
        }

        /**
         * Returns the cause for a {@link MusterException}: a handshake exception if the client or the node rejects the other's
         * certificate, or only one of them uses TLS; otherwise null.
         */
        public @Nullable SSLHandshakeException cause() {
            return tls == null || tls.kind() == TlsFailure.Kind.OTHER
                    ? null
                    : new SSLHandshakeException(error.getMessage());
        }

        /** Returns a description for people that names the node. */
        public String describe(String address) {
            return address + ": " + error.getMessage();
        }

        /**
         * Returns the fate of a write that failed this way: after a connection failure it may have been executed if the
         * request was delivered.
         */
        public Fate writeFate() {
            return answered ? fate(error.getReason()) : delivered ? Fate.UNKNOWN : Fate.NOT_APPLIED;
        }
    }

    /** Creates the exception for an operation that has no answer and has changed nothing. */
    public static MusterException unavailable(String detail) {
        return new MusterException(MusterException.Reason.UNAVAILABLE, Fate.NOT_APPLIED, detail);
    }

    /** Creates the exception for a write that may have been executed. */
    public static MusterException unknownOutcome(String detail) {
        return new MusterException(MusterException.Reason.UNKNOWN_OUTCOME, Fate.UNKNOWN, detail);
    }

    /** Creates the exception for calls after the client was closed. */
    public static MusterException clientClosed() {
        return unavailable("this client is closed (expected: calls before close())");
    }

    /** Converts a refusal by the registry. */
    public static MusterException exception(Error error) {
        return exception(error, fate(error.getReason()));
    }

    /** Converts a refusal by the registry, for callers that know from the context whether the request was executed (its fate). */
    public static MusterException exception(Error error, Fate fate) {
        RetryLater cause = error.getReason() == Reason.REASON_LIMIT && error.getRetryAfterMillis() > 0
                ? new RetryLater(error.getRetryAfterMillis())
                : null;
        return new MusterException(reason(error.getReason()), fate, error.getMessage(), error.getIncarnation(), cause);
    }

    /** Returns the retry delay that the registry has sent with a {@code LIMIT} error; empty for any other failure. */
    public static Optional<Duration> retryAfter(Throwable failure) {
        return failure.getCause() instanceof RetryLater later
                ? Optional.of(Duration.ofMillis(later.millis))
                : Optional.empty();
    }

    /** The cause of a temporary {@code LIMIT} error. It carries the retry delay. */
    private static final class RetryLater extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final int millis;

        RetryLater(int millis) {
            super("try again in " + millis + " ms", null, false, false);
            this.millis = millis;
        }
    }

    /** Creates a protobuf error, like those that the registry sends. */
    public static Error error(Reason reason, String message) {
        return Error.newBuilder().setReason(reason).setMessage(message).build();
    }

    /** Classifies the exception with which a call or a stream ended. */
    public static CallFailure callFailure(Throwable thrown) {
        Optional<Error> registryError = ErrorStatus.error(thrown);
        if (registryError.isPresent()) {
            return CallFailure.reported(registryError.get());
        }
        Status status = Status.fromThrowable(thrown);
        String connectFailure = connectFailure(thrown);
        if (connectFailure != null) {
            return new CallFailure(error(Reason.REASON_UNAVAILABLE, connectFailure), false, false);
        }
        TlsFailure tls = TlsFailure.of(thrown).orElse(null);
        if (tls != null) {
            return new CallFailure(error(Reason.REASON_UNAVAILABLE, firstLine(tls.explanation())), false, false, tls);
        }
        boolean delivered = status.getCode() != Status.Code.UNIMPLEMENTED;
        return new CallFailure(error(reason(status.getCode()), detail(status)), false, delivered);
    }

    /**
     * Returns whether a refusal with this reason depends on the registry's state. The registry stores such a refusal as the outcome of
     * the session's write, so the write's sequence number is used up.
     */
    public static boolean isFinalOutcome(Reason reason) {
        return reason == Reason.REASON_NOT_FOUND
                || reason == Reason.REASON_FENCED
                || reason == Reason.REASON_CONFLICT
                || reason == Reason.REASON_LEASE_UNKNOWN
                || reason == Reason.REASON_EXHAUSTED
                || reason == Reason.REASON_CLOSED
                || reason == Reason.REASON_PERMISSION_DENIED;
    }

    private static Fate fate(Reason reason) {
        return reason == Reason.REASON_UNKNOWN_OUTCOME ? Fate.UNKNOWN : Fate.NOT_APPLIED;
    }

    /**
     * Maps a protobuf reason to the public enum. That enum cannot grow, so a reason without a constant of the same name becomes
     * {@code INTERNAL}.
     */
    static MusterException.Reason reason(Reason reason) {
        return Arrays.stream(MusterException.Reason.values())
                .filter(known -> reason.name().equals("REASON_" + known))
                .findFirst()
                .orElse(MusterException.Reason.INTERNAL);
    }

    private static Reason reason(Status.Code code) {
        return switch (code) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> Reason.REASON_INVALID;
            case UNIMPLEMENTED -> Reason.REASON_UNSUPPORTED;
            case RESOURCE_EXHAUSTED -> Reason.REASON_LIMIT;
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, ABORTED, OK -> Reason.REASON_UNAVAILABLE;
            case UNKNOWN,
                    NOT_FOUND,
                    ALREADY_EXISTS,
                    PERMISSION_DENIED,
                    FAILED_PRECONDITION,
                    INTERNAL,
                    DATA_LOSS,
                    UNAUTHENTICATED -> Reason.REASON_INTERNAL;
        };
    }

    /** Returns why no connection could be established; null if there may have been one. */
    private static @Nullable String connectFailure(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnresolvedAddressException || cause instanceof UnknownHostException) {
                return "the host name cannot be resolved";
            }
            if (cause instanceof ConnectException) {
                return "no connection (" + firstLine(String.valueOf(cause.getMessage())) + ")";
            }
        }
        return null;
    }

    private static String detail(Status status) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "no answer in time";
        }
        String detail =
                status.getCode() + (status.getDescription() == null ? "" : ": " + firstLine(status.getDescription()));
        return status.getCode() == Status.Code.UNIMPLEMENTED
                ? "the node or the leader runs an older release without this operation; upgrade all nodes first ("
                        + detail + ")"
                : detail;
    }

    private static String firstLine(String text) {
        return text.lines().findFirst().orElse("");
    }
}
