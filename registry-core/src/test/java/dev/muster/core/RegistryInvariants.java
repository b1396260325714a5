// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import dev.muster.core.access.AccessControl;
import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.ExpiryBudget;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.NamespaceSizes;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.catalog.Tombstone;
import dev.muster.core.event.EventRecord;
import dev.muster.core.event.EventRing;
import dev.muster.core.event.OpenPair;
import dev.muster.core.event.OpenPairs;
import dev.muster.core.keyspace.KeyRange;
import dev.muster.core.keyspace.Keyspace;
import dev.muster.core.keyspace.Keyspaces;
import dev.muster.core.keyspace.NumberCounts;
import dev.muster.core.keyspace.Uint128;
import dev.muster.core.lease.EndedLease;
import dev.muster.core.lease.Lease;
import dev.muster.core.lease.Leases;
import dev.muster.core.lock.LockHold;
import dev.muster.core.lock.LockHolds;
import dev.muster.core.name.InstanceName;
import dev.muster.core.session.KeyedResult;
import dev.muster.core.session.KeyedResults;
import dev.muster.core.session.Session;
import dev.muster.core.session.Session.StoredOutcome;
import dev.muster.core.session.Sessions;
import dev.muster.internal.v1.Settings;
import dev.muster.v1.AccessRole;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Instance;
import dev.muster.v1.KeyStatus;
import dev.muster.v1.Principal;
import dev.muster.v1.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Checks the invariants of a state by iterating over all of it: counts, sums, indexes and limits. */
public final class RegistryInvariants {
    private final RegistryState state;
    private final Settings settings;
    private final Map<Long, Set<InstanceName>> keysByLease = new HashMap<>();

    private RegistryInvariants(RegistryState state) {
        this.state = state;
        this.settings = state.settings();
    }

    /** Throws an AssertionError that describes the first violated invariant. */
    public static void check(RegistryState state) {
        RegistryInvariants invariants = new RegistryInvariants(state);
        invariants.checkCatalog();
        invariants.checkNamespaces();
        invariants.checkOwners();
        invariants.checkTombstones();
        invariants.checkLeases();
        invariants.checkSessions();
        invariants.checkKeyspaces();
        invariants.checkEvents();
        invariants.checkPairs();
        invariants.checkLocks();
        invariants.checkSums();
    }

    private void checkCatalog() {
        Catalog catalog = state.catalog();
        int services = 0;
        int instances = 0;
        ServiceEntry before = null;
        for (ServiceEntry service : catalog.services()) {
            require(
                    before == null || before.name().compareTo(service.name()) < 0,
                    "services are ordered",
                    service.name());
            require(catalog.service(service.namespace(), service.service()) == service, "is found", service.name());
            checkService(service);
            checkSuspects(service);
            before = service;
            services++;
            instances += service.size();
        }
        requireEqual(catalog.serviceCount(), services, "services");
        requireEqual(catalog.instanceCount(), instances, "instances");
        require(instances <= settings.getMaxInstances(), "instances are bounded", instances);
    }

    private void checkOwners() {
        Map<String, Integer> leases = new TreeMap<>();
        state.leases().all().forEach(lease -> leases.merge(lease.owner(), 1, Integer::sum));
        leases.forEach((owner, count) -> require(state.leases().countOf(owner) == count, "leases are counted", owner));
        Map<String, Integer> locks = new TreeMap<>();
        state.locks().all().forEach(hold -> locks.merge(hold.holder().identity(), 1, Integer::sum));
        locks.forEach((owner, count) -> require(state.locks().countOf(owner) == count, "locks are counted", owner));
        Set<Long> inUse = new HashSet<>();
        state.catalog().services().forEach(service -> service.unordered().forEach(each -> inUse.add(each.lease())));
        inUse.remove(0L);
        require(state.catalog().leasesInUse() == inUse.size(), "leases in use are counted", inUse.size());
    }

    private void checkNamespaces() {
        Map<String, Long> counted = new TreeMap<>();
        for (ServiceEntry service : state.catalog().services()) {
            if (service.size() > 0) {
                counted.merge(service.namespace(), service.heapBytes(), Long::sum);
            }
        }
        Map<String, Long> indexed = new TreeMap<>();
        NamespaceSizes sizes = state.catalog().namespaces();
        sizes.names().forEach(name -> indexed.put(name, sizes.of(name)));
        require(indexed.equals(counted), "namespaces have the sizes of their services", indexed);
    }

