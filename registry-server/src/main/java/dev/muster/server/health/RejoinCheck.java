// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import dev.muster.server.replica.Peer;
import dev.muster.server.storage.Identity;
import dev.muster.v1.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Checks whether the other members serve the cluster without this node. If they do, the data on the disk of this node
 * is not needed: a majority of the members has a leader, and by Raft's leader completeness property (Ongaro and
 * Ousterhout, 2014, section 5.4) this leader has every committed entry. Blocks the calling thread, which is the
 * starting thread of the node.
 *
 * <p>The check is used when a full disk has left the Raft vote file of this node empty. If the others serve, the node may discard
 * its data and rejoin. If they do not, it keeps its data, which may be the last copy. The node cannot rebuild the vote file from
 * the newest term in its log, because it may have voted in a later term. Other kinds of damage are left to the operator, because
 * a fault such as a flipped bit is likely to recur.
 */
public final class RejoinCheck {
    private static final int ATTEMPTS = 10;
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final Identity self;
    private final List<Peer> members;
    private final Function<String, CompletableFuture<StatusResponse>> status;

    /**
     * Creates a check for this node.
     *
     * @param members all members of the cluster, this node included
     * @param status requests the status of the node at host:port
     */
    public RejoinCheck(Identity self, List<Peer> members, Function<String, CompletableFuture<StatusResponse>> status) {
        this.self = self;
        this.members = members;
        this.status = status;
    }

    /**
     * Whether a majority without this node serves the cluster. Retries for about ten seconds before the answer is no.
     */
    public boolean othersServe() throws InterruptedException {
        for (int attempt = 1; !othersServeNow(); attempt++) {
            if (attempt == ATTEMPTS) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_INTERVAL.toMillis());
        }
        return true;
    }

    private boolean othersServeNow() {
        List<CompletableFuture<Boolean>> others = members.stream()
                .filter(member -> !member.node().equals(self.node()))
                .map(member -> status.apply(member.clientAddress())
                        .handle((answer, failure) -> failure == null && serves(member, answer)))
                .toList();
        return others.stream().filter(CompletableFuture::join).count() >= members.size() / 2 + 1;
    }

    private boolean serves(Peer member, StatusResponse answer) {
        return answer.getReady()
                && answer.getClusterId().equals(self.clusterId())
                && answer.getNode().equals(member.node());
    }
}
