// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.planner.step.AccessStep;
import dev.muster.planner.step.CertificateStep;
import dev.muster.planner.step.Declaration;
import dev.muster.planner.step.KeeperStep;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives each host of a cluster with separate users its own certificates and principals, and takes them from a host that leaves.
 * For one plan.
 */
final class HostIdentityPlanner {
    private final TlsDirectorySnapshot folder;
    private final Cluster cluster;
    private final List<Host> members;
    private final boolean hasTls;
    private final PlanBuilder plan;
    private final Map<Host, Inventory.Entry> entries = new LinkedHashMap<>();

    private final Inventory before;
    private Inventory inventory;

    HostIdentityPlanner(
            PlannerInput input,
            Cluster cluster,
            Inventory inventory,
            ServiceHosts services,
            TlsSetup security,
            PlanBuilder plan) {
        this.folder = input.folder();
        this.cluster = cluster;
        this.members = cluster.survey().members(input.request());
        this.hasTls = security == TlsSetup.TLS;
        this.plan = plan;
        this.before = inventory;
        this.inventory = inventory;
        for (Cluster.Seat seat : cluster.seats()) {
            String node = seat.member().node();
            // Looks up the entry by node name first, which stays the same when the host's ssh name changes.
            put(
                    seat.host(),
                    this.inventory
                            .find(entry -> entry.hasNode(node))
                            .orElseGet(() -> entryFor(seat.host()))
                            .withNode(node));
        }
        services.hosts().forEach(host -> put(host, entryFor(host).with(Inventory.SERVICES)));
    }

    private Inventory.Entry entryFor(Host host) {
        return inventory.entryFor(host.destination(), folder);
    }

    private void put(Host host, Inventory.Entry entry) {
        Inventory.Entry located = entry.at(host.destination());
        Inventory.Entry named = located.hostnames().findAny().isPresent()
                ? located
                : located.withHostname(host.facts().text("hostname"));
        entries.put(host, named);
        inventory = inventory.with(named);
    }

    Inventory.Entry of(Host host) {
        return Objects.requireNonNull(entries.get(host));
    }

    Inventory inventory() {
        return inventory;
    }

    /** Whether the host joins the cluster with this command. */
    boolean isNew(Host host) {
        return before.find(entry -> entry.id().equals(of(host).id())).isEmpty();
    }

    /** Whether the host was chosen for backups before it was removed from the cluster. */
    boolean hadBackups(Host host) {
        return inventory.removed().stream()
                .anyMatch(entry -> entry.isOn(host.destination()) && entry.has(Inventory.BACKUPS));
    }

    void allowNotifier(Host host) {
        put(host, of(host).with(Inventory.NOTIFIER));
    }

    void allowBackups(Host host) {
        put(host, of(host).with(Inventory.BACKUPS));
    }

    /**
     * Tells the executor which certificates each host gets, and returns their names.
     *
     * @param hasOwn false for a host that stays with the shared certificate
     */
    List<String> announce(Predicate<Host> hasOwn) {
        Set<String> names = new TreeSet<>();
        entries.forEach((host, entry) -> {
            List<String> certificates = hasOwn.test(host) ? entry.certificates() : List.of(TlsDirectorySnapshot.KEEPER);
            names.addAll(certificates);
            plan.on(List.of(host), new Declaration.Identity(certificates));
        });
        return List.copyOf(names);
    }

    /**
     * Writes the inventory to the hosts of nodes. An unconfirmed entry stays only on the member that has reported it,
     * because a second copy would confirm it.
     */
    void record() {
        Map<Inventory, List<Host>> hostsByCopy = cluster.hosts().stream()
                .collect(Collectors.groupingBy(
                        host -> members.contains(host) ? inventory.withFurther(Inventory.on(host)) : inventory,
                        LinkedHashMap::new,
                        Collectors.toList()));
        hostsByCopy.forEach((copy, hosts) -> plan.on(hosts, new KeeperStep.RecordHosts(copy.lines())));
    }

    /** Admits the certificates of all active hosts. Includes hosts that do not answer, because a restored backup may lack them. */
    void admit() {
        changeAccess(
                AccessStep.Admit::new,
                inventory.active().stream()
                        .flatMap(entry -> entry.certificates().stream())
                        .map(name -> name + "=" + name.substring(0, name.indexOf('.'))));
    }

    /** Notes that a host has left for good. */
    void remove(Predicate<Inventory.Entry> isLost) {
        inventory.active().stream()
                .filter(isLost)
                .filter(entry ->
                        entries.values().stream().noneMatch(own -> own.id().equals(entry.id())))
                .forEach(entry -> inventory = inventory.with(entry.with(Inventory.REMOVED)));
        record();
    }

    /** Revokes the access of all hosts that have ever left, because a restore may have brought it back. */
    void dismissRemoved() {
        List<String> names = inventory.removed().stream()
                .flatMap(entry -> entry.certificates().stream())
                .toList();
        changeAccess(AccessStep.Dismiss::new, names.stream());
        names.stream()
                .filter(folder::hasCertificate)
                .forEach(name -> plan.add(new CertificateStep.DiscardCertificate(name)));
    }

    /**
     * Tells the cluster to forget the hosts that have left, so that it no longer reports them as lost or warns about
     * their backups.
     */
    void forgetRemoved() {
        Set<String> present =
                inventory.active().stream().flatMap(Inventory.Entry::hostnames).collect(Collectors.toSet());
        List<String> names = inventory.removed().stream()
                .flatMap(Inventory.Entry::hostnames)
                .filter(name -> !present.contains(name))
                .toList();
        if (!names.isEmpty()) {
            plan.on(cluster.hosts().subList(0, 1), new AccessStep.ForgetHosts(names));
        }
    }

    private void changeAccess(Function<List<String>, AccessStep> change, Stream<String> arguments) {
        List<String> words = arguments.toList();
        if (hasTls && !words.isEmpty()) {
            plan.on(cluster.hosts().subList(0, 1), change.apply(words));
        }
    }
}