    private void checkSuspects(ServiceEntry service) {
        List<InstanceRecord> suspects =
                service.instances().stream().filter(InstanceRecord::isSuspected).toList();
        require(suspects.equals(state.catalog().suspects().of(service.name())), "suspects are indexed", service.name());
        require(suspects.size() <= service.serving(), "at most half are suspected", service.name());
    }

    private void checkService(ServiceEntry service) {
        int size = 0;
        int serving = 0;
        int leased = 0;
        String before = "";
        for (InstanceRecord record : service.instances()) {
            require(record.id().compareTo(before) > 0, "instances are ordered", record.id());
            checkInstance(service, record);
            before = record.id();
            size++;
            serving += record.serving() ? 1 : 0;
            leased += record.lease() != 0 ? 1 : 0;
        }
        requireEqual(service.size(), size, "size of " + service.name());
        requireEqual(service.serving(), serving, "serving of " + service.name());
        requireEqual(service.leased(), leased, "leased of " + service.name());
        require(size <= settings.getMaxInstancesPerService(), "a service is bounded", service.name());
        require(
                size > 0 || service.removedSince(0).iterator().hasNext(),
                "has an instance or a tombstone",
                service.name());
        require(service.revision() >= 1 && service.revision() <= state.revision(), "has a revision", service.name());
    }

    private void checkInstance(ServiceEntry service, InstanceRecord record) {
        Instance instance = record.toInstance();
        InstanceName key = new InstanceName(service.name(), record.id());
        require(InstanceName.of(instance.getKey()).equals(key), "is stored under its key", key);
        require(instance.getStatus() == record.status(), "has the encoded status", key);
        requireEqual(instance.getLease(), record.lease(), "lease of " + key);
        requireEqual(instance.getIncarnation(), record.incarnation(), "incarnation of " + key);
        require(record.incarnation() <= instance.getCreateRevision(), "was created by its incarnation or later", key);
        requireEqual(instance.getModifyRevision(), record.modifyRevision(), "modify revision of " + key);
        require(record.incarnation() >= 1, "has an incarnation", key);
        require(instance.getCreateRevision() <= record.modifyRevision(), "is modified after it was created", key);
        require(record.modifyRevision() <= service.revision(), "the revision of its service includes the change", key);
        require(
                InstanceRecord.of(key, instance).encoded().equals(record.encoded()),
                "has the deterministic encoding",
                key);
        require(!record.inMaintenance() || record.status() == Status.STATUS_DRAINING, "drains in maintenance", key);
        require(
                state.maintenance().firstPending() != null
                        || record.inMaintenance() == (state.maintenance().covering(record) != null),
                "is in maintenance exactly if one covers it",
                key);
        require(service.tombstone(record.id()) == null, "has no tombstone", key);
        require(record.lease() == 0 || underLease(record.lease()).contains(key), "is found by its lease", key);
        require(
                record.lease() == 0 || state.leases().get(record.lease()) != null || contains(ended(), record.lease()),
                "its lease exists or has ended",
                key);
    }

    private Set<InstanceName> underLease(long lease) {
        return keysByLease.computeIfAbsent(
                lease, id -> Set.copyOf(state.catalog().underLease(id)));
    }

    private void checkTombstones() {
        int tombstones = 0;
        for (ServiceEntry service : state.catalog().services()) {
            long before = state.compactedRevision();
            for (Tombstone tombstone : service.removedSince(0)) {
                require(tombstone.equals(service.tombstone(tombstone.id())), "is found", tombstone);
                require(tombstone.revision() >= before, "tombstones are ordered and not compacted", tombstone);
                require(
                        tombstone.revision() <= service.revision(),
                        "the revision of its service includes the removal",
                        tombstone);
                require(tombstone.incarnation() < tombstone.revision(), "was removed after it was created", tombstone);
                before = tombstone.revision();
                tombstones++;
            }
        }
        requireEqual(state.catalog().tombstoneCount(), tombstones, "tombstones");
        require(tombstones <= settings.getMaxTombstones(), "tombstones are bounded", tombstones);
    }

