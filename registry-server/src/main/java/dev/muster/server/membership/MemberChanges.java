// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.membership;

import dev.muster.config.node.SettingParsers;
import dev.muster.core.Rejection;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.NodeReport;
import dev.muster.server.leadership.StepDownReason;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Adds, replaces and removes members of the cluster. Only the leader can do this. A new node requests admission itself.
 * The leader accepts it if its name is that of a member whose disk was replaced, or if an operator has admitted it. A
 * new node catches up before it votes.
 *
 * <p>Only the list of members is stored, so every call can be repeated, also at the next leader. Thread-safe; no method
 * blocks.
 */
public final class MemberChanges {
    static final int MAX_MEMBERS = 9;

    private final Replica replica;
    private final Admissions admissions;
    private final Map<String, CompletableFuture<Void>> joining = new ConcurrentHashMap<>();

    /** The progress of a new node. */
    public enum Step {
        /** The node has not requested admission yet. */
        AWAITED,
        /** The node receives the state and the log of the cluster. */
        CATCHING_UP,
        /** The node is a member and votes. */
        MEMBER
    }

    /** Changes the members through this replica; {@code nanos} is a monotonic clock. */
    public MemberChanges(Replica replica, LongSupplier nanos) {
        this.replica = replica;
        this.admissions = new Admissions(nanos);
    }

    /**
     * Admits a new node and returns its progress. The caller repeats the call until the node is a member, because an
     * admission expires.
     *
     * @param replaced the member that the node replaces; empty for none
     */
    public CompletableFuture<Step> add(String node, String replaced) {
        checkName(node);
        List<Peer> members = replica.members();
        Optional<Peer> old = find(members, replaced);
        if (find(members, node).isPresent()) {
            return old.isEmpty()
                    ? confirm(members).handle((committed, failure) -> failure == null ? Step.MEMBER : Step.CATCHING_UP)
                    : refuse(node + " is a member already and cannot replace " + replaced + "; to remove " + replaced
                            + ", use 'muster members remove'");
        }
        if (!replaced.isEmpty() && old.isEmpty()) {
            return refuse("there is no member " + replaced + " to replace (expected: one of "
                    + QuorumRule.names(members) + ")");
        }
        if (old.isPresent() && members.size() < 3) {
            return refuse("a member can be replaced in one step only if there are three or more members; add " + node
                    + ", then remove " + replaced);
        }
        if (old.isEmpty() && members.size() >= MAX_MEMBERS) {
            return refuse("there are " + members.size() + " members (expected: up to " + MAX_MEMBERS
                    + ", because each one makes every write slower); remove or replace one");
        }
        Peer newcomer = new Peer(node, "", "", "");
        return checkQuorum(newcomer, old, members).thenApply(checked -> {
            admissions.admit(node, replaced);
            return joining.containsKey(node) ? Step.CATCHING_UP : Step.AWAITED;
        });
    }

    /**
     * Handles the request of a node for admission. Completes when the node is a member; fails if it is not admitted.
     */
    public CompletableFuture<Void> join(Peer newcomer) {
        List<Peer> members = replica.members();
        if (members.stream().anyMatch(member -> member.storageId().equals(newcomer.storageId()))) {
            return CompletableFuture.completedFuture(null);
        }
        Optional<Peer> sameName = find(members, newcomer.node());
        Optional<String> replaced = admissions.replacedBy(newcomer.node());
        if (sameName.isEmpty() && replaced.isEmpty()) {
            return CompletableFuture.failedFuture(ReplicaException.of(
                    Reason.REASON_CONFLICT,
                    newcomer.node() + " is not a member of this cluster (" + QuorumRule.names(members)
                            + "); to add it, run 'muster members add " + newcomer.node()
                            + "'; if it is one of them, correct `node`"));
        }
        Optional<Peer> leaving = sameName.or(() -> find(members, replaced.orElse("")));
        CompletableFuture<Void> joined = new CompletableFuture<>();
        CompletableFuture<Void> running = joining.putIfAbsent(newcomer.node(), joined);
        if (running != null) {
            return running.copy();
        }
        var _ = checkQuorum(newcomer, leaving, members)
                .thenCompose(answering -> {
                    refuseSecondProcess(sameName, answering);
                    return replica.changeMembers(members, membersAfter(members, leaving, newcomer));
                })
                .whenComplete((done, failure) -> {
                    joining.remove(newcomer.node());
                    if (failure == null) {
                        report(newcomer.node() + " joined"
                                + leaving.map(peer -> " in place of " + describe(peer, newcomer))
                                        .orElse(""));
                        joined.complete(null);
                    } else {
                        joined.completeExceptionally(failure);
                    }
                });
        return joined.copy();
    }

