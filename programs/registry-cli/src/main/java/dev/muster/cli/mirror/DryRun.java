// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.mirror;

import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.CopiedServiceView;
import dev.muster.cli.output.SitesView;
import dev.muster.client.Consistency;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.ServicePatterns;
import dev.muster.config.site.MirrorNames;
import dev.muster.config.site.SiteReport;
import dev.muster.sync.kubernetes.ApiServer;
import dev.muster.sync.kubernetes.KubernetesDryRun;
import dev.muster.sync.kubernetes.SliceBudget;
import dev.muster.sync.reconcile.CatalogReader;
import dev.muster.sync.sites.CopiedService;
import dev.muster.sync.sites.MirrorSettings;
import dev.muster.sync.sites.Site;
import dev.muster.sync.sites.SiteFailure;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Implements {@code muster mirror --dry-run}: asks each site what a mirror would copy, and warns about probable mistakes in the
 * mirror's configuration file. Use an instance only once.
 */
final class DryRun {
    private final Context context;
    private final MirrorSettings sites;
    private final List<CopiedService> all = new ArrayList<>();

    /** The description of each cluster seen so far, by cluster id. */
    private final Map<String, String> clusters = new HashMap<>();

    private ExitCode code = ExitCode.OK;

    DryRun(Context context, MirrorSettings sites) {
        this.context = context;
        this.sites = sites;
    }

    ExitCode run(Map<Site, MusterClient> clients, Map<Site, ApiServer> apiServers) {
        List<NodeAnswer<NodeStatus>> local =
                context.callWithClient(client -> client.cluster().status());
        for (NodeAnswer<NodeStatus> node : local) {
            node.failure().ifPresent(failure -> warn("the local cluster", failure.detail()));
        }
        identify("the local cluster", local);
        if (local.stream().allMatch(node -> node.answer().isEmpty())) {
            fail(
                    ExitCode.UNREACHABLE,
                    "no node of the local cluster answers, so it is unknown whether the sites are other clusters;"
                            + " check --endpoints");
        } else {
            sites.all().forEach(this::warnOfOwnInstances);
            warnOfAnotherFile(local);
        }
        clients.forEach(this::ask);
        SliceBudget budget = SliceBudget.ofHeap();
        apiServers.forEach((site, server) -> survey(site, server, budget));
        budget.warning().ifPresent(text -> warn("memory", text));
        if (code == ExitCode.OK) {
            sites.failover().forEach(rule -> warnOfUnmatched("failover", rule.services(), all));
        }
        context.output().list(CopiedServiceView.COLUMNS, all, () -> CopiedServiceView.document(all));
        return code;
    }

    private void warnOfAnotherFile(List<NodeAnswer<NodeStatus>> nodes) {
        SitesView reported = context.callWithClient(client -> RegisteredSites.read(client, nodes, Instant.EPOCH));
        sites.lackOf(reported.sites().stream().map(SiteReport::name).toList(), reported.failovers())
                .or(reported::failureSentence)
                .ifPresent(lack -> warn("the file", lack));
    }

    private void warnOfOwnInstances(Site site) {
        String subject = "the name of the site " + site.name();
        context.callWithClient(client -> {
                    try {
                        return firstOwnInstance(new CatalogReader(client, Consistency.LOCAL), site)
                                .map(own -> site.sharedNamespace(own.key()));
                    } catch (MusterException e) {
                        return Optional.of("it is unknown whether a local namespace has this name: " + e.detail());
                    }
                })
                .ifPresent(problem -> warn(subject, problem));
    }

    private static Optional<ServiceInstance> firstOwnInstance(CatalogReader local, Site site) {
        return local.ofServices(local.services("")
                        .filter(service -> site.originalOf(service).isPresent()))
                .filter(instance -> MirrorNames.origin(instance.metadata()).isEmpty())
                .findFirst();
    }

