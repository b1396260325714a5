// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.internal.v1.FetchDigestsResponse;
import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.internal.v1.IdentifyResponse;
import dev.muster.internal.v1.ReportRequest;
import java.util.concurrent.CompletableFuture;

/** Answers requests of other nodes, also before this node is a member. Thread-safe; no method blocks. */
public interface PeerDirectory {
    /** Returns the identity of this node and of its data folder. */
    IdentifyResponse identify(IdentifyRequest request);

    /** Appends the report to the event log. Only the leader can do this. Fails with a ReplicaException or a Rejection. */
    CompletableFuture<Void> report(ReportRequest request);

    /** Returns the newest state hashes of this node; none if it has no replica yet. */
    FetchDigestsResponse digests();
}
