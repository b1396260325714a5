// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.leadership;

import dev.muster.server.leadership.Member.Contact;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides whether a leader steps down, to whom, and how often. Pure: its answers depend only on the calls that it has received. All times
 * are monotonic nanoseconds. Not thread-safe.
 *
 * <p>Two rules keep the leadership from circling. A successor has to be fitter: its worst fault does less {@link Harm} than the fault of
 * the leader. And each step-down begins a backoff, see {@link FaultBackoff}.
 */
final class LeadershipPolicy {
    /**
     * How long a fault has to last before the leader reports that it remains the leader despite the fault. A suitable successor
     * usually appears within this time.
     */
    static final Duration REPORT_AFTER = Duration.ofSeconds(3);

    /**
     * After an outage of this length, a transfer also tries members that answer Raft heartbeats but have not reported that they
     * are ready. The pings that carry such a report may be the very thing that fails.
     */
    static final Duration READY_WAIT = Duration.ofSeconds(5);

    /** How long a fault that was already present when this leader was elected has to last before the leader steps down for it. */
    static final Duration INHERITED = Duration.ofMinutes(1);

    private static final Comparator<Member> FITTEST_FIRST =
            Comparator.comparing(Member::fitness, Fitness.FITTEST_FIRST);

    /**
     * Orders successors by how well the leader reaches them, with ready members first, and then by fitness. Readiness comes first
     * because a member that is still catching up delays a transfer, and the fitness of a member that has not reported it is a
     * guess.
     */
    private static final Comparator<Member> READY_FIRST =
            Comparator.comparing(Member::contact).thenComparing(FITTEST_FIRST);

    /**
     * Orders the successors of a forced transfer. Unlike {@link #READY_FIRST}, it prefers a member that only answers to one that would
     * reject writes: a leader that was elected a moment ago may not have heard yet that the former is ready.
     */
    private static final Comparator<Member> USABLE_FIRST = Comparator.comparing(
                    (Member member) -> member.contact() == Contact.SILENT)
            .thenComparing(member -> member.fitness().harm().compareTo(Harm.STOPS_WRITES) >= 0)
            .thenComparing(READY_FIRST);

    private final String self;
    private final Map<StepDownReason, Evidence> present = new EnumMap<>(StepDownReason.class);
    private final Map<StepDownReason, FaultBackoff> memories = new EnumMap<>(StepDownReason.class);

    LeadershipPolicy(String self) {
        this.self = self;
    }

    void onEvidence(StepDownReason fault, Evidence evidence, long now) {
        memory(fault, now).onSeen(now);
        present.put(fault, evidence);
    }

    void onOver(StepDownReason fault) {
        present.remove(fault);
    }

    boolean has(StepDownReason fault) {
        return present.containsKey(fault);
    }

    /**
     * Records a forced step-down. If its reason is a fault, this node reports it as a recent fault for some time, so that later
     * leaders prefer other successors.
     */
    void onForced(StepDownReason reason, long now) {
        if (reason.harm() != Harm.NONE) {
            memory(reason, now).onSeen(now);
        }
    }

    Fitness fitness(long now) {
        Predicate<StepDownReason> counts =
                fault -> present.containsKey(fault) || memory(fault, now).isInBackoff(now);
        forget(now);
        List<StepDownReason> known = List.copyOf(memories.keySet());
        return new Fitness(labels(known, counts), labels(known, counts.negate()));
    }

    /**
     * Decides what the leader of this term does about its faults; empty if there is nothing to do or to report. A transfer or an
     * election begins the backoff of all present faults. It does so even if it fails, because each attempt at a transfer pauses
     * writes.
     */
    Optional<Decision> decide(long term, List<Member> others, long now) {
        Optional<Decision> report = Optional.empty();
        for (Map.Entry<StepDownReason, Evidence> entry : present.entrySet()) {
            FaultBackoff memory = memory(entry.getKey(), now);
            Duration lasted = memory.episode(term, now);
            Decision decision = weigh(entry.getKey(), entry.getValue(), lasted, others, term, now);
            if (!(decision instanceof Decision.Stay)) {
                present.keySet().forEach(fault -> memory(fault, now).onStepDown(term, now));
                return Optional.of(decision);
            }
            if (report.isEmpty() && lasted.compareTo(REPORT_AFTER) >= 0 && memory.takeReport()) {
                report = Optional.of(decision);
            }
            if (entry.getKey() == StepDownReason.STALLED_COMMITS) {
                // Skip the other faults: they would need a transfer, which needs commits.
                break;
            }
        }
        return report;
    }

