// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.ServiceInstance;
import dev.muster.config.system.SystemNames;
import dev.muster.config.system.UnitNames;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.registration.UnitRegistrations.DesiredRegistration;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The registration of the keeper itself, as an instance with the name of its host. It belongs to the session of the
 * keeper's units, so the registry reports when a host has no keeper any more. It names the addresses of the units, which
 * maintenance of the host covers. Thread-safe.
 */
final class KeeperRegistration {
    /**
     * The key of the keeper's own registration among those of the units in {@link dev.muster.keeper.registration.UnitRegistrations}.
     * No unit can have this name.
     */
    static final String NAME = "+keeper";

    /** Maximum length of the address list: half of the size limit of an instance's metadata. */
    private static final int MAX_ADDRESS_CHARS = 2_048;

    /** The remedy if another keeper uses the same host name. */
    private static final String REMEDY = "give each keeper another --host";

    /** A valid endpoint host: a DNS name whose last label is not a number. */
    private static final Pattern DNS_NAME = Pattern.compile(
            "(?:[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9_])?\\.)*(?![0-9]+$)[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9_])?");

    private final KeeperConfig config;
    private final Consumer<Optional<DesiredRegistration>> registry;
    private @Nullable String addresses;
    private boolean wereReportsRefused;
    private boolean hasLeft;

    KeeperRegistration(KeeperConfig config, Consumer<Optional<DesiredRegistration>> registry) {
        this.config = config;
        this.registry = registry;
    }

    /**
     * Registers the keeper with the addresses of these units, unless that changes nothing or the keeper has left.
     *
     * @param areReportsRefused whether the registry refuses the reports about the units
     */
    synchronized void update(List<Manifest> units, boolean areReportsRefused) {
        String now = addresses(units);
        if (!hasLeft && (!now.equals(addresses) || areReportsRefused != wereReportsRefused)) {
            addresses = now;
            wereReportsRefused = areReportsRefused;
            ServiceInstance keeper = of(config)
                    .metadata(SystemNames.KEEPER_ADDRESSES, now)
                    .metadata(UnitNames.KEEPER_UNITS, areReportsRefused ? UnitNames.REFUSED : UnitNames.PUBLISHED);
            registry.accept(Optional.of(new DesiredRegistration(1, keeper, "", REMEDY)));
        }
    }

    /** Deregisters the keeper for good. */
    synchronized void leave() {
        hasLeft = true;
        registry.accept(Optional.empty());
    }

    /**
     * The comma-separated hosts of the units' endpoints. Stopped units are included, because they can start during
     * maintenance. Units without a process are not, because they may describe another host.
     */
    private static String addresses(List<Manifest> units) {
        StringJoiner text = new StringJoiner(",");
        units.stream()
                .filter(Manifest::hasProcess)
                .flatMap(unit -> unit.listing().stream())
                .flatMap(listing -> listing.endpoints().stream())
                .map(Manifest.Address::host)
                .distinct()
                .sorted()
                .forEachOrdered(host -> {
                    if (text.length() + host.length() < MAX_ADDRESS_CHARS) {
                        text.add(host);
                    }
                });
        return text.toString();
    }

    /** The key of the keeper's instance. */
    static InstanceKey key(String host) {
        return InstanceKey.of(SystemNames.NAMESPACE, SystemNames.KEEPERS, host);
    }

    /** The keeper's instance. Its port is a placeholder, because a keeper does not accept remote connections. */
    static ServiceInstance of(KeeperConfig config) {
        String host = DNS_NAME.matcher(config.host()).matches() ? config.host() : "localhost";
        return ServiceInstance.of(key(config.host()))
                .endpoint(new Endpoint("control", "unix", host, 1))
                .metadata("data", config.data().toString())
                .metadata("pid", Long.toString(ProcessHandle.current().pid()));
    }
}
