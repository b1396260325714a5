// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import dev.muster.cli.context.Context;
import dev.muster.client.Consistency;
import dev.muster.client.FleetAdmin.Host;
import dev.muster.client.MaintenanceRequest;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.MusterClient;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The other names under which instances are registered on a host. Immutable.
 *
 * <p>The candidates are the host names that {@code muster hosts ls} shows. A name that also resolves to other hosts is not an alias.
 * Name resolution may take 2 s if the aliases are needed only for a warning, and up to {@code --timeout} with {@code --aliases}. Any
 * resolver error other than "no such name" counts as unanswered.
 *
 * @param hosts the aliases, each with its instances
 * @param unanswered for each name without an answer of the name service, that name with the reason
 */
record HostAliases(List<Host> hosts, List<String> unanswered) {

    static final int MAX_ALIASES = 15;

    private static final int PARALLEL_LOOKUPS = 32;

    /** Loopback addresses to which many hosts resolve their own name. Matching on them would make all these hosts aliases of each other. */
    private static final Set<String> OF_EACH_HOST = Set.of("127.0.0.1", "127.0.1.1", "::1");

    /**
     * Finds the aliases of a host. Gets all host names, and the aliases known from Eureka, from the registry. Spends at most {@code limit}
     * on name resolution.
     */
    static HostAliases find(Context context, MusterClient client, List<String> given, Duration limit) {
        List<String> known = given.stream().map(RunningMaintenance::comparable).toList();
        List<Host> others = client.fleet().hosts("", Consistency.LINEARIZABLE).entries().stream()
                .filter(host -> !host.host().isEmpty() && !known.contains(RunningMaintenance.comparable(host.host())))
                .toList();
        List<String> names = Stream.concat(given.stream(), others.stream().map(Host::host))
                .distinct()
                .toList();
        Map<String, String> errors = new ConcurrentHashMap<>();
        Map<String, List<InetAddress>> resolved = resolve(context, names, limit, errors);
        Set<InetAddress> own = new LinkedHashSet<>();
        for (String name : given) {
            resolved.getOrDefault(name, List.of()).stream()
                    .filter(address -> identifies(name, address))
                    .forEach(own::add);
        }
        List<String> asked = Stream.concat(given.stream().skip(1), own.stream().map(InetAddresses::toAddrString))
                .distinct()
                .limit(MAX_ALIASES)
                .toList();
        List<String> reported = client.maintenance()
                .assess(MaintenanceRequest.of(MaintenanceScope.host(given.get(0)))
                        .aliases(asked))
                .otherNames();
        reported.stream()
                .filter(InetAddresses::isInetAddress)
                .map(InetAddresses::forString)
                .forEach(own::add);
        return new HostAliases(
                others.stream()
                        .filter(host -> reported.contains(host.host())
                                || leadsOnlyTo(own, resolved.getOrDefault(host.host(), List.of())))
                        .toList(),
                names.stream()
                        .filter(name -> !resolved.containsKey(name) && !reported.contains(name))
                        .map(name -> errors.getOrDefault(name, name + ": no answer in time"))
                        .toList());
    }

    private static boolean identifies(String name, InetAddress address) {
        return InetAddresses.isInetAddress(name)
                || name.equals("localhost")
                || !(address.isAnyLocalAddress()
                        || address.isLinkLocalAddress()
                        || OF_EACH_HOST.contains(InetAddresses.toAddrString(address)));
    }

    /**
     * Returns whether a name resolves only to this host; a name for several hosts is not an alias. IPv4 and IPv6 are checked separately,
     * because the host's addresses of one family may be unknown.
     */
    private static boolean leadsOnlyTo(Set<InetAddress> own, List<InetAddress> addresses) {
        return addresses.stream()
                .collect(Collectors.groupingBy(address -> address.getAddress().length))
                .values()
                .stream()
                .anyMatch(own::containsAll);
    }

    /** Resolves the names in parallel, and omits those without an answer. Uses daemon threads, because a lookup cannot be interrupted. */
    private static Map<String, List<InetAddress>> resolve(
            Context context, List<String> names, Duration limit, Map<String, String> errors) {
        Map<String, List<InetAddress>> resolved = new ConcurrentHashMap<>();
        ExecutorService lookups = Executors.newFixedThreadPool(
                PARALLEL_LOOKUPS,
                new ThreadFactoryBuilder()
                        .setDaemon(true)
                        .setNameFormat("muster-names-%d")
                        .build());
        for (String name : names) {
            if (InetAddresses.isInetAddress(name)) {
                resolved.put(name, List.of(InetAddresses.forString(name)));
            } else {
                lookups.execute(() -> {
                    try {
                        resolved.put(name, context.addressesOf(name));
                    } catch (UnknownHostException e) {
                        errors.put(name, Objects.requireNonNullElse(e.getMessage(), name));
                    }
                });
            }
        }
        lookups.shutdown();
        try {
            lookups.awaitTermination(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Map<String, List<InetAddress>> answered = Map.copyOf(resolved);
        lookups.shutdownNow();
        return answered;
    }
}
