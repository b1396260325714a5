// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.diagnosis;

import dev.muster.cli.doctor.Finding;
import dev.muster.client.Consistency;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSummary;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckResult;
import dev.muster.config.check.CheckerNames;
import dev.muster.config.system.SystemNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Reports the instances whose health check does not pass, among those that the caller may read. Stateless.
 *
 * <p>It searches up to 1,000 services and names up to 10 instances. It also needs the permission to read the namespace {@code muster}.
 * Independently of this class, the leader's status warns within about 6 s if checks do not run; reading that status needs no
 * permission.
 */
final class CheckFindings {
    private static final String SUBJECT = "checks";
    private static final int MAX_SERVICES = 1_000;
    private static final int MAX_NAMED = 10;

    private CheckFindings() {}

    static List<Finding> of(MusterClient client) {
        try {
            // Reports nothing if no checker runs, because all stored check results are outdated then.
            boolean hasCheckers = client.services(SystemNames.NAMESPACE, Consistency.LOCAL)
                    .anyMatch(each -> each.serving() > 0
                            && CheckerNames.group(each.namespace(), each.service())
                                    .isPresent());
            return hasCheckers ? read(client) : List.of();
        } catch (MusterException e) {
            return e.reason() == MusterException.Reason.PERMISSION_DENIED
                    ? List.of()
                    : List.of(Finding.note(
                            SUBJECT,
                            "the results of health checks could not be read: " + e.detail(),
                            "correct the other findings, and run this again"));
        }
    }

    private static List<Finding> read(MusterClient client) {
        List<ServiceSummary> troubleFirst = client.services("", Consistency.LOCAL)
                .sorted(Comparator.comparing(service -> service.serving() == service.instances()))
                .toList();
        List<Finding> all = troubleFirst.stream()
                .limit(MAX_SERVICES)
                .map(service -> LookupQuery.of(service.service())
                        .namespace(service.namespace())
                        .withNotServing()
                        .consistency(Consistency.LOCAL))
                .flatMap(query -> client.lookup(query).instances().stream())
                .filter(instance ->
                        instance.listing().lease() == 0 && instance.metadata().containsKey(Check.METADATA_KEY))
                .filter(instance -> !instance.listing().inMaintenance())
                .flatMap(instance ->
                        CheckResult.in(instance.metadata()).map(result -> finding(instance, result)).stream())
                .sorted(Comparator.comparing(Finding::severity))
                .toList();
        List<Finding> shown = new ArrayList<>(all.subList(0, Math.min(all.size(), MAX_NAMED)));
        if (all.size() > MAX_NAMED) {
            shown.add(Finding.note(
                    SUBJECT,
                    "these are " + MAX_NAMED + " of " + all.size() + " health checks that do not pass",
                    "see 'muster services ls' and 'muster explain'"));
        }
        if (troubleFirst.size() > MAX_SERVICES) {
            shown.add(Finding.note(
                    SUBJECT,
                    "the health checks of only " + MAX_SERVICES + " of " + troubleFirst.size() + " services were read",
                    "the metric muster_checks counts all"));
        }
        return shown;
    }

    /**
     * Converts a check result to a finding. An unhealthy instance gets only the severity {@code NOTE}, because the registry itself
     * works correctly then.
     */
    private static Finding finding(ServiceInstance instance, CheckResult result) {
        String problem = instance.key() + ": " + result.sentence();
        if (result.problem().isNotRun()) {
            return Finding.warning(
                    SUBJECT, problem, "do what 'muster explain' says, or add its address to --allow of the checkers");
        }
        if (result.waits()) {
            return Finding.warning(
                    SUBJECT, problem, "examine the hosts of the instances, and the network of " + result.seenBy());
        }
        return result.reachedBy().isEmpty()
                ? Finding.note(SUBJECT, problem, "check that its program runs and answers")
                : Finding.warning(
                        SUBJECT, problem, "examine the network between " + result.seenBy() + " and the instance");
    }
}