    private void checkLeases() {
        Leases leases = state.leases();
        int size = 0;
        int bound = 0;
        List<Lease> held = new ArrayList<>();
        for (Lease lease : leases.all()) {
            size++;
            require(
                    lease.id() <= state.revision() || lease.id() == LockInstanceNames.PAUSE_LEASE,
                    "has no id of a later lease",
                    lease);
            if (lease.held()) {
                held.add(lease);
            }
            for (InstanceName key : state.catalog().underLease(lease.id())) {
                bound++;
                InstanceRecord record = state.catalog().instance(key);
                require(record != null && record.lease() == lease.id(), "is registered under " + lease, key);
            }
            if (lease.session() != 0) {
                Session session = state.sessions().get(lease.session());
                require(session != null && contains(session.leases(), lease.id()), "belongs to its session", lease);
            }
        }
        for (long ended : ended()) {
            require(leases.get(ended) == null, "has ended", ended);
            bound += state.catalog().countUnderLease(ended);
        }
        int leased = 0;
        for (ServiceEntry service : state.catalog().services()) {
            leased += service.leased();
        }
        requireEqual(bound, leased, "instances under leases");
        requireEqual(leases.size(), size, "leases");
        requireEqual(leases.heldCount(), held.size(), "held leases");
        require(reversed(leases.held()).equals(reversed(held)), "held leases are indexed", held);
        int pauses = leases.get(LockInstanceNames.PAUSE_LEASE) == null ? 0 : 1;
        require(size - pauses <= settings.getMaxLeases(), "leases are bounded", size);
    }

    private List<Long> ended() {
        List<Long> ids = new ArrayList<>();
        state.leases().ended().forEach(lease -> ids.add(lease.id()));
        return ids;
    }

    private void checkSessions() {
        int size = 0;
        for (Session session : state.sessions().all()) {
            size++;
            require(contains(session.leases(), session.id()), "a session has its own lease", session.id());
            for (long id : session.leases()) {
                Lease lease = state.leases().get(id);
                require(lease != null && lease.session() == session.id(), "belongs to session " + session.id(), id);
            }
            require(session.ackBelow() >= 1, "the first sequence is 1", session.id());
            requireEqual(session.outcomeCount(), session.applied() - session.ackBelow() + 1, "outcomes");
            require(session.outcomeCount() <= settings.getMaxOutcomes(), "outcomes are bounded", session.id());
            long next = session.ackBelow();
            for (StoredOutcome outcome : session.outcomes()) {
                requireEqual(outcome.sequence(), next++, "sequence");
            }
        }
        requireEqual(state.sessions().size(), size, "sessions");
        require(size <= settings.getMaxSessions(), "sessions are bounded", size);
    }

    private void checkKeyspaces() {
        int size = 0;
        for (Keyspace keyspace : state.keyspaces().all()) {
            checkKeyspace(keyspace);
            size++;
        }
        state.keyspaces().retired().forEach(this::checkKeyspace);
        requireEqual(state.keyspaces().size(), size, "keyspaces");
        require(size <= Limits.MAX_KEYSPACES, "keyspaces are bounded", size);
    }

    private void checkKeyspace(Keyspace keyspace) {
        String name = keyspace.spec().name();
        NumberCounts counts = keyspace.counts();
        Uint128 handedOut = keyspace.highWaterMark().minus(keyspace.spec().start());
        require(handedOut.high() == 0 && handedOut.low() == counts.total(), "all issued numbers are counted", name);
        require(
                keyspace.highWaterMark().compareTo(keyspace.spec().max().plus(1)) <= 0,
                "nothing is above the maximum",
                name);
        requireEqual(keyspace.summarised().held(), 0, "summarised held numbers of " + name);
        NumberCounts counted = keyspace.summarised();
        Uint128 above = null;
        for (KeyRange range : reversed(keyspace.ranges(null, 0, Integer.MAX_VALUE))) {
            boolean disjoint =
                    above == null || keyspace.withoutEpochField(range.last()).compareTo(above) < 0;
            require(range.first().compareTo(range.last()) <= 0 && disjoint, "ranges do not overlap", range);
            boolean held = range.status() == KeyStatus.KEY_STATUS_HELD;
            require(held == contains(keyspace.held(), range), "held ranges are indexed", range);
            require(!held || contains(keyspace.heldBy(range.session()), range), "is indexed by its session", range);
            require(!held || state.sessions().get(range.session()) != null, "its session is open", range);
            require(range.equals(keyspace.endingWith(range.last())), "is found", range);
            counted = counted.plus(range.status(), range.size());
            above = keyspace.withoutEpochField(range.first());
        }
        require(counted.equals(counts), "ranges and summarised counts add up to " + counts, counted);
        require(keyspace.settledCount() <= Limits.MAX_LEDGER_RANGES, "the ledger is bounded", name);
        require(keyspace.heldCount() <= Limits.MAX_HELD_KEYSETS, "held sets are bounded", name);
    }

