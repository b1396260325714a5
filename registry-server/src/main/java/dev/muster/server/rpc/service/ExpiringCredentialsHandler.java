// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.access.AccessControl;
import dev.muster.server.credential.ExpiryReports;
import dev.muster.server.credential.ExpiryWatch;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.Statuses;
import dev.muster.server.rpc.access.Caller;
import dev.muster.v1.ListExpiringRequest;
import dev.muster.v1.ListExpiringResponse;
import dev.muster.v1.Permission;
import dev.muster.v1.UnansweredNode;
import io.grpc.Metadata;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Lists the client credentials that expire soon, collected from all nodes. Each node decides by itself whether the
 * caller may see the names in the list. The nodes do not exchange the names through the internal gRPC service for
 * peers, because anybody may call that service unless TLS is required. Thread-safe.
 */
public final class ExpiringCredentialsHandler {
    private final Replica replica;
    private final ExpiryWatch watch;
    private final BiFunction<String, Metadata, CompletableFuture<ListExpiringResponse>> peers;

    /**
     * {@code peers} asks the node at an address for the expiring credentials of that node's clients, and sends the
     * given headers with the request.
     */
    public ExpiringCredentialsHandler(
            Replica replica,
            ExpiryWatch watch,
            BiFunction<String, Metadata, CompletableFuture<ListExpiringResponse>> peers) {
        this.replica = replica;
        this.watch = watch;
        this.peers = peers;
    }

    CompletableFuture<ListExpiringResponse> list(ListExpiringRequest request, Caller caller) {
        AccessControl access = replica.state().access();
        // Without this check, a node that has not received the access rules yet would treat the cluster as open.
        boolean knowsRules = !replica.state().clusterId().isEmpty();
        // 'muster doctor' runs with the certificate of the node on its host.
        boolean maySee =
                caller.isNode() || (knowsRules && access.allowsAny(caller.identity(), Permission.PERMISSION_OPERATE));
        List<CompletableFuture<ListExpiringResponse>> answers = new ArrayList<>();
        answers.add(CompletableFuture.completedFuture(ExpiryReports.of(watch.list(access))));
        for (Peer member : request.getLocal() ? List.<Peer>of() : replica.members()) {
            if (!member.node().equals(replica.node())) {
                answers.add(ask(member, caller));
            }
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(all -> ExpiryReports.merge(
                        answers.stream().map(CompletableFuture::join).toList()))
                .thenApply(merged -> maySee ? merged : ExpiryReports.hidden(merged));
    }

    /**
     * Asks another member on behalf of the caller. If the caller is a node, this node asks with its own certificate.
     */
    private CompletableFuture<ListExpiringResponse> ask(Peer member, Caller caller) {
        Metadata headers = caller.isNode() ? new Metadata() : caller.forwardedBy(replica.node());
        return peers.apply(member.clientAddress(), headers)
                .exceptionally(failure -> ListExpiringResponse.newBuilder()
                        .addUnanswered(UnansweredNode.newBuilder()
                                .setNode(member.node())
                                .setProblem(Statuses.error(failure).getMessage()))
                        .build());
    }
}
