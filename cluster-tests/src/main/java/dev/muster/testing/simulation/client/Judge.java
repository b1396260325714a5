// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import dev.muster.client.KeyLedger;
import dev.muster.client.internal.keyspace.KeyspaceMapper;
import dev.muster.core.RegistryState;
import dev.muster.core.keyspace.Keyspace;
import dev.muster.core.keyspace.KeyspaceMessages;
import dev.muster.testing.check.EventLogCheck;
import dev.muster.testing.check.Exclusion;
import dev.muster.testing.check.IssuedNumbers;
import dev.muster.testing.check.LeaseTimes;
import dev.muster.testing.check.Linearizability;
import dev.muster.testing.check.LockOrder;
import dev.muster.testing.check.LockProgress;
import dev.muster.testing.check.Patience;
import dev.muster.testing.check.Progress;
import dev.muster.testing.check.Restores;
import dev.muster.testing.check.RevisionOrder;
import dev.muster.testing.check.Violation;
import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.check.WatchedLists;
import dev.muster.testing.history.Change;
import dev.muster.testing.history.Conditions;
import dev.muster.testing.history.Fault;
import dev.muster.testing.history.History;
import dev.muster.testing.history.LeaseHistory;
import dev.muster.testing.history.Listing;
import dev.muster.testing.history.Operation;
import dev.muster.testing.history.Periods;
import dev.muster.testing.history.RegistrationHistory;
import dev.muster.testing.history.Sighting;
import dev.muster.testing.history.Span;
import dev.muster.testing.history.Tenure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Passes the observations of a run and the committed log to all checkers. Not thread-safe. */
final class Judge {
    /** The default request timeout. A client with this one or a longer one has to outlast a node that hangs. */
    static final Duration PATIENT_TIMEOUT = Duration.ofSeconds(10);

    private final Observations observations;
    private final Truth truth;
    private final Conditions conditions;
    private final long end;
    private final List<Violation> violations = new ArrayList<>();

    Judge(Observations observations, Truth truth, Periods working, long end) {
        this.observations = observations;
        this.truth = truth;
        this.end = end;
        Map<String, Periods> healthy = new LinkedHashMap<>();
        Set<String> impatient = new HashSet<>();
        for (Observations.Client client : observations.clients) {
            healthy.put(client.options().clientName(), client.health().until(end));
            if (client.options().requestTimeout().compareTo(PATIENT_TIMEOUT) < 0) {
                impatient.add(client.options().clientName());
            }
        }
        this.conditions =
                new Conditions(working, healthy, impatient, truth.restores(), truth.terms(), observations.repairs);
    }

    List<Violation> violations() {
        if (truth.epochCount() == 0 || conditions.working().spans().isEmpty()) {
            return List.of(new Violation(
                    Guarantee.UNDECIDED,
                    "the registry has never worked (expected: a time in which it does)",
                    end,
                    "registry"));
        }
        IntStream.range(0, truth.epochCount()).forEach(this::checkInstances);
        violations.addAll(observations.violations);
        checkNumbers();
        checkRegistrations();
        checkLocks();
        violations.addAll(Progress.checkViews(observations.outdatedViews, conditions));
        violations.addAll(Progress.checkWrites(observations.writes, conditions));
        violations.sort(Comparator.comparingLong(Violation::at));
        return List.copyOf(violations);
    }

    private void checkInstances(int epoch) {
        History history = observations.contention(epoch).history();
        List<Operation> operations = history.operations();
        List<Change> changes = truth.changes(epoch);
        violations.addAll(Linearizability.check(operations, Linearizability.STEPS));
        violations.addAll(RevisionOrder.check(operations));
        violations.addAll(EventLogCheck.check(
                operations,
                changes.stream()
                        .filter(change -> change.service().equals(Writer.SERVICE)
                                && change.id().startsWith(Writer.prefix(epoch)))
                        .toList()));
        // Whether views catch up is a matter of progress.
        violations.addAll(WatchedLists.check(history.observedLists(), changes, 0));
    }

