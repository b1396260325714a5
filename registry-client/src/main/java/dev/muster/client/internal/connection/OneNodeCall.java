// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import java.time.Duration;
import java.util.Optional;

/** A call with one attempt at a node that the caller has named. The node may belong to any cluster. */
record OneNodeCall(String address, boolean isWrite) implements CallPolicy {
    @Override
    public boolean selectsNode() {
        return false;
    }

    @Override
    public Optional<Duration> retryAfter(String address, CallFailure failure, Duration backoff) {
        return Optional.empty();
    }
}
