// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import dev.muster.server.replica.Peer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Runs the same health check against each of the other members. Reports when the check of a member begins to fail, and
 * later the recovery of each reported member. Confined to one thread.
 */
final class MemberHealthCheck {
    /**
     * The check and the texts of its reports.
     *
     * @param attempt starts an attempt; the future completes normally on success and exceptionally on failure
     * @param failure describes the failure; the report appends its duration ("... for 5 s")
     * @param recovery describes the recovery
     * @param interval for how many runs a successful attempt counts while the check is stable
     */
    record Probe(
            Function<Peer, CompletableFuture<?>> attempt,
            Function<Peer, String> failure,
            Function<Peer, String> recovery,
            ToIntFunction<Peer> interval) {
        /** A check with an attempt in each run. */
        Probe(
                Function<Peer, CompletableFuture<?>> attempt,
                Function<Peer, String> failure,
                Function<Peer, String> recovery) {
            this(attempt, failure, recovery, peer -> 1);
        }
    }

    private final String event;
    private final Probe probe;
    private final BooleanSupplier reportsFailures;
    private final Consumer<String> report;
    private final Map<Peer, HealthCheck> checks = new HashMap<>();
    private final Set<Peer> reported = new HashSet<>();

    /**
     * Creates a probe that has not run yet.
     *
     * @param event the name of the event in the reports, for instance {@code LINK_DOWN}
     * @param reportsFailures whether this node reports new failures
     * @param report writes a text to the log of this node and to the event log of the cluster
     */
    MemberHealthCheck(String event, Probe probe, BooleanSupplier reportsFailures, Consumer<String> report) {
        this.event = event;
        this.probe = probe;
        this.reportsFailures = reportsFailures;
        this.report = report;
    }

    /**
     * Runs the check once for each of these members. The check of a member that was absent in the last run starts anew.
     */
    void run(List<Peer> members) {
        checks.keySet().retainAll(members);
        for (Peer member : members) {
            HealthCheck check = checks.computeIfAbsent(
                    member,
                    added -> new HealthCheck(
                            probe.failure().apply(added),
                            () -> probe.attempt().apply(added),
                            () -> probe.interval().applyAsInt(added)));
            check.run();
            if (check.isFailing() && reportsFailures.getAsBoolean() && reported.add(member)) {
                report.accept(event + ": " + check.problem());
            } else if (check.isStable() && reported.remove(member)) {
                report.accept(event + " is over: " + probe.recovery().apply(member));
            }
        }
    }

    /** The members whose check passed in the last run, ordered by name. */
    List<Peer> passing() {
        return members(HealthCheck::isPassing);
    }

    /** The members whose check fails, ordered by name. */
    List<Peer> failing() {
        return members(HealthCheck::isFailing);
    }

    /** The failures, one sentence for each member. */
    List<String> problems() {
        return checks.values().stream()
                .filter(HealthCheck::isFailing)
                .map(HealthCheck::problem)
                .sorted()
                .toList();
    }

    private List<Peer> members(Predicate<HealthCheck> state) {
        return checks.entrySet().stream()
                .filter(entry -> state.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .sorted(Comparator.comparing(Peer::node))
                .toList();
    }
}
