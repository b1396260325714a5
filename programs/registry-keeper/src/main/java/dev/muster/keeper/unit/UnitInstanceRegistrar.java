// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.keeper.edge.RouteFileUpdater;
import dev.muster.keeper.incident.Incident;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifest.Address;
import dev.muster.keeper.manifest.Manifest.Listing;
import dev.muster.keeper.registration.Confirmation;
import dev.muster.keeper.registration.UnitRegistrations;
import dev.muster.keeper.unit.context.KeeperContext;
import dev.muster.keeper.unit.deployment.RegistrationPropagation;
import dev.muster.keeper.unit.lifecycle.ProcessRecord;
import dev.muster.reserved.IncidentType;
import java.util.Map;
import java.util.Optional;

/** Registers the one instance of a unit, as the manifest of one process describes it. Confined to the keeper's event loop. */
public final class UnitInstanceRegistrar {

    private static final String SECOND_ID_SUFFIX = ".2";
    private static final String REMEDY =
            "the id must be different on each host; set it in the manifest, for instance id: %s-${host}";

    private final Manifest manifest;
    private final KeeperContext.RegistryAccess registry;
    private final String namespace;
    private final boolean hasSecondId;

    public UnitInstanceRegistrar(
            Manifest manifest, KeeperContext.RegistryAccess registry, KeeperContext context, boolean hasSecondId) {
        this.hasSecondId = hasSecondId;
        this.manifest = manifest;
        this.registry = registry;
        this.namespace = context.namespaceOf(manifest);
    }

    /** The key of the unit's instance; empty if the manifest registers nothing. */
    Optional<InstanceKey> listedKey() {
        return manifest.listing().map(this::key);
    }

    /** The {@link #listedKey}, unless the registry refuses it or another host has it. */
    Optional<InstanceKey> ownedKey() {
        return listedKey().filter(key -> problem().isEmpty());
    }

    /** Sets the desired registration. */
    void register(ProcessRecord process, InstanceStatus status) {
        registry.setDesired(manifest.unit(), desired(process, status));
    }

    /** Takes over the second instance that a keeper up to release 0.5.0 had during a replacement, so that it can be removed. */
    void takeOverSecond(ProcessRecord process) {
        registry.setDesired(manifest.unit() + Unit.SECOND_INSTANCE, desired(process, InstanceStatus.DRAINING));
    }

    private Optional<UnitRegistrations.DesiredRegistration> desired(ProcessRecord process, InstanceStatus status) {
        return manifest.listing()
                .map(listing -> new UnitRegistrations.DesiredRegistration(
                        process.start(),
                        instance(listing, process).status(status),
                        process.claim(),
                        REMEDY.formatted(listing.service())));
    }

    /** The reason why the unit is not registered as desired; empty if there is none. */
    Optional<String> problem() {
        return registry.problem(manifest.unit());
    }

    void deregister() {
        registry.setDesired(manifest.unit(), Optional.empty());
    }

    /** Whether the registry and these proxies have confirmed the last {@link #register} call. */
    RegistrationPropagation publication(Map<String, RouteFileUpdater> proxies) {
        if (manifest.listing().isEmpty()) {
            return RegistrationPropagation.DONE;
        }
        Optional<Confirmation> confirmed = registry.confirmation(manifest.unit());
        if (confirmed.isEmpty()) {
            return problem()
                    .map(text -> new RegistrationPropagation(RegistrationPropagation.State.REFUSED_BY_REGISTRY, text))
                    .orElse(RegistrationPropagation.AWAITS_REGISTRY);
        }
        InstanceKey key = key(manifest.listing().get());
        for (var proxy : proxies.entrySet()) {
            if (proxy.getValue().lagBehind(key, confirmed.get().revision())) {
                return new RegistrationPropagation(
                        RegistrationPropagation.State.AWAITS_ROUTES, "the routes of " + proxy.getKey());
            }
            Optional<String> problem = proxy.getValue().problemWith(key);
            if (problem.isPresent()) {
                return new RegistrationPropagation(
                        RegistrationPropagation.State.REFUSED_BY_PROXY, proxy.getKey() + ": " + problem.get());
            }
        }
        return confirmed.get().isHidden() ? RegistrationPropagation.HIDDEN : RegistrationPropagation.DONE;
    }

    public Incident incident(IncidentType type, String id, String text) {
        Listing listing = manifest.listing().orElse(null);
        return new Incident(
                0,
                id,
                System.currentTimeMillis(),
                type.name(),
                manifest.unit(),
                listing == null ? null : namespace,
                listing == null ? null : listing.service(),
                listing == null ? null : key(listing).id(),
                text);
    }

    private ServiceInstance instance(Listing listing, ProcessRecord process) {
        return ServiceInstance.of(key(listing))
                .endpoints(listing.endpoints().stream()
                        .map(address -> new Endpoint(
                                address.name(), address.protocol(), address.host(), port(address, process.ports())))
                        .toList())
                .zone(listing.zone())
                .version(listing.version())
                .weight(listing.weight())
                .metadata(listing.metadata());
    }

    private InstanceKey key(Listing listing) {
        return InstanceKey.of(namespace, listing.service(), listing.id() + (hasSecondId ? SECOND_ID_SUFFIX : ""));
    }

    private static int port(Address address, Map<String, Integer> ports) {
        return ports.getOrDefault(address.name(), address.port().orElse(1));
    }
}
