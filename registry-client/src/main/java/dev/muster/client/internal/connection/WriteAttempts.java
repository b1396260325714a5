// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.reserved.AutomaticKey;
import dev.muster.v1.Error;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one direct write: whether the write may be repeated, and what the failures say about its fate.
 * Confined to the event loop.
 */
final class WriteAttempts {
    private static final Metadata.Key<String> KEY =
            Metadata.Key.of("idempotency-key", Metadata.ASCII_STRING_MARSHALLER);

    private final @Nullable AutomaticKey key;
    private final boolean repeatable;

    /** Describes the first failed attempt that may have been executed; null if the outcome is certain. */
    private @Nullable String doubt;

    private WriteAttempts(@Nullable AutomaticKey key, boolean repeatable) {
        this.key = key;
        this.repeatable = repeatable;
    }

    /** For a write that the registry executes at most once. */
    static WriteAttempts keyed(AutomaticKey key) {
        return new WriteAttempts(key, true);
    }

    /** For a write whose second execution changes nothing. */
    static WriteAttempts idempotent() {
        return new WriteAttempts(null, true);
    }

    /** For a write that must not arrive twice. */
    static WriteAttempts single() {
        return new WriteAttempts(null, false);
    }

    /** Whether another attempt may follow one that may have been executed. */
    boolean isRepeatable() {
        return repeatable;
    }

    boolean hasKey() {
        return key != null;
    }

    /** Returns a channel that adds the idempotency key, if there is one, to the headers of each call. */
    Channel withKey(Channel channel) {
        if (key == null) {
            return channel;
        }
        Metadata headers = new Metadata();
        headers.put(KEY, key.text());
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /**
     * Returns the timeout of the next attempt. A write with an idempotency key gives up on a silent node after {@code share}, a fraction
     * of the request timeout. Retries after an unknown outcome get twice that, because the cluster may only be slow. A write without a
     * key gets all the remaining time.
     */
    Duration timeLimit(Duration share, Duration remaining) {
        Duration limit = doubt == null ? share : share.multipliedBy(2);
        return hasKey() ? RoutingTimeouts.shorter(limit, remaining) : remaining;
    }

    /** Records the failure of an attempt that may have been sent. */
    void failed(String address, CallFailure failure) {
        if (hasKey() && isStored(failure.error())) {
            doubt = null;
        } else if (repeatable && doubt == null && failure.writeFate() == Fate.UNKNOWN) {
            doubt = failure.describe(address);
        }
    }

    /**
     * Whether this rejection can only come from applying the replicated log. The registry stores such a rejection with the idempotency
     * key, so it is the result of all attempts with that key.
     */
    private static boolean isStored(Error error) {
        return switch (error.getReason()) {
            case REASON_NOT_FOUND,
                    REASON_FENCED,
                    REASON_CONFLICT,
                    REASON_LEASE_UNKNOWN,
                    REASON_EXHAUSTED,
                    REASON_CLOSED -> true;
            default -> !error.getQuota().isEmpty();
        };
    }

    /**
     * Returns the failure to report for the write. If an earlier attempt may have been executed, a refusal of the last one becomes
     * {@code UNKNOWN_OUTCOME}.
     */
    Throwable outcome(Throwable last) {
        if (doubt != null && last instanceof MusterException refusal && refusal.fate() == Fate.NOT_APPLIED) {
            return new MusterException(
                    MusterException.Reason.UNKNOWN_OUTCOME,
                    Fate.UNKNOWN,
                    doubt + "; retries could not learn the outcome (the last one: " + refusal.getMessage() + ")",
                    0,
                    refusal);
        }
        return last;
    }
}
