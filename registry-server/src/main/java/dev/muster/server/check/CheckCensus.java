// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.check;

import dev.muster.bridge.RunningCheckers;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckResult;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.InstanceName;
import dev.muster.v1.Instance;
import dev.muster.v1.Status;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Counts the health checks in the registry. Decodes an instance only when it has changed. Thread-safe. */
public final class CheckCensus {
    private static final byte[] KEY = Check.METADATA_KEY.getBytes(StandardCharsets.UTF_8);
    private static final int NAMED_GROUPS = 3;

    private record Known(String group, CheckState state, boolean waits) {}

    private final Supplier<RegistryState> newest;
    private final Map<InstanceName, Known> checks = new HashMap<>();
    private long revision;

    /** Creates a census. {@code newest} supplies the current state, whose revision must never decrease. */
    public CheckCensus(Supplier<RegistryState> newest) {
        this.newest = newest;
    }

    /** Returns the number of checks in each state, also if it is 0. */
    public Map<CheckState, Integer> counts() {
        Map<CheckState, Integer> counts = new EnumMap<>(CheckState.class);
        groupsByState().forEach((state, groups) -> counts.put(state, groups.size()));
        return counts;
    }

    /**
     * Returns one warning for each reason why health checks do not run, or why their failures are being held back. The warnings
     * name no services, because the status of a node is public.
     */
    public synchronized List<String> warnings() {
        Map<CheckState, List<String>> groups = groupsByState();
        List<String> waiting = waitingGroups();
        return Stream.of(
                        warning(
                                groups.getOrDefault(CheckState.UNATTENDED, List.of()),
                                "does not run",
                                "do not run",
                                "no checker is responsible; start 'muster checker' for each group, and check that --service covers all services"),
                        warning(
                                groups.getOrDefault(CheckState.REJECTED, List.of()),
                                "does not run",
                                "do not run",
                                "invalid or not allowed; correct the check or --allow ('muster doctor' names the instances that you may read)"),
                        warning(
                                waiting,
                                "fails, but its instance stays up",
                                "fail, but their instances stay up",
                                "most hosts of a checker fell silent together, so it waits for up to 60 s; examine those hosts, and the network of the checker"))
                .flatMap(each -> each)
                .toList();
    }

    /**
     * Returns the checker group of each check that fails while its instance is still up, because its checker delays marking the
     * instance as down. Includes only checks for which a running checker is responsible.
     */
    private List<String> waitingGroups() {
        RunningCheckers checkers = new RunningCheckers(newest.get());
        return checks.entrySet().stream()
                .filter(check -> check.getValue().waits()
                        && checkers.cover(
                                check.getValue().group(), check.getKey().service()))
                .map(check -> check.getValue().group())
                .toList();
    }

    private static Stream<String> warning(List<String> groups, String ofOne, String ofMany, String reason) {
        List<String> distinct = groups.stream().distinct().sorted().toList();
        String names = distinct.stream().limit(NAMED_GROUPS).collect(Collectors.joining(", "))
                + (distinct.size() > NAMED_GROUPS ? " and others" : "");
        String count = groups.size() == 1 ? "1 health check " + ofOne : groups.size() + " health checks " + ofMany;
        return groups.isEmpty() ? Stream.of() : Stream.of(count + " (group " + names + "): " + reason);
    }

    /** Returns, for each state, the checker group of every check in that state. */
    private synchronized Map<CheckState, List<String>> groupsByState() {
        RegistryState state = newest.get();
        update(state);
        RunningCheckers checkers = new RunningCheckers(state);
        Map<CheckState, List<String>> groups = new EnumMap<>(CheckState.class);
        Stream.of(CheckState.values()).forEach(each -> groups.put(each, new ArrayList<>()));
        checks.forEach((name, check) -> {
            boolean isKnown = check.state() == CheckState.MAINTENANCE || checkers.cover(check.group(), name.service());
            CheckState now = isKnown ? check.state() : CheckState.UNATTENDED;
            Objects.requireNonNull(groups.get(now)).add(check.group());
        });
        return groups;
    }

    private void update(RegistryState state) {
        if (state.revision() == revision) {
            return;
        }
        checks.keySet().removeIf(name -> {
            InstanceRecord current = state.catalog().instance(name);
            return current == null || current.modifyRevision() > revision;
        });
        for (ServiceEntry service : state.catalog().services()) {
            if (service.revision() > revision && service.leased() < service.size()) {
                service.unordered().forEach(this::addIfChanged);
            }
        }
        revision = state.revision();
    }

    private void addIfChanged(InstanceRecord record) {
        if (record.modifyRevision() > revision && record.lease() == 0 && record.mentions(KEY)) {
            Instance instance = record.toInstance();
            String declaration = instance.getMetadataMap().get(Check.METADATA_KEY);
            if (declaration != null) {
                boolean waits = instance.getStatus() == Status.STATUS_UP
                        && CheckResult.in(instance.getMetadataMap())
                                .filter(CheckResult::waits)
                                .isPresent();
                checks.put(record.key(), new Known(Check.groupOf(declaration), CheckState.of(instance), waits));
            }
        }
    }
}
