// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.keeper.incident.Incident;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifest.Address;
import dev.muster.keeper.manifest.Manifest.Listing;
import dev.muster.keeper.registration.UnitRegistrations;
import dev.muster.reserved.IncidentType;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Registers the processes of a unit as service instances, if the manifest requires it. A unit has two instance names,
 * slots 0 and 1, because both processes are registered during a rolling replacement. Confined to the keeper's event
 * loop.
 */
public final class UnitInstances {
    private static final String SECOND_SLOT_SUFFIX = "+2";
    private static final String SECOND_ID_SUFFIX = ".2";
    private static final String REMEDY =
            "the id must be different on each host; set it in the manifest, for instance id: %s-${host}";

    private final Manifest manifest;
    private final KeeperContext.RegistryAccess registry;
    private final String namespace;

    /** {@code namespace} is the default for manifests that do not set one. */
    UnitInstances(Manifest manifest, KeeperContext.RegistryAccess registry, String namespace) {
        this.manifest = manifest;
        this.registry = registry;
        this.namespace = manifest.listing()
                .map(Listing::namespace)
                .filter(named -> !named.isEmpty())
                .orElse(namespace);
    }

    /** Sets the desired registration of a process. */
    void register(ProcessRecord process, InstanceStatus status) {
        manifest.listing()
                .ifPresent(listing -> registry.setDesired(
                        name(manifest.unit(), process.slot()),
                        Optional.of(new UnitRegistrations.DesiredRegistration(
                                process.start(),
                                instance(listing, process).status(status),
                                process.claim(),
                                REMEDY.formatted(listing.service())))));
    }

    /** The reason why the slot is not registered as desired; empty if there is none. */
    Optional<String> problem(int slot) {
        return registry.problem(name(manifest.unit(), slot));
    }

    /** Deregisters a slot. */
    void deregister(int slot) {
        registry.setDesired(name(manifest.unit(), slot), Optional.empty());
    }

    /** Sets one slot to UP and the other to DRAINING, in one batch. */
    CompletableFuture<Boolean> swap(int up, int draining) {
        return manifest.listing().isPresent()
                ? registry.swap(name(manifest.unit(), up), name(manifest.unit(), draining))
                : CompletableFuture.completedFuture(true);
    }

    /** Creates an incident for the process in this slot. */
    Incident incident(IncidentType type, String id, int slot, String text) {
        Listing listing = manifest.listing().orElse(null);
        return new Incident(
                0,
                id,
                System.currentTimeMillis(),
                type.name(),
                manifest.unit(),
                listing == null ? null : namespace,
                listing == null ? null : listing.service(),
                listing == null ? null : id(listing, slot),
                text);
    }

    /** The name of a slot, for its registration and its log file. */
    static String name(String unit, int slot) {
        return slot == 0 ? unit : unit + SECOND_SLOT_SUFFIX;
    }

    /** The unit that a slot name belongs to. */
    public static String unitOf(String name) {
        return name.endsWith(SECOND_SLOT_SUFFIX)
                ? name.substring(0, name.length() - SECOND_SLOT_SUFFIX.length())
                : name;
    }

    private ServiceInstance instance(Listing listing, ProcessRecord process) {
        return ServiceInstance.of(InstanceKey.of(namespace, listing.service(), id(listing, process.slot())))
                .endpoints(listing.endpoints().stream()
                        .map(address -> new Endpoint(
                                address.name(), address.protocol(), address.host(), port(address, process.ports())))
                        .toList())
                .zone(listing.zone())
                .version(listing.version())
                .weight(listing.weight())
                .metadata(listing.metadata());
    }

    /** The instance id of a slot. Two instances of one service need different ids. */
    private static String id(Listing listing, int slot) {
        return slot == 0 ? listing.id() : listing.id() + SECOND_ID_SUFFIX;
    }

    private static int port(Address address, Map<String, Integer> ports) {
        return ports.getOrDefault(address.name(), address.port().orElse(1));
    }
}
