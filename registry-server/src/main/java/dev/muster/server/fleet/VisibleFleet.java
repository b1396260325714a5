// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import com.google.common.base.Suppliers;
import com.google.common.collect.Streams;
import com.google.protobuf.Message;
import dev.muster.bridge.RunningCheckers;
import dev.muster.core.LockInstanceNames;
import dev.muster.core.RegistryState;
import dev.muster.core.access.Resource;
import dev.muster.core.apply.AccessGate;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.lease.Lease;
import dev.muster.core.maintenance.Scope;
import dev.muster.core.name.HostNames;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.server.check.CheckState;
import dev.muster.v1.Header;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.MaintenanceRecord;
import dev.muster.v1.Permission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The fleet at one revision, as far as one caller may see it. Valid only while {@link Fleet#read} computes the answer. */
public final class VisibleFleet {
    private final RegistryState state;
    private final Header header;
    private final String identity;
    private final boolean seesAll;
    private final DecodedInstanceCache inventory;
    private final FleetHistory journal;
    private final RunningCheckers checkers;

    /** The services with a lost instance that is not acknowledged, replaced or covered by maintenance. */
    private final Supplier<Set<ServiceName>> withLosses;

    /**
     * The losses that only the replicated state still has, the oldest one first. The state keeps the last loss of each dead
     * service (an outage) for longer than the event history does.
     */
    private final Supplier<List<Loss>> lasting;

    private final Supplier<UnconfirmedOutageDetector> planned;
    private final Supplier<KeeperHostIndex> machines;

    VisibleFleet(
            RegistryState state, Header header, String identity, DecodedInstanceCache inventory, FleetHistory journal) {
        this(state, header, identity, false, inventory, journal);
    }

    private VisibleFleet(
            RegistryState state,
            Header header,
            String identity,
            boolean seesAll,
            DecodedInstanceCache inventory,
            FleetHistory journal) {
        this.seesAll = seesAll;
        this.state = state;
        this.header = header;
        this.identity = identity;
        this.inventory = inventory;
        this.journal = journal;
        this.checkers = new RunningCheckers(state);
        this.machines = Suppliers.memoize(() -> new KeeperHostIndex(this, state));
        this.lasting = Suppliers.memoize(() -> Streams.stream(state.outages().all())
                .filter(outage -> journal.losses().open(outage.instance()).isEmpty())
                .map(Loss::of)
                .sorted(Comparator.comparingLong(Loss::timeMillis))
                .toList());
        this.planned =
                Suppliers.memoize(() -> new UnconfirmedOutageDetector(state, losses(name -> true), journal.timeline()));
        this.withLosses = Suppliers.memoize(() -> losses(name -> true)
                .filter(this::counts)
                .map(loss -> loss.name().service())
                .collect(Collectors.toSet()));
    }

    /** Selects services by the fields of a request, either of which may be empty. */
    static Predicate<ServiceName> scope(String namespace, String service) {
        return service.isEmpty()
                ? name -> namespace.isEmpty() || namespace.equals(name.namespace())
                : ServiceName.of(namespace, service)::equals;
    }

    /** Filters out the instances that this node knows not to be losses. Ignores permissions. */
    public List<InstanceKey> possibleLosses(List<InstanceKey> keys) {
        boolean knowsAll = journal.coverage().getComplete();
        return keys.stream()
                .filter(key -> !knowsAll
                        || journal.losses().contains(InstanceName.of(key))
                        || state.outages().contains(InstanceName.of(key)))
                .toList();
    }

    /** Returns a view that ignores permissions. Use it only for answers that contain no names, and for nodes. */
    public VisibleFleet unrestricted() {
        return new VisibleFleet(state, header, identity, true, inventory, journal);
    }

    public Header header() {
        return header;
    }

    RegistryState state() {
        return state;
    }

    FleetHistory journal() {
        return journal;
    }

    /**
     * Returns the readable services in the scope that have a registered instance, a lost instance that is neither acknowledged
     * nor replaced, or maintenance.
     */
    List<InstanceGroupStatus<ServiceName>> services(Predicate<ServiceName> scope) {
        Map<ServiceName, List<Loss>> lost = losses(scope)
                .filter(this::isListed)
                .collect(Collectors.groupingBy(loss -> loss.name().service(), HashMap::new, Collectors.toList()));
        servicesInMaintenance()
                .filter(name -> scope.test(name) && allows(Permission.PERMISSION_READ, name))
                .forEach(name -> lost.putIfAbsent(name, List.of()));
        List<InstanceGroupStatus<ServiceName>> services = new ArrayList<>();
        for (ServiceEntry service : state.catalog().services()) {
            ServiceName name = service.name();
            List<DecodedInstanceCache.Item> items = scope.test(name) ? items(name) : List.of();
            if (!items.isEmpty() && allows(Permission.PERMISSION_READ, name)) {
                services.add(tally(name, Objects.requireNonNullElse(lost.remove(name), List.of())));
            }
        }
        lost.forEach((name, losses) -> services.add(tally(name, losses)));
        return services;
    }

    InstanceGroupStatus<ServiceName> tally(ServiceName name, List<Loss> losses) {
        InstanceGroupStatus<ServiceName> tally = InstanceGroupStatus.of(
                this, name, items(name), losses, state.maintenance().ofService(name));
        return planned.get().isUnconfirmed(name, tally.items()) ? tally.unconfirmed() : tally;
    }

    InstanceGroupStatus<String> tally(String host, List<DecodedInstanceCache.Item> items, List<Loss> losses) {
        return InstanceGroupStatus.of(
                this, host, items, losses, state.maintenance().ofHost(host));
    }

    /** The hosts in maintenance, in canonical form. */
    Stream<String> hostsInMaintenance() {
        return scopesInMaintenance().filter(Scope::isHost).map(Scope::host);
    }

    /** The services that are in maintenance as a whole, or that an instance has left during ongoing maintenance. */
    private Stream<ServiceName> servicesInMaintenance() {
        if (state.maintenance().isEmpty()) {
            return Stream.of();
        }
        return Stream.concat(
                scopesInMaintenance()
                        .filter(each -> !each.isHost() && each.id().isEmpty())
                        .map(Scope::service),
                planned.get().withAbsentInstances());
    }

    private Stream<Scope> scopesInMaintenance() {
        return Streams.stream(state.maintenance().after(Scope.LOWEST))
                .filter(entry -> !entry.getEnded())
                .map(entry -> Scope.of(entry.getRecord().getScope()));
    }

    /** Returns the maintenance that would cover the instance if it returned. */
    @Nullable
    MaintenanceRecord maintenanceOf(Loss loss) {
        return state.maintenance().covering(loss.name(), loss.profile().hosts());
    }

    /** Whether the loss is shown as lost: it is not acknowledged, replaced or excused, and no current maintenance covers it. */
    boolean counts(Loss loss) {
        return loss.counts() && maintenanceOf(loss) == null;
    }

    /** Whether the loss keeps its service and hosts listed: it counts, or ongoing maintenance excuses it. */
    private boolean isListed(Loss loss) {
        return loss.counts() || (loss.inMaintenance() && maintenanceOf(loss) != null);
    }

    /**
     * Returns the losses that the caller may read, both those stored in the state and those derived from events, oldest first.
     * Includes losses that are acknowledged, replaced or excused by maintenance.
     */
    Stream<Loss> losses(Predicate<ServiceName> scope) {
        Stream<Loss> recent = journal.losses().all().stream()
                .filter(loss -> loss.isOpen() || !state.outages().contains(loss.name()));
        return Stream.concat(lasting.get().stream(), recent)
                .filter(loss -> scope.test(loss.name().service())
                        && allows(Permission.PERMISSION_READ, loss.name().service())
                        && state.catalog().instance(loss.name()) == null);
    }

    List<DecodedInstanceCache.Item> items(ServiceName name) {
        return inventory.of(name);
    }

    /** Whether the service has the condition DOWN. */
    boolean isDown(ServiceName name) {
        List<DecodedInstanceCache.Item> items = items(name);
        if (items.stream().anyMatch(DecodedInstanceCache.Item::getsCalls)
                || state.maintenance().ofService(name) != null) {
            return false;
        }
        return items.stream().anyMatch(item -> !item.instance().inMaintenance())
                || withLosses.get().contains(name)
                || planned.get().isUnconfirmed(name, items);
    }

    long revision(ServiceName name) {
        ServiceEntry service = state.catalog().service(name);
        return service == null ? 0 : service.revision();
    }

    /**
     * Returns the time since which the expiry budget has kept the instance listed although its lease has expired; 0 if that is
     * not the case, or if maintenance covers the instance.
     */
    long heldSince(DecodedInstanceCache.Item item) {
        Lease lease = state.leases().heldCount() == 0
                ? null
                : state.leases().get(item.instance().lease());
        long since = lease == null ? 0 : lease.heldSinceMillis();
        return since == 0
                        || state.maintenance()
                                        .covering(
                                                item.instance().key(),
                                                item.profile().hosts())
                                != null
                ? 0
                : since;
    }

    /** Returns the state of the instance's check, or null if it has none. */
    @Nullable
    CheckState check(DecodedInstanceCache.Item item) {
        return item.check() == null
                        || item.check() == CheckState.MAINTENANCE
                        || checkers.cover(
                                item.checkGroup(), item.instance().key().service())
                ? item.check()
                : CheckState.UNATTENDED;
    }

    void checkPermission(Message request) {
        AccessGate.check(state.access(), identity, request);
    }

    KeeperHostIndex machines() {
        return machines.get();
    }

    boolean isInMaintenance(String host) {
        return state.maintenance().ofHost(HostNames.canonical(host)) != null;
    }

    /** Whether maintenance of the instance itself or of its service covers it. */
    boolean isInMaintenance(InstanceName instance) {
        return !state.maintenance().isEmpty() && state.maintenance().covering(instance, List.of()) != null;
    }

    boolean isLocked(String lock) {
        return state.catalog()
                        .instance(new InstanceName(
                                new ServiceName(LockInstanceNames.NAMESPACE, lock), LockInstanceNames.HOLDER))
                != null;
    }

    /** Returns when a service last had an instance that served, or else the time of its last loss or the start of the history. */
    long lastChangeMillis(InstanceGroupStatus<ServiceName> service) {
        long lost = service.counts().getLastLossMillis();
        return journal.timeline().lastServed(service.name()).orElse(lost == 0 ? oldestKnown(service) : lost);
    }

    private long oldestKnown(InstanceGroupStatus<ServiceName> service) {
        return service.items().stream()
                .mapToLong(item -> item.instance().toInstance().getRegisteredAtMillis())
                .min()
                .orElse(journal.coverage().getFromMillis());
    }

    /** Returns the time of the last change of an instance, or else the start of the history. */
    long lastChangeMillis(InstanceName instance) {
        Transition last = journal.timeline().last(instance);
        return last == null ? journal.coverage().getFromMillis() : last.timeMillis();
    }

    boolean mayRead(ServiceName name) {
        return allows(Permission.PERMISSION_READ, name);
    }

    boolean mayChange(ServiceName name) {
        return allows(Permission.PERMISSION_REGISTER, name);
    }

    /** How many of the losses the caller may still acknowledge. */
    int permitted(List<Loss> losses) {
        return (int) losses.stream()
                .filter(loss -> counts(loss) && mayChange(loss.name().service()))
                .count();
    }

    boolean mayOperate() {
        return state.access().allowsAny(identity, Permission.PERMISSION_OPERATE);
    }

    private boolean allows(Permission permission, ServiceName name) {
        return seesAll || state.access().allows(identity, permission, new Resource(name.namespace(), name.service()));
    }
}
