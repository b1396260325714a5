// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import dev.muster.client.MusterException;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.RetryRule;
import dev.muster.client.internal.routing.ProbeResult;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.Error;
import dev.muster.v1.MembersResponse;
import dev.muster.v1.Reason;
import dev.muster.v1.StatusResponse;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;

/**
 * Initializes the classes that handle failures, before a failure happens. Otherwise they might first be used when the heap is full, and a
 * class whose initialization fails stays unusable. Stateless.
 */
final class FailureClassPreloader {
    /** The delay before the classes are initialized. A short-lived program does not need them, and should not spend time on them. */
    static final Duration DELAY = Duration.ofSeconds(2);

    private FailureClassPreloader() {}

    static void initialize() {
        Error error = ErrorMapper.error(Reason.REASON_UNAVAILABLE, "");
        var unused = List.of(
                ErrorMapper.callFailure(ErrorStatus.of(error)).exception(""),
                ErrorMapper.callFailure(Status.UNAVAILABLE.asRuntimeException()),
                RetryRule.READ.isRetryable(error.getReason()),
                RetryRule.HEDGED_CALL.isRetryable(MusterException.Reason.UNAVAILABLE),
                ProbeResult.State.UNREACHABLE,
                StatusResponse.getDefaultInstance(),
                MembersResponse.getDefaultInstance());
    }
}
