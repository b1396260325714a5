// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.MusterException;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Detects that the client's TLS settings do not match the cluster, so that calls fail at once and not at their timeout. There is a
 * mismatch if no node has ever answered, connecting to each endpoint has failed, and several of the failures were TLS errors. After
 * the first answer, such failures may be temporary, for example while nodes get new certificates. Confined to the event loop.
 */
final class TlsMismatchDetector {
    /**
     * The number of TLS failures that indicate a mismatch. One is not enough: an endpoint may be a load balancer, behind which only
     * one node has a wrong certificate.
     */
    private static final int MIN_TLS_FAILURES = 4;

    private final List<String> endpoints;
    private final Map<String, CallFailure> unconnected = new HashMap<>();
    private boolean hasAnswer;
    private int tlsFailures;

    TlsMismatchDetector(List<String> endpoints) {
        this.endpoints = endpoints;
    }

    void answered() {
        hasAnswer = true;
        unconnected.clear();
    }

    void connectionFailed(String address, CallFailure failure) {
        if (failure.delivered()) {
            unconnected.remove(address);
        } else if (!hasAnswer && endpoints.contains(address)) {
            unconnected.put(address, failure);
            tlsFailures = Math.min(MIN_TLS_FAILURES, tlsFailures + (failure.cause() == null ? 0 : 1));
        }
    }

    /** Returns the error for a call that was not sent; empty unless there is a mismatch. */
    Optional<MusterException> failure() {
        if (unconnected.size() < endpoints.size() || tlsFailures < MIN_TLS_FAILURES) {
            return Optional.empty();
        }
        return unconnected.entrySet().stream()
                .filter(node -> node.getValue().cause() != null)
                .min(Map.Entry.comparingByKey())
                .map(node -> node.getValue().exception(node.getKey()));
    }
}