    private void checkEvents() {
        EventRing ring = state.events();
        long next = ring.firstSequence();
        long revision = 0;
        long time = 0;
        boolean hadMaintenance = false;
        for (EventRecord kept : ring.from(0)) {
            Event event = kept.toEvent();
            requireEqual(event.getSequence(), next++, "event");
            boolean beginsEpoch = event.getType() == EventType.EVENT_TYPE_RESTORED;
            require(
                    event.getRevision() >= Math.max(1, beginsEpoch ? 0 : revision),
                    "revisions of an epoch never fall",
                    event);
            require(event.getTimeMillis() >= time, "times of events never fall", event);
            revision = event.getRevision();
            time = event.getTimeMillis();
            hadMaintenance |= event.hasMaintenance();
        }
        requireEqual(ring.lastSequence(), next - 1, "last event");
        if (state.locks().isEmpty() && !hadMaintenance) {
            requireEqual(state.revision(), revision, "revision of the newest event");
        }
        require(time <= state.clockMillis(), "the clock is at or after the newest event", time);
        require(ring.size() <= settings.getMaxEvents(), "events are bounded", ring.size());
    }

    private void checkPairs() {
        int size = 0;
        OpenPairs rebuilt = OpenPairs.empty();
        for (OpenPair pair : reversed(state.pairs().all())) {
            require(pair.equals(state.pairs().get(pair.name())), "is found", pair);
            require(contains(state.pairs().underLease(pair.lease()), pair), "is under its lease", pair);
            Lease lease = state.leases().get(pair.lease());
            require(lease != null && (lease.session() == 0 || lease.isSessionLease()), "its lease exists", pair);
            require(
                    pair.beforeSequence() >= 1
                            && pair.beforeSequence() <= state.events().lastSequence(),
                    "its BEFORE event exists",
                    pair);
            rebuilt = rebuilt.with(pair);
            size++;
        }
        requireEqual(state.pairs().size(), size, "pairs");
        require(size <= settings.getMaxPairs(), "pairs are bounded", size);
        requireEqual(rebuilt.fingerprint(), state.pairs().fingerprint(), "sum of the pairs");
    }

    /** Builds the same state from its records in another order, and compares all sums and counts. */
    private void checkLocks() {
        LockHolds rebuilt = LockHolds.empty().with(state.locks().budget());
        for (LockHold hold : reversed(state.locks().all())) {
            InstanceRecord instance = state.catalog().instance(LockInstanceNames.key(hold.name()));
            require(
                    instance == null || (instance.incarnation() == hold.incarnation() && instance.lease() == 0),
                    "no other holder is registered beside a hold",
                    hold);
            rebuilt = rebuilt.with(hold);
        }
        requireEqual(rebuilt.fingerprint(), state.locks().fingerprint(), "sum of the locks");
    }

