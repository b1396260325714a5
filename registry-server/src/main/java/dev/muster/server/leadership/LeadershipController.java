// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.leadership;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.muster.reserved.StepDownReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The only way in which a leader gives up its leadership: it carries out the decisions of the {@link LeadershipPolicy}, and reports their
 * reasons. Detectors repeat their evidence while a fault lasts, and each repetition asks the policy again. Thread-safe; no method blocks.
 */
public final class LeadershipController {
    /**
     * For how many election timeouts a leader does not stand for election after it has stepped down. It has the longest log, and
     * would otherwise win again.
     */
    static final int OWN_ABSTENTION = 3;

    /** For how many configured election timeouts a follower does not stand for election after the leader has asked it to abstain. */
    static final int REQUESTED_ABSTENTION = 2;

    /** The Raft operations that the controller needs. No method blocks. */
    public interface Raft {
        /** The term that this node has won; empty on a follower. */
        OptionalLong leadingTerm();

        List<Member> others();

        /** The longest election timeout at present. */
        Duration electionTimeout();

        /** Tries the members in order. Completes when this node knows the new leader. */
        CompletableFuture<Void> transferTo(List<String> successors);

        /** Gives up the leadership without a successor, and asks these members to abstain. */
        void stepDown(List<String> abstainers);
    }

    private final Raft raft;
    private final Duration configuredTimeout;
    private final LongSupplier nanos;
    private final Consumer<String> reports;

    @GuardedBy("this")
    private final LeadershipPolicy policy;

    @GuardedBy("this")
    private int runningTransfers;

    @GuardedBy("this")
    private long reportedTerm = -1;

    @GuardedBy("this")
    private long abstainsUntil;

    private volatile Set<String> unreachable = Set.of();

    /**
     * Creates the controller of a node that is fit.
     *
     * @param configuredTimeout the longest election timeout of the configuration
     * @param reports writes a text to the log of this node and to the event log of the cluster
     */
    public LeadershipController(
            String self, Raft raft, Duration configuredTimeout, LongSupplier nanos, Consumer<String> reports) {
        this.policy = new LeadershipPolicy(self);
        this.raft = raft;
        this.configuredTimeout = configuredTimeout;
        this.nanos = nanos;
        this.reports = reports;
        this.abstainsUntil = nanos.getAsLong();
    }

    /** Records the latest result of a detector, which is empty if this node does not have the fault. A leader then acts on it. */
    public void observe(StepDownReason fault, Optional<Evidence> evidence) {
        synchronized (this) {
            if (evidence.isEmpty()) {
                policy.onOver(fault);
                return;
            }
            policy.onEvidence(fault, evidence.get(), nanos.getAsLong());
        }
        raft.leadingTerm().ifPresent(term -> decide(term, others()).ifPresent(decision -> act(term, decision)));
    }

    /**
     * Sets the members whose client port this node cannot reach. This only breaks ties between equally fit successors, because
     * the fault may be on the side of this node.
     */
    public void observeUnreachable(Set<String> members) {
        unreachable = Set.copyOf(members);
    }

    private List<Member> others() {
        return raft.others().stream()
                .map(member -> unreachable.contains(member.node())
                        ? member.suspectedOf(StepDownReason.UNREACHABLE_PORT)
                        : member)
                .toList();
    }

    private synchronized Optional<Decision> decide(long term, List<Member> others) {
        // A transfer that never ends must not prevent the election that stalled commits need.
        boolean awaitsTransfer = runningTransfers > 0 && !policy.has(StepDownReason.STALLED_COMMITS);
        return awaitsTransfer || others.isEmpty() ? Optional.empty() : policy.decide(term, others, nanos.getAsLong());
    }

