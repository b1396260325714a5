// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.log;

import dev.muster.core.Limits;
import dev.muster.core.apply.CommandResult;
import dev.muster.core.apply.EntryOutcome;
import dev.muster.core.log.EntryCodec;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** The commands of a leader until their outcome. As on a real node, those that wait at the same time share an entry. */
final class Proposals {
    private static final int MAX_IN_FLIGHT = 2;

    private record Proposal(Command command, CompletableFuture<CommandResult> outcome) {}

    private record Batch(Entry entry, List<Proposal> proposals) {}

    private final SimulatedLog log;
    private final RaftNode node;
    private final Queue<Proposal> waiting = new ArrayDeque<>();
    private final Queue<Batch> inFlight = new ArrayDeque<>();

    Proposals(SimulatedLog log, RaftNode node) {
        this.log = log;
        this.node = node;
    }

    /** The node has to be the leader. */
    List<CompletableFuture<CommandResult>> submit(List<Command> commands) {
        List<Proposal> proposals = commands.stream()
                .map(command -> new Proposal(command, new CompletableFuture<>()))
                .toList();
        waiting.addAll(proposals);
        appendWaiting();
        return proposals.stream().map(Proposal::outcome).toList();
    }

    /** The node has applied the entry, which may be of another leader. */
    void onApplied(Entry entry, EntryOutcome outcome) {
        if (!inFlight.isEmpty() && inFlight.element().entry().equals(entry)) {
            List<Proposal> proposals = inFlight.remove().proposals();
            for (int i = 0; i < proposals.size(); i++) {
                proposals.get(i).outcome().complete(outcome.result(i));
            }
            appendWaiting();
        }
    }

    /** Fails all commands, because the node does not lead any more. */
    void abandon() {
        while (!inFlight.isEmpty()) {
            Batch batch = inFlight.remove();
            log.committed().follow(batch.entry());
            ReplicaException unknown = ReplicaException.of(
                    Reason.REASON_UNKNOWN_OUTCOME,
                    "the leadership ended before the write was committed: it may have been executed");
            batch.proposals().forEach(proposal -> proposal.outcome().completeExceptionally(unknown));
        }
        appendWaiting();
    }

    private void appendWaiting() {
        while (!waiting.isEmpty() && inFlight.size() < MAX_IN_FLIGHT) {
            LeaderRole role = node.role();
            if (role == null || role.isTransferring()) {
                waiting.remove().outcome().completeExceptionally(ReplicaException.notLeader(node.name(), ""));
            } else {
                append(role);
            }
        }
    }

    private void append(LeaderRole role) {
        List<Proposal> proposals = new ArrayList<>();
        while (!waiting.isEmpty() && proposals.size() < Limits.MAX_ENTRY_COMMANDS) {
            proposals.add(waiting.remove());
        }
        List<Command> commands =
                proposals.stream().map(proposal -> stamp(proposal.command())).toList();
        inFlight.add(
                new Batch(role.append(EntryCodec.encode(log.clusterId(), RaftGroupConfig.GROUP, commands)), proposals));
    }

    private Command stamp(Command command) {
        Stamp.Builder stamp =
                command.getStamp().toBuilder().setTimeMillis(node.host().epochMillis());
        if (stamp.getTerm() == 0) {
            stamp.setTerm(node.term());
        }
        return command.toBuilder().setStamp(stamp).build();
    }
}