    private void checkSums() {
        requireEqual(rebuiltCatalog().fingerprint(), state.catalog().fingerprint(), "sums of the catalog");
        Leases leases = Leases.empty();
        for (Lease lease : reversed(state.leases().all())) {
            leases = leases.with(lease);
        }
        for (EndedLease lease : reversed(state.leases().ended())) {
            leases = leases.with(lease);
        }
        requireEqual(leases.fingerprint(), state.leases().fingerprint(), "sum of the leases");
        requireEqual(rebuiltSessions().fingerprint(), state.sessions().fingerprint(), "sum of the sessions");
        requireEqual(rebuiltKeyspaces().fingerprint(), state.keyspaces().fingerprint(), "sum of the keyspaces");
        requireEqual(rebuiltAccess().fingerprint(), state.access().fingerprint(), "sum of the access rules");
        KeyedResults results = KeyedResults.empty();
        for (KeyedResult result : state.results().all()) {
            results = results.with(result);
        }
        requireEqual(results.fingerprint(), state.results().fingerprint(), "sum of the results of requests");
        EventRing events = EventRing.of(state.events().firstSequence(), List.of());
        for (EventRecord event : state.events().from(0)) {
            events = events.append(List.of(parsed(event)), Integer.MAX_VALUE);
        }
        requireEqual(events.fingerprint(), state.events().fingerprint(), "sum of the events");
    }

    private static EventRecord parsed(EventRecord event) {
        try {
            return EventRecord.parse(event.encoded());
        } catch (IOException e) {
            throw new AssertionError("event " + event.sequence() + " is not readable", e);
        }
    }

    private Catalog rebuiltCatalog() {
        Catalog catalog = Catalog.empty();
        for (ServiceEntry service : reversed(state.catalog().services())) {
            for (Tombstone tombstone : reversed(service.removedSince(0))) {
                catalog = catalog.with(service.name(), tombstone);
            }
            for (InstanceRecord record : reversed(service.instances())) {
                catalog = catalog.with(record);
            }
            catalog = catalog.withServiceRevision(service.name(), service.revision());
            ExpiryBudget budget = service.budget();
            catalog = budget == null ? catalog : catalog.with(service.name(), budget);
        }
        return catalog.withCompactedRevision(state.compactedRevision());
    }

    private Sessions rebuiltSessions() {
        Sessions sessions = Sessions.empty();
        for (Session session : reversed(state.sessions().all())) {
            Session copy = Session.stored(
                    session.id(),
                    new Session.Client(session.clientName(), session.owner()),
                    session.generation(),
                    session.ackBelow());
            for (StoredOutcome outcome : session.outcomes()) {
                copy = copy.withOutcome(StoredOutcome.of(outcome.sequence(), outcome.digest(), outcome.result()));
            }
            sessions = sessions.with(copy);
        }
        return sessions;
    }

    private AccessControl rebuiltAccess() {
        AccessControl access = AccessControl.empty();
        for (Principal principal : reversed(state.access().principals())) {
            access = access.with(principal);
        }
        for (AccessRole role : reversed(state.access().roles())) {
            access = access.with(role);
        }
        return access;
    }

    private Keyspaces rebuiltKeyspaces() {
        Keyspaces keyspaces = Keyspaces.empty().closingNewOnes(state.keyspaces().closesNewOnes());
        for (Keyspace retired : reversed(state.keyspaces().retired())) {
            keyspaces = keyspaces.with(retired);
        }
        for (Keyspace keyspace : reversed(state.keyspaces().all())) {
            Keyspace copy = Keyspace.stored(
                    keyspace.spec(), keyspace.epochId(), keyspace.highWaterMark(), keyspace.summarised());
            for (KeyRange range : reversed(keyspace.ranges(null, 0, Integer.MAX_VALUE))) {
                copy = copy.with(range);
            }
            keyspaces = keyspaces.with(copy);
        }
        return keyspaces;
    }

    private static <T> boolean contains(Iterable<T> items, T wanted) {
        Set<T> all = new HashSet<>();
        items.forEach(all::add);
        return all.contains(wanted);
    }

    private static <T> List<T> reversed(Iterable<T> items) {
        List<T> reversed = new ArrayList<>();
        items.forEach(reversed::add);
        Collections.reverse(reversed);
        return reversed;
    }

    private static void requireEqual(long found, long expected, String what) {
        if (found != expected) {
            throw new AssertionError(what + ": " + found + " (expected: " + expected + ")");
        }
    }

    private static void require(boolean holds, String claim, @Nullable Object about) {
        if (!holds) {
            throw new AssertionError(about + ": does not hold: " + claim);
        }
    }
}