    private Decision weigh(
            StepDownReason fault, Evidence evidence, Duration lasted, List<Member> others, long term, long now) {
        String description = evidence.description();
        List<Member> candidates =
                evidence.successors().map(names -> named(names, others)).orElseGet(() -> afterSelf(others));
        List<Member> fitter = candidates.stream()
                .filter(member -> fault.needsElection() || mayTakeOver(member, fault, lasted))
                .filter(member -> member.fitness().harm().compareTo(fault.harm()) < 0)
                .sorted(fault.needsElection() ? FITTEST_FIRST : READY_FIRST)
                .toList();
        if (evidence.isInherited() && lasted.compareTo(INHERITED) < 0) {
            return new Decision.Stay(description, "an election has not helped");
        }
        if (candidates.isEmpty() && evidence.successors().isPresent()) {
            return new Decision.Stay(description, evidence.objection());
        }
        if (fitter.isEmpty()) {
            return new Decision.Stay(description, "no other member is fitter to lead" + describe(candidates));
        }
        if (memory(fault, now).isInBackoff(now) && !endsAnOutage(fault, fitter.get(0), term, now)) {
            return new Decision.Stay(description, "it has stepped down, or tried to, a short time ago");
        }
        return fault.needsElection()
                ? new Decision.Election(fault, description, abstainers(fitter.get(0), others))
                : new Decision.Transfer(fault, description, names(fitter));
    }

    private static boolean mayTakeOver(Member member, StepDownReason fault, Duration lasted) {
        return switch (member.contact()) {
            case READY -> true;
            case ANSWERS -> fault.harm() != Harm.SLOWS && lasted.compareTo(READY_WAIT) >= 0;
            case SILENT -> false;
        };
    }

    /**
     * Whether to transfer in spite of the backoff, because that ends an outage. An operator or an election can return the leadership to
     * a node in its backoff, and waiting would then prolong the outage. The successor must have reported that it has not even a recent
     * fault, or the leadership could circle.
     */
    private boolean endsAnOutage(StepDownReason fault, Member successor, long term, long now) {
        return fault.harm() != Harm.SLOWS
                && !fault.needsElection()
                && successor.contact() == Contact.READY
                && successor.fitness().equals(Fitness.FIT)
                && !memory(fault, now).hasTriedIn(term);
    }

    /** The successors for a forced transfer, the best first. Even an unfit member is better than none. */
    List<String> successors(List<Member> others) {
        return names(afterSelf(others).stream().sorted(USABLE_FIRST).toList());
    }

    /** The members that should abstain when a damaged log forces an election. */
    List<String> abstainers(List<Member> others) {
        return others.stream()
                .filter(member -> member.contact() != Contact.SILENT)
                .min(FITTEST_FIRST)
                .map(best -> abstainers(best, others))
                .orElse(List.of());
    }

    /**
     * The members that should not stand for election, so that {@code best} wins: those that are less fit, unless their log is
     * longer. A member with a longer log has to remain a candidate, because it would refuse its vote to {@code best}.
     */
    private static List<String> abstainers(Member best, List<Member> others) {
        return names(others.stream()
                .filter(member -> FITTEST_FIRST.compare(member, best) > 0 && member.logIndex() <= best.logIndex())
                .toList());
    }

    /**
     * Returns the members in cyclic order of their names, starting after this node. With this order, repeated transfers among
     * equally fit members reach every one of them.
     */
    private List<Member> afterSelf(List<Member> others) {
        return others.stream()
                .sorted(Comparator.comparing((Member member) -> member.node().compareTo(self) < 0)
                        .thenComparing(Member::node))
                .toList();
    }

    private static List<Member> named(List<String> names, List<Member> others) {
        return names.stream()
                .flatMap(name -> others.stream().filter(member -> member.node().equals(name)))
                .toList();
    }

    private static String describe(List<Member> unfit) {
        List<String> parts = unfit.stream()
                .map(member -> member.node() + ": "
                        + (member.fitness().faults().isEmpty()
                                ? "not ready"
                                : String.join(", ", member.fitness().faults())))
                .toList();
        return " (" + String.join("; ", parts) + ")";
    }

    private FaultBackoff memory(StepDownReason fault, long now) {
        forget(now);
        return memories.computeIfAbsent(fault, added -> new FaultBackoff(added, now));
    }

    private void forget(long now) {
        memories.entrySet()
                .removeIf(entry ->
                        !present.containsKey(entry.getKey()) && entry.getValue().isForgotten(now));
    }

    private static List<String> names(List<Member> members) {
        return members.stream().map(Member::node).toList();
    }

    private static List<String> labels(List<StepDownReason> faults, Predicate<StepDownReason> filter) {
        return faults.stream().filter(filter).map(StepDownReason::label).toList();
    }
}
