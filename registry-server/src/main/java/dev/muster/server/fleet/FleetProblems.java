// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import static dev.muster.server.problem.ProblemList.problem;

import dev.muster.config.system.BackupCoverage;
import dev.muster.config.system.SystemNames;
import dev.muster.config.system.UnitNames;
import dev.muster.config.system.UnitReport;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.server.problem.Causes;
import dev.muster.v1.Problem;
import dev.muster.v1.ProblemKind;
import dev.muster.v1.Severity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the problems of hosts, units, services and backups that a caller may see. Valid only as long as its {@link VisibleFleet}. */
public final class FleetProblems {
    /** The maximum number of names in one text. */
    private static final int MAX_NAMED = 5;

    private final VisibleFleet view;
    private final KeeperHostIndex machines;
    private final Map<String, String> nodeHosts;

    /** The names of the machines that have a node. */
    private final Set<String> withNode = new HashSet<>();

    private final Map<String, List<UnitView>> byManifest = new TreeMap<>();
    private final Map<ServiceName, List<UnitView>> byService = new HashMap<>();
    private final List<Problem> found = new ArrayList<>();

    private FleetProblems(VisibleFleet view, Map<String, String> nodeHosts) {
        this.view = view;
        this.machines = view.machines();
        this.nodeHosts = nodeHosts;
        nodeHosts.values().forEach(host -> machines.at(host).ifPresent(machine -> withNode.add(machine.name())));
    }

    /**
     * Returns the problems of the fleet together with those of the nodes.
     *
     * @param nodeHosts the host of each member, by the name of the node
     * @param ofNodes the problems that the nodes have found; those of a node whose host is in maintenance get the lowest
     *     severity, unless they make writes fail
     * @param sentBackups the newest backup that each answering member has sent; empty if the members were not asked, or need no backup
     */
    public static List<Problem> of(
            VisibleFleet view,
            Map<String, String> nodeHosts,
            Collection<Problem> ofNodes,
            List<BackupCoverage.Sent> sentBackups) {
        FleetProblems problems = new FleetProblems(view, nodeHosts);
        ofNodes.forEach(problems::addNodeProblem);
        problems.machines.all().forEach(problems::addMachine);
        problems.byManifest.forEach(problems::compareReleases);
        view.services(name -> !name.namespace().equals(SystemNames.NAMESPACE)).stream()
                .filter(service -> view.isDown(service.name()))
                .forEach(problems::addDownService);
        BackupProblems.of(view).forEach(problems::addBackupProblem);
        StaleBackupProblems.of(view, sentBackups).forEach(problems::addBackupProblem);
        return problems.found;
    }

    private void addNodeProblem(Problem problem) {
        String host = nodeHosts.get(problem.getNode());
        boolean isPlanned = host != null
                && problem.getKind() != ProblemKind.PROBLEM_KIND_WRITES_FAIL
                && (view.isInMaintenance(host)
                        || machines.at(host).filter(Machine::inMaintenance).isPresent());
        found.add(isPlanned ? planned(problem.toBuilder()) : problem);
    }

    private void addBackupProblem(Problem.Builder problem) {
        Optional<Machine> machine = machines.at(problem.getHost());
        machine.filter(FleetProblems::isLost).ifPresent(lost -> problem.setCause(causeOf(lost)));
        add(problem, machine.filter(Machine::inMaintenance).isPresent());
    }

    private void addMachine(Machine machine) {
        List<UnitView> units = UnitView.of(view, machine);
        for (UnitView unit : units) {
            unit.instance()
                    .ifPresent(instance -> byService
                            .computeIfAbsent(instance.service(), name -> new ArrayList<>())
                            .add(unit));
            if (machine.isCurrent()) {
                byManifest
                        .computeIfAbsent(unit.report().manifest(), name -> new ArrayList<>())
                        .add(unit);
                addDrift(unit);
            }
            // A unit on a lost host keeps its last reported fault, because losing the host has not repaired the unit.
            if (machine.isCurrent() || isLost(machine)) {
                addFault(unit);
            }
        }
        String name = machine.name();
        switch (machine.keeper()) {
            case PUBLISHES -> {}
            case LOST -> addLostHost(machine, units);
            case OLDER ->
                add(
                        unknownUnits(machine, Severity.SEVERITY_NOTE)
                                .setText(
                                        "the units of " + name + " are unknown, because its keeper is older than 0.8.0")
                                .setRemedy("upgrade the keeper"),
                        false);
            case REFUSED ->
                add(
                        unknownUnits(machine, Severity.SEVERITY_WARNING)
                                .setText("the units of " + name
                                        + " are unknown, because the registry refuses the reports of its keeper")
                                .setRemedy(
                                        "read the log of the keeper; it needs room in the quota, and the permissions read and"
                                                + " register for muster/" + UnitNames.service(name)),
                        false);
        }
    }