    /** Removes a member. Completes when the change is committed. Does nothing if there is no member with this name. */
    public CompletableFuture<Void> remove(String node) {
        checkName(node);
        List<Peer> members = replica.members();
        Optional<Peer> leaving = find(members, node);
        if (leaving.isEmpty()) {
            return confirm(members);
        }
        if (members.size() == 1) {
            return refuse(node + " is the only member");
        }
        List<Peer> target =
                members.stream().filter(peer -> !peer.equals(leaving.get())).toList();
        return replica.answeringMembers().thenCompose(answering -> {
            QuorumRule.check("remove " + node, target, answering);
            return node.equals(replica.node())
                    // The next leader removes this node. If a leader removed itself, writes would wait for an election.
                    ? replica.transferLeadership("", StepDownReason.REMOVAL)
                            .thenCompose(done -> CompletableFuture.failedFuture(ReplicaException.notLeader(
                                    node, replica.leadership().leaderAddress())))
                    : replica.changeMembers(members, target).thenRun(() -> report(node + " was removed"));
        });
    }

    /**
     * Fails unless this member list is committed. A node also lists the members of an uncommitted change, which a new leader can still
     * undo.
     */
    private CompletableFuture<Void> confirm(List<Peer> members) {
        return replica.changeMembers(members, members);
    }

    /** The members that answer now; fails if these and the new node would not be a majority of the new members. */
    private CompletableFuture<List<Peer>> checkQuorum(Peer newcomer, Optional<Peer> leaving, List<Peer> members) {
        return replica.answeringMembers().thenApply(answering -> {
            QuorumRule.check(
                    leaving.map(peer -> "replace " + peer.node() + " by " + newcomer.node())
                            .orElse("add " + newcomer.node()),
                    membersAfter(members, leaving, newcomer),
                    Stream.concat(answering.stream(), Stream.of(newcomer)).toList());
            return answering;
        });
    }

    /**
     * Rejects a new node if the member with the same name is still running. A node with a replaced disk has no other
     * running process; a configuration that was copied to a second host has one.
     */
    private static void refuseSecondProcess(Optional<Peer> sameName, List<Peer> answering) {
        sameName.filter(answering::contains).ifPresent(running -> {
            throw ReplicaException.of(
                    Reason.REASON_CONFLICT,
                    running.node() + " is already running at " + running.clientAddress()
                            + "; end that process, or give this node another name");
        });
    }

    private static List<Peer> membersAfter(List<Peer> members, Optional<Peer> leaving, Peer newcomer) {
        List<Peer> target = new ArrayList<>(members);
        leaving.ifPresent(target::remove);
        target.add(newcomer);
        return target;
    }

    private static String describe(Peer leaving, Peer newcomer) {
        return leaving.node().equals(newcomer.node()) ? "its previous disk " + leaving.storageId() : leaving.node();
    }

    /** Writes the change to the event log. A failure has no effect: the change is already committed. */
    private void report(String change) {
        var _ = replica.submit(Command.newBuilder()
                .setNodeReport(NodeReport.newBuilder()
                        .setNode(replica.node())
                        .setText("MEMBERS: " + change + "; the members are " + QuorumRule.names(replica.members())))
                .build());
    }

    private static Optional<Peer> find(List<Peer> members, String node) {
        return members.stream().filter(peer -> peer.node().equals(node)).findFirst();
    }

    private static void checkName(String node) {
        try {
            SettingParsers.name(node);
        } catch (IllegalArgumentException expected) {
            throw Rejection.invalid("node", node, String.valueOf(expected.getMessage()));
        }
    }

    private static <T> CompletableFuture<T> refuse(String reason) {
        return CompletableFuture.failedFuture(
                ReplicaException.of(Reason.REASON_CONFLICT, reason + "; nothing was changed"));
    }
}