    private void ask(Site site, MusterClient client) {
        String subject = "site " + site.name();
        try {
            List<NodeAnswer<NodeStatus>> nodes = client.cluster().status();
            identify(subject, nodes);
            requireAnswer(subject, nodes);
            List<CopiedService> found = CopiedService.select(sites, site, client.services());
            all.addAll(found);
            warnOfUnmatched(subject, site.services(), found);
        } catch (MusterException e) {
            fail(isOutage(e) ? ExitCode.UNREACHABLE : ExitCode.REFUSED, subject + ": " + describe(e));
        }
    }

    private void survey(Site site, ApiServer server, SliceBudget budget) {
        String subject = "site " + site.name();
        Set<SiteFailure> failures = new LinkedHashSet<>();
        KubernetesDryRun survey =
                new KubernetesDryRun(site, server, context.settings().timeout(), text -> warn(subject, text));
        List<CopiedService> found = survey.run(sites, budget, failures::add);
        all.addAll(found);
        failures.forEach(failure ->
                fail(failure.isRejection() ? ExitCode.REFUSED : ExitCode.UNREACHABLE, subject + ": " + failure.text()));
        if (failures.isEmpty()) {
            warnOfUnmatched(subject, site.services(), found);
        }
        context.callWithClient(client -> portMismatches(survey, client)).forEach(text -> warn(subject, text));
    }

    private static List<String> portMismatches(KubernetesDryRun survey, MusterClient local) {
        try {
            return survey.portMismatches(new CatalogReader(local, Consistency.LOCAL));
        } catch (MusterException e) {
            return List.of("it is unknown whether pods and own instances share an endpoint name: " + e.detail());
        }
    }

    /** Throws if no node answers, preferring a failure that is not an outage. Prints the other failures as warnings. */
    private void requireAnswer(String subject, List<NodeAnswer<NodeStatus>> nodes) {
        List<MusterException> failures = nodes.stream()
                .flatMap(node -> node.failure().stream())
                .sorted(Comparator.comparing(DryRun::isOutage))
                .toList();
        boolean isAnswered = failures.size() < nodes.size();
        failures.stream().skip(isAnswered ? 0 : 1).forEach(failure -> warn(subject, describe(failure)));
        if (!isAnswered) {
            throw failures.get(0);
        }
    }

    private static boolean isOutage(MusterException failure) {
        return failure.reason() == MusterException.Reason.UNAVAILABLE
                && !SiteFailure.of(failure).isRejection();
    }

    private static String describe(MusterException cause) {
        SiteFailure failure = SiteFailure.of(cause);
        return failure.text() + (failure.isRejection() ? "" : " (expected: the client port of a working node)");
    }

    private void warn(String subject, String text) {
        context.console().printMessage("warning: " + subject + ": " + text);
    }

    /** Prints the error and sets the exit code. Other errors take precedence over an outage, which a script would retry. */
    private void fail(ExitCode kind, String message) {
        context.console().printMessage(message);
        if (code == ExitCode.OK || code == ExitCode.UNREACHABLE) {
            code = kind;
        }
    }

    private void identify(String subject, List<NodeAnswer<NodeStatus>> nodes) {
        for (NodeAnswer<NodeStatus> node : nodes) {
            String id = node.answer().map(NodeStatus::clusterId).orElse("");
            String first = id.isEmpty() ? subject : clusters.computeIfAbsent(id, any -> subject);
            if (!first.equals(subject)) {
                fail(
                        ExitCode.INVALID,
                        subject + ": " + node.endpoint() + " is a node of " + first
                                + " (expected: a cluster for each site)");
            }
        }
    }

    private void warnOfUnmatched(String subject, ServicePatterns patterns, List<CopiedService> found) {
        for (String pattern : patterns.patterns()) {
            ServicePatterns one = new ServicePatterns(List.of(pattern));
            if (found.stream()
                    .map(each -> each.service().split("/", 2))
                    .noneMatch(name -> one.matches(name[0], name[1]))) {
                warn(subject, pattern + " matches no service that has instances and that the mirror may read");
            }
        }
    }
}