    private static Problem.Builder unknownUnits(Machine machine, Severity severity) {
        return problem(
                        "units/" + machine.name(),
                        ProblemKind.PROBLEM_KIND_UNITS_UNKNOWN,
                        severity,
                        Causes.host(machine.name()))
                .setHost(machine.name())
                .setSinceMillis(machine.sinceMillis());
    }

    private void addLostHost(Machine machine, List<UnitView> units) {
        List<String> wanted = units.stream()
                .filter(unit -> unit.report().wanted())
                .map(UnitView::name)
                .sorted(SortKey::compareNames)
                .toList();
        String name = machine.name();
        add(
                problem(
                                "host/" + name,
                                ProblemKind.PROBLEM_KIND_HOST_LOST,
                                Severity.SEVERITY_CRITICAL,
                                causeOf(machine))
                        .setHost(name)
                        .setSinceMillis(machine.sinceMillis())
                        .setText("host " + name + " is lost" + (wanted.isEmpty() ? "" : ", with " + names(wanted)))
                        .setRemedy("start the host or its keeper; if it is gone for good, run 'muster hosts forget "
                                + name + "'"),
                machine.inMaintenance());
    }

    private void addFault(UnitView unit) {
        UnitReport report = unit.report();
        String host = unit.machine().name();
        if (report.fault() != UnitReport.Fault.NONE) {
            boolean isInvalid = report.fault() == UnitReport.Fault.INVALID;
            add(
                    ofUnit(
                                    "unit/",
                                    unit,
                                    kindOf(report.fault()),
                                    isInvalid ? Severity.SEVERITY_WARNING : Severity.SEVERITY_CRITICAL)
                            .setSinceMillis(report.sinceMillis())
                            .setText(unit.name() + " on " + host + " " + unit.faultText())
                            .setRemedy("on " + host + ", see 'muster keeper ps'"
                                    + (isInvalid
                                            ? ", correct the file, and run 'muster keeper apply'"
                                            : " and 'muster keeper logs " + unit.name() + "'")),
                    unit.inMaintenance());
        }
    }

    private void addDrift(UnitView unit) {
        UnitReport report = unit.report();
        String host = unit.machine().name();
        if (report.drift() != UnitReport.Drift.NONE) {
            Problem.Builder drift = ofUnit(
                            "changed/", unit, ProblemKind.PROBLEM_KIND_UNIT_CHANGED, Severity.SEVERITY_WARNING)
                    .setSinceMillis(report.driftSinceMillis())
                    .setText(unit.name() + " on " + host + " " + unit.driftText()
                            + ", which a later start would apply untried")
                    .setRemedy(
                            "deploy the change, or undo it; on " + host + ", 'muster keeper apply --dry-run' shows it");
            found.add(isBeingDeployed(report.manifest(), List.of(unit)) ? deploying(drift) : drift.build());
        }
    }

    private static ProblemKind kindOf(UnitReport.Fault fault) {
        return switch (fault) {
            case GAVE_UP -> ProblemKind.PROBLEM_KIND_UNIT_GAVE_UP;
            case CRASH_LOOP -> ProblemKind.PROBLEM_KIND_UNIT_CRASH_LOOP;
            case INVALID -> ProblemKind.PROBLEM_KIND_UNIT_INVALID;
            case NOT_READY, NONE -> ProblemKind.PROBLEM_KIND_UNIT_NOT_READY;
        };
    }

    private Problem.Builder ofUnit(String prefix, UnitView unit, ProblemKind kind, Severity severity) {
        Problem.Builder problem = problem(
                        prefix + unit.machine().name() + "/" + unit.name(),
                        kind,
                        severity,
                        isLost(unit.machine())
                                ? causeOf(unit.machine())
                                : Causes.manifest(unit.report().manifest()))
                .setHost(unit.machine().name())
                .setUnit(unit.name());
        unit.instance()
                .map(InstanceName::service)
                .ifPresent(service -> problem.setNamespace(service.namespace()).setService(service.service()));
        return problem;
    }