    private void checkNumbers() {
        violations.addAll(IssuedNumbers.checkUnique(observations.numbers.operations()));
        RegistryState state = truth.state(0);
        Keyspace sets = state.keyspaces().get(NumberTaker.SETS.name());
        if (sets != null) {
            KeyLedger ledger = new KeyLedger(
                    KeyspaceMapper.keyspaceInfo(KeyspaceMessages.of(sets, state.epochId(), state.clockMillis())),
                    sets.ranges(null, 0, Integer.MAX_VALUE).stream()
                            .map(range -> KeyspaceMapper.ledgerRange(range.toProto()))
                            .toList());
            violations.addAll(IssuedNumbers.check(observations.keySets.operations(), ledger));
        }
    }

    private void checkRegistrations() {
        List<Listing> listings = truth.registrations();
        List<RegistrationHistory> registrations =
                observations.registrations.stream().map(Supplier::get).toList();
        violations.addAll(Progress.checkRegistrations(registrations, listings, conditions));
        List<Fault> faults = Periods.of(new Span(0, end)).minus(conditions.steady()).spans().stream()
                .map(span -> new Fault("unsteady", "registry", "", span.from(), span.until()))
                .toList();
        List<LeaseHistory> leases = registrations.stream()
                .flatMap(registration -> leaseAfterKill(registration, listings).stream())
                .toList();
        violations.addAll(LeaseTimes.check(leases, faults, observations.majorityRestarts, Patience.EXPIRY));
    }

    /** The last keep-alive of a killed process comes before its end. The last moment of each listing stands for a lookup. */
    private Optional<LeaseHistory> leaseAfterKill(RegistrationHistory registration, List<Listing> listings) {
        Periods listed = conditions.listed(registration.key(), listings);
        boolean followsRestore = conditions.restores().stream()
                .anyMatch(restore ->
                        !listed.within(new Span(restore, Span.OPEN)).spans().isEmpty());
        return Optional.ofNullable(observations.kills.get(registration.client()))
                .map(killed -> new LeaseHistory(
                        registration.key(),
                        registration.ttl().plus(followsRestore ? Patience.RESTORE_GRACE : Duration.ZERO),
                        List.of(lastKeepAlive(registration.client(), killed)),
                        listed.within(new Span(killed, end)).spans().stream()
                                .map(span -> new LeaseHistory.Lookup(span.until(), span.until(), true))
                                .toList()));
    }

    /** A client that was undisturbed for the time of a recovery has renewed its session in that time. */
    private LeaseHistory.KeepAlive lastKeepAlive(String client, long killed) {
        Span last = Span.before(killed, Patience.RECOVERY);
        Periods undisturbed = conditions.steady().and(conditions.healthy().getOrDefault(client, Periods.of()));
        return new LeaseHistory.KeepAlive(last.from(), killed, undisturbed.cover(last));
    }

    private void checkLocks() {
        List<Listing> listings = truth.locks();
        List<Tenure> tenures =
                observations.holdings.stream().map(Holding::tenure).toList();
        violations.addAll(Exclusion.check(tenures, listings));
        violations.addAll(LockProgress.check(observations.lockCalls, tenures, listings, conditions));
        violations.addAll(LockOrder.check(observations.queueCalls, listings, conditions));
        violations.addAll(Restores.checkLocks(listings, conditions));
        violations.addAll(Restores.checkClients(Stream.concat(
                        observations.sightings.stream(),
                        tenures.stream().flatMap(tenure -> sighting(tenure, listings).stream()))
                .toList()));
    }

    /** A lock is received between its grant and the start of the tenure. */
    private static Optional<Sighting> sighting(Tenure tenure, List<Listing> listings) {
        return tenure.grant(listings)
                .map(grant -> new Sighting(
                        tenure.client(),
                        "the lock " + tenure.lock(),
                        grant.epoch(),
                        new Span(grant.span().from(), tenure.from())));
    }
}
