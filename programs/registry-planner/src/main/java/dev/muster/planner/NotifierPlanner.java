// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.KeeperStep;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Chooses the two hosts that send messages about problems. If there are hosts for services, it takes one of them and one host of a node,
 * so that a notifier outlasts the loss of either group. For one plan.
 */
final class NotifierPlanner {
    private static final int COPIES = 2;

    /** The releases that have neither the notifier nor the list of problems. */
    private static final Pattern WITHOUT_NOTIFIER = Pattern.compile(".*\\b0\\.[1-7]\\.\\d+.*");

    private final Request request;
    private final HostIdentityPlanner identities;
    private final PlanBuilder plan;

    /** The hosts with separate users that answer. */
    private final List<Host> hosts;

    NotifierPlanner(PlannerInput input, List<Host> hosts, HostIdentityPlanner identities, PlanBuilder plan) {
        this.request = input.request();
        this.hosts = hosts;
        this.identities = identities;
        this.plan = plan;
        // After a restore on other machines, the inventory lacks the notifiers, and only the hosts report them. Such a
        // report counts only if the operator's TLS directory has that notifier's certificate.
        hosts.stream()
                .filter(host -> host.facts().has("notifier")
                        && input.folder().hasCertificate(identities.of(host).notifier()))
                .forEach(identities::allowNotifier);
    }

    void validate() {
        List<Host> older = hosts.stream()
                .filter(host ->
                        WITHOUT_NOTIFIER.matcher(host.facts().text("uses")).matches())
                .toList();
        if (request.notifies() && !older.isEmpty()) {
            plan.problem("--notify: " + PlanBuilder.names(older)
                    + " have an earlier release (expected: 0.8.0 or newer); first run: hosts.sh restart "
                    + request.presentHosts());
        }
    }

    /** Chooses further hosts, if the command has a URL for them. A chosen host that does not answer keeps its role. */
    void choose() {
        while (request.notifies() && chosenEntries().size() < COPIES) {
            boolean hasNodeHost = chosenEntries().stream().anyMatch(Inventory.Entry::hasHadNode);
            List<Host> candidates = new ArrayList<>(hosts);
            candidates.removeAll(chosen());
            if (candidates.isEmpty()) {
                return;
            }
            candidates.sort(Comparator.comparing(host -> identities.of(host).hasHadNode() == hasNodeHost));
            identities.allowNotifier(candidates.get(0));
        }
    }

    private List<Inventory.Entry> chosenEntries() {
        return identities.inventory().active().stream()
                .filter(entry -> entry.has(Inventory.NOTIFIER))
                .toList();
    }

    private List<Host> chosen() {
        return hosts.stream()
                .filter(host -> identities.of(host).has(Inventory.NOTIFIER))
                .toList();
    }

    /** Whether this command gives the host a notifier or a new URL. */
    boolean isInstalledOn(Host host) {
        return request.notifies() && chosen().contains(host);
    }

    void install() {
        plan.on(hosts.stream().filter(this::isInstalledOn).toList(), new KeeperStep.InstallNotifiers());
    }

    void restart() {
        plan.on(running(), new KeeperStep.RestartNotifiers());
    }

    private List<Host> running() {
        return chosen().stream().filter(host -> host.facts().has("notifier")).toList();
    }

    /**
     * Tells the operator which hosts send messages about problems, or warns that too few do. The warning that there is
     * no notifier at all appears only for {@code setup}, or if a removed host had one.
     */
    void report(boolean isSetup) {
        List<Host> notifying = request.notifies() ? chosen() : running();
        int count = notifying.size() + chosenEntries().size() - chosen().size();
        String remedy = "; put the URL of a webhook of Slack or Mattermost into a file, and run: " + request.setup()
                + " --notify FILE";
        boolean hasLostOne = identities.inventory().removed().stream().anyMatch(entry -> entry.has(Inventory.NOTIFIER));
        if (count == 0 && (isSetup || hasLostOne)) {
            plan.done("nobody will be told when a unit, a host or the registry fails" + remedy);
        } else if (count > 0 && count < Math.min(COPIES, hosts.size())) {
            plan.done("only one host sends messages about problems, so nobody will be told when it fails" + remedy);
        } else if (request.notifies()) {
            plan.done(
                    PlanBuilder.names(notifying) + " will send messages about problems; each has sent a test message");
        }
    }
}