    private void compareReleases(String manifest, List<UnitView> units) {
        Map<String, Set<String>> hostsByRelease = new TreeMap<>();
        long since = 0;
        for (UnitView unit : units) {
            if (unit.report().wanted() && !unit.report().release().isEmpty()) {
                hostsByRelease
                        .computeIfAbsent(unit.report().release(), release -> new TreeSet<>())
                        .add(unit.machine().name());
                since = Math.max(since, unit.report().sinceMillis());
            }
        }
        if (hostsByRelease.size() > 1) {
            Problem.Builder problem = problem(
                            "releases/" + manifest,
                            ProblemKind.PROBLEM_KIND_RELEASES_DIFFER,
                            Severity.SEVERITY_WARNING,
                            Causes.manifest(manifest))
                    .setUnit(manifest)
                    .setSinceMillis(since)
                    .setText(manifest + " runs different releases: "
                            + hostsByRelease.entrySet().stream()
                                    .limit(MAX_NAMED)
                                    .map(entry -> entry.getKey() + " on " + names(entry.getValue()))
                                    .collect(Collectors.joining("; ")))
                    .setRemedy("unless this is a canary, deploy one release to all its hosts; see 'muster ps "
                            + manifest + "'");
            found.add(isBeingDeployed(manifest, units) ? deploying(problem) : problem.build());
        }
    }

    private void addDownService(InstanceGroupStatus<ServiceName> service) {
        ServiceName name = service.name();
        // If no unit registers the service, use the units of the manifest with the same name: a service that registers
        // itself usually has the name of its manifest.
        List<UnitView> units = byService.getOrDefault(name, byManifest.getOrDefault(name.service(), List.of()));
        Optional<Machine> lostHost = Stream.concat(
                        units.stream().map(UnitView::machine),
                        service.profiles()
                                .flatMap(profile -> profile.hosts().stream())
                                .flatMap(host -> machines.at(host).stream()))
                .filter(FleetProblems::isLost)
                .findFirst();
        String manifest = units.isEmpty() ? "" : units.get(0).report().manifest();
        String arguments = name.service() + " --namespace " + name.namespace();
        Problem.Builder problem = problem(
                        "service/" + name,
                        ProblemKind.PROBLEM_KIND_SERVICE_DOWN,
                        Severity.SEVERITY_CRITICAL,
                        lostHost.map(this::causeOf)
                                .orElse(units.isEmpty() ? Causes.service(name.toString()) : Causes.manifest(manifest)))
                .setNamespace(name.namespace())
                .setService(name.service())
                .setSinceMillis(view.lastChangeMillis(service))
                .setText("service " + name + " has no instance that serves")
                .setRemedy("see 'muster explain " + arguments
                        + "'; if the service is no longer needed, deregister its instances and run"
                        + " 'muster losses acknowledge " + arguments + "'");
        boolean hasFault = units.stream().anyMatch(unit -> unit.report().fault() != UnitReport.Fault.NONE);
        found.add(
                !units.isEmpty() && !hasFault && lostHost.isEmpty() && isBeingDeployed(manifest, units)
                        ? deploying(problem)
                        : problem.build());
    }

    private boolean isBeingDeployed(String manifest, List<UnitView> units) {
        return view.isLocked(UnitNames.deploymentLock(manifest))
                || units.stream()
                        .anyMatch(unit ->
                                unit.machine().isCurrent() && unit.report().deploying());
    }

    private String causeOf(Machine lost) {
        return withNode.contains(lost.name()) ? Causes.REGISTRY : Causes.host(lost.name());
    }

    private static boolean isLost(Machine machine) {
        return machine.keeper() == Machine.Keeper.LOST;
    }

    private void add(Problem.Builder problem, boolean inMaintenance) {
        found.add(inMaintenance ? planned(problem) : problem.build());
    }

    private static Problem planned(Problem.Builder problem) {
        return note(problem, " (in maintenance)");
    }

    private static Problem deploying(Problem.Builder problem) {
        return note(problem, " (during a deployment)");
    }

    private static Problem note(Problem.Builder problem, String reason) {
        return problem.setSeverity(Severity.SEVERITY_NOTE)
                .setText(problem.getText() + reason)
                .build();
    }

    private static String names(Collection<String> all) {
        String first = all.stream().limit(MAX_NAMED).collect(Collectors.joining(", "));
        return all.size() <= MAX_NAMED ? first : first + " and " + (all.size() - MAX_NAMED) + " more";
    }
}