    private void act(long term, Decision decision) {
        if (decision instanceof Decision.Transfer transfer) {
            var _ = transfer(term, transfer).exceptionally(failure -> {
                if (leads(term)) {
                    reportStay(transfer.description(), "the transfer has failed: " + rootMessage(failure));
                }
                return null;
            });
        } else if (decision instanceof Decision.Election election) {
            elect(term, election);
        } else if (decision instanceof Decision.Stay stay) {
            reportStay(stay.description(), stay.because());
        }
    }

    /**
     * Transfers the leadership to the fittest of the allowed members, even if that one is unfit. Does nothing if none is allowed. Fails
     * like {@link Raft#transferTo}, also on a follower.
     */
    public CompletableFuture<Void> handOver(StepDownReason reason, String description, Predicate<String> isAllowed) {
        OptionalLong term = raft.leadingTerm();
        List<Member> others = others();
        List<String> successors;
        synchronized (this) {
            policy.onForced(reason, nanos.getAsLong());
            successors = policy.successors(others).stream().filter(isAllowed).toList();
        }
        if (successors.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return term.isPresent()
                ? transfer(term.getAsLong(), new Decision.Transfer(reason, description, successors))
                : raft.transferTo(successors);
    }

    /** Steps down without a successor, because a transfer is impossible. The caller may repeat that until it has taken effect. */
    public void stepDown(StepDownReason reason, String description) {
        OptionalLong term = raft.leadingTerm();
        if (term.isEmpty()) {
            return;
        }
        List<Member> others = others();
        List<String> abstainers;
        synchronized (this) {
            policy.onForced(reason, nanos.getAsLong());
            abstainers = reason == StepDownReason.LOST_QUORUM ? List.of() : policy.abstainers(others);
        }
        elect(term.getAsLong(), new Decision.Election(reason, description, abstainers));
    }

    private CompletableFuture<Void> transfer(long term, Decision.Transfer transfer) {
        countTransfers(1);
        return raft.transferTo(transfer.successors()).whenComplete((done, failure) -> {
            countTransfers(-1);
            // Check the term and not the result: a successor can win after the transfer has timed out.
            if (!leads(term)) {
                reportStepDown(term, transfer.reason(), transfer.description());
            }
        });
    }

    private synchronized void countTransfers(int change) {
        runningTransfers += change;
    }

    private void elect(long term, Decision.Election election) {
        // Do not stand in the next election, except after a lost quorum: that shows no fault of this node, and its log
        // may be the only one that can win.
        if (election.reason() != StepDownReason.LOST_QUORUM) {
            abstain(raft.electionTimeout().multipliedBy(OWN_ABSTENTION));
        }
        reportStepDown(term, election.reason(), election.description());
        raft.stepDown(election.abstainers());
    }

    /** Abstains from the next election at the request of the leader, which is about to step down and knows a fitter successor. */
    public void onAskedToAbstain() {
        abstain(configuredTimeout.multipliedBy(REQUESTED_ABSTENTION));
    }

    private synchronized void abstain(Duration time) {
        long until = nanos.getAsLong() + time.toNanos();
        if (until - abstainsUntil > 0) {
            abstainsUntil = until;
        }
    }

    /** Whether this node leaves the next election to the others. It still votes. */
    public synchronized boolean abstains() {
        return nanos.getAsLong() - abstainsUntil < 0;
    }

    /** The fitness that this node reports to the other members. */
    public synchronized Fitness fitness() {
        return policy.fitness(nanos.getAsLong());
    }

    private boolean leads(long term) {
        return raft.leadingTerm().equals(OptionalLong.of(term));
    }

    private void reportStepDown(long term, StepDownReason reason, String description) {
        synchronized (this) {
            if (term <= reportedTerm) {
                return;
            }
            reportedTerm = term;
        }
        reports.accept(new StepDownReport(term, reason.label(), description).text());
    }

    private void reportStay(String description, String because) {
        reports.accept("LEADER_STALLED: " + description + "; the leader stays for now, because " + because);
    }

    private static String rootMessage(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null ? String.valueOf(failure.getMessage()) : rootMessage(cause);
    }
}
