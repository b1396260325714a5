// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import dev.muster.internal.v1.FetchDigestsResponse;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.StateHashAt;
import dev.muster.server.storage.Identity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares the state hashes of this node with those of the other members. All nodes apply the same log, so the states
 * after the same log entry are equal. A difference means that a memory error, a disk error or a defect has changed one
 * of them. If a majority of all members agrees on another state than this node has, this node is wrong and leaves the
 * cluster. Without such a majority the wrong node is unknown; this node then only reports the difference, once for each
 * other member.
 *
 * <p>Confined to the thread of the executor. Does not block it.
 */
final class StateComparison {
    /** The operations of the node that this comparison needs. */
    interface Node {
        /** The members of the cluster that this node knows. */
        List<Peer> members();

        /** The state hashes of this node, by ascending log index. */
        List<StateHashAt> stateHashes();

        /** Requests the state hashes of another member. Fails within a few seconds if that member does not answer. */
        CompletableFuture<FetchDigestsResponse> fetchStateHashes(Peer member);

        /** Called after each comparison with the number of other members whose state differs from that of this node. */
        void compared(int differing);

        /** Writes the text to the log of this node and to the event log of the cluster. */
        void report(String text);

        /** Marks the data folder as unusable and ends the process. */
        void leave(String reason);
    }

    /** The state hashes of another member by log index; empty if the member did not answer. */
    private record MemberHashes(Peer member, Map<Long, Long> hashes) {
        long at(long index) {
            return hashes.getOrDefault(index, 0L);
        }
    }

    private final Identity self;
    private final Node node;
    private final Executor executor;
    private final Set<Peer> reported = new HashSet<>();
    private boolean running;
    private boolean left;

    /** {@code self} has to be a member of a cluster. {@code executor} has to run its tasks on one thread. */
    StateComparison(Identity self, Node node, Executor executor) {
        this.self = self;
        this.node = node;
        this.executor = executor;
    }

    /**
     * Starts one comparison: requests the hashes of all other members and compares them when all requests have ended.
     * Does nothing while the last comparison is still running.
     */
    void start() {
        List<Peer> members = node.members();
        if (running || left || members.stream().noneMatch(this::isSelf)) {
            return;
        }
        List<CompletableFuture<MemberHashes>> requests = members.stream()
                .filter(member -> !isSelf(member))
                .map(member -> node.fetchStateHashes(member).handle((answer, failure) -> memberHashes(member, answer)))
                .toList();
        running = true;
        var _ = CompletableFuture.allOf(requests.toArray(CompletableFuture[]::new))
                .thenRunAsync(
                        () -> {
                            running = false;
                            compare(
                                    members.size() / 2 + 1,
                                    requests.stream()
                                            .map(CompletableFuture::join)
                                            .toList());
                        },
                        executor);
    }

    private boolean isSelf(Peer member) {
        return member.node().equals(self.node()) && member.storageId().equals(self.storageId());
    }

    /** Ignores an answer from another storage id or another cluster at the address of the member. */
    private MemberHashes memberHashes(Peer member, @Nullable FetchDigestsResponse answer) {
        Map<Long, Long> hashes = new HashMap<>();
        if (answer != null
                && answer.getClusterId().equals(self.clusterId())
                && answer.getNode().equals(member.node())
                && answer.getStorageId().equals(member.storageId())) {
            answer.getDigestsList().forEach(digest -> hashes.put(digest.getIndex(), digest.getHash()));
        }
        return new MemberHashes(member, hashes);
    }

    /**
     * Compares the hashes, and leaves the cluster if this node is outvoted. The newest log index at which a majority agrees is
     * decisive, whether this node is part of the majority or not.
     */
    private void compare(int majority, List<MemberHashes> others) {
        List<StateHashAt> newestFirst = new ArrayList<>(node.stateHashes());
        Collections.reverse(newestFirst);
        for (StateHashAt own : newestFirst) {
            Map<Long, List<MemberHashes>> membersByHash = others.stream()
                    .filter(other -> other.hashes().containsKey(own.index()))
                    .collect(Collectors.groupingBy(other -> other.at(own.index())));
            if (membersByHash.getOrDefault(own.hash(), List.of()).size() + 1 >= majority) {
                break;
            }
            for (Map.Entry<Long, List<MemberHashes>> group : membersByHash.entrySet()) {
                if (group.getValue().size() >= majority) {
                    leave(own, group.getKey(), group.getValue());
                    return;
                }
            }
        }
        List<MemberHashes> differing =
                others.stream().filter(other -> differs(newestFirst, other)).toList();
        node.compared(differing.size());
    }

    private void leave(StateHashAt own, long majorityHash, List<MemberHashes> majority) {
        left = true;
        node.leave(
                "state differs: at index %d of the log it is %016x on %s and %016x on the majority, %s; the node stops"
                                .formatted(
                                        own.index(),
                                        own.hash(),
                                        self.node(),
                                        majorityHash,
                                        majority.stream()
                                                .map(other -> other.member().node())
                                                .collect(Collectors.joining(", ")))
                        + ", and after a restart it joins with an empty data folder");
    }

    /** Compares the hashes at the newest log index for which both nodes have one. Reports the first difference. */
    private boolean differs(List<StateHashAt> newestFirst, MemberHashes other) {
        Optional<StateHashAt> different = newestFirst.stream()
                .filter(own -> other.hashes().containsKey(own.index()))
                .findFirst()
                .filter(own -> other.at(own.index()) != own.hash());
        if (different.isPresent() && reported.add(other.member())) {
            node.report("state of " + other.member().node() + " differs from " + self.node() + "'s at index "
                    + different.get().index());
        }
        return different.isPresent();
    }
}
