// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.KeeperStep;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Chooses the hosts that save the daily backups: those that the command names, and then nodes until there are two. For one plan. */
final class BackupPlanner {
    private static final String DIRECTORY = "/var/backups/muster";
    private static final int COPIES = 2;

    private final Request request;
    private final HostIdentityPlanner identities;
    private final PlanBuilder plan;
    /** The hosts with separate users, those of nodes first. */
    private final List<Host> hosts;

    private final List<Host> chosen = new ArrayList<>();

    BackupPlanner(Request request, List<Host> hosts, HostIdentityPlanner identities, PlanBuilder plan) {
        this.request = request;
        this.hosts = hosts;
        this.identities = identities;
        this.plan = plan;
    }

    void validate() {
        for (String name : request.backups()) {
            if (hosts.stream().noneMatch(host -> host.name().equals(Host.nameOf(name)))) {
                plan.problem("--backups: " + name + " (expected: a host of the cluster that answers: "
                        + PlanBuilder.names(hosts) + ")");
            }
        }
    }

    /**
     * Chooses further hosts for backups: those that the command names, and more until there are two.
     *
     * @param isAway whether an inventory entry belongs to a host that does not answer but stays in the cluster; its
     *     backups still count
     */
    void choose(Predicate<Inventory.Entry> isAway) {
        Set<String> named = request.backups().stream().map(Host::nameOf).collect(Collectors.toSet());
        List<Host> candidates = hosts.stream().filter(host -> !saves(host)).toList();
        candidates.stream().filter(host -> named.contains(host.name())).forEach(chosen::add);
        long away = identities.inventory().active().stream()
                .filter(entry -> entry.has(Inventory.BACKUPS) && isAway.test(entry))
                .count();
        long missing = COPIES - away - (hosts.size() - candidates.size()) - chosen.size();
        chosen.addAll(candidates.stream()
                .filter(host -> !chosen.contains(host))
                // Prefers hosts with a node, and then those that an interrupted run has already chosen.
                .sorted(Comparator.comparing((Host host) -> !identities.of(host).hasHadNode())
                        .thenComparing(host -> !identities.of(host).has(Inventory.BACKUPS)))
                .limit(Math.max(0, missing))
                .toList());
        chosen.forEach(identities::allowBackups);
    }

    /** Returns whether the host saves backups. Its own report counts only if the inventory also assigns backups to it. */
    private boolean saves(Host host) {
        return host.facts().has("backups") && identities.of(host).has(Inventory.BACKUPS);
    }

    List<Host> chosen() {
        return chosen;
    }

    boolean areTooFew() {
        return hosts.stream().filter(this::saves).count() < Math.min(COPIES, hosts.size());
    }

    /** Starts the backups, also where an interrupted run has only written their manifest. */
    void schedule() {
        plan.on(
                hosts.stream()
                        .filter(host -> chosen.contains(host)
                                || (saves(host) && host.facts().all("backups").contains(DIRECTORY)))
                        .toList(),
                new KeeperStep.ScheduleBackups());
    }

    void report() {
        List<String> places = hosts.stream()
                .flatMap(host -> (chosen.contains(host)
                                ? List.of(DIRECTORY)
                                : saves(host) ? host.facts().all("backups") : List.<String>of())
                        .stream().map(directory -> host + ":" + directory))
                .toList();
        if (!places.isEmpty()) {
            plan.done("regular backups are in " + String.join(" and ", places)
                    + ", where no service can read them. Keep a copy"
                    + " outside of these hosts: fetch the newest one daily with \"hosts.sh backup FILE "
                    + PlanBuilder.names(hosts.stream()
                            .filter(host -> chosen.contains(host) || saves(host))
                            .toList())
                    + "\", or add"
                    + " \"--then PROGRAM\" to their manifest in /etc/muster/keeper");
        }
    }

    /** Restarts the backups on some hosts, which then use the release and the certificate of their host. */
    void restart(Predicate<Host> isDue) {
        plan.on(
                hosts.stream()
                        .filter(host -> identities.of(host).has(Inventory.BACKUPS) && isDue.test(host))
                        .toList(),
                new KeeperStep.RestartBackups());
    }
}
