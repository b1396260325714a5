// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.setup;

import dev.muster.cli.access.PrincipalProvisioner;
import dev.muster.client.Credential;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.FleetAdmin;
import dev.muster.client.LeaseStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.Principal;
import dev.muster.config.system.SystemNames;
import dev.muster.host.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Revokes the shared certificate {@code keeper}, which {@code hosts.sh up} gives to all hosts, once it is unused. It counts as used
 * while its principal has a lease, or while a lost keeper may return with it. A client that only reads has no lease, so its use of the
 * certificate is not detected. Not thread-safe.
 */
final class SharedKeeperCertificate {
    private static final String NAME = "keeper";
    /**
     * How long to wait for old leases to expire. Covers the time for which {@link LeaseHold} renews a lease after a restart, and the
     * default TTL of a keeper.
     */
    private static final Duration EXPIRY_TIMEOUT = Duration.ofSeconds(30);

    private static final int MAX_NAMED_USERS = 10;

    private final MusterClient client;
    private final RetryWaiter waiting;

    SharedKeeperCertificate(MusterClient client, RetryWaiter waiting) {
        this.client = client;
        this.waiting = waiting;
    }

    /**
     * Revokes the certificate unless it is in use, and returns a message that says whether it was revoked. Empty if the certificate
     * identifies no principal.
     */
    Optional<String> retire() {
        return PrincipalProvisioner.ownerOf(NAME, client.access().list()).map(owner -> {
            SortedSet<String> users = users(owner.name());
            return users.isEmpty() ? revoke(owner) : stays(users);
        });
    }

    private SortedSet<String> users(String principal) {
        Deadline end = waiting.deadline(EXPIRY_TIMEOUT);
        while (true) {
            // Reads keepers, leases and losses in this order, so that a keeper that expires between two reads appears
            // in one of them.
            Map<Long, String> hosts = hostsByLease();
            List<LeaseStatus> leases = client.cluster()
                    .leases()
                    .filter(lease -> lease.principal().equals(principal))
                    .filter(lease -> lease.instances() > 0 || !lease.held())
                    .toList();
            SortedSet<String> users = lostKeepers(principal);
            leases.stream()
                    .filter(lease -> hosts.containsKey(lease.id()))
                    .forEach(lease -> users.add("the keeper of host " + hosts.get(lease.id())));
            // Waits for unknown leases to expire: only that distinguishes the leftover lease of a restarted keeper from
            // that of a live client.
            boolean isOver = end.isExpired();
            leases.stream()
                    .filter(lease -> !hosts.containsKey(lease.id()))
                    .filter(lease -> isOver || isOfAnotherProgram(lease))
                    .forEach(lease -> users.add(describe(lease)));
            if (leases.isEmpty() || !users.isEmpty()) {
                return users;
            }
            waiting.pause();
        }
    }

    private static boolean isOfAnotherProgram(LeaseStatus lease) {
        return lease.instances() > 0 && !lease.clientName().equals("muster-keeper");
    }

    private static String describe(LeaseStatus lease) {
        return (lease.clientName().isEmpty() ? "a client" : "client " + lease.clientName()) + " (lease " + lease.id()
                + (lease.example().isEmpty() ? "" : " with " + lease.example()) + ")";
    }

    private Map<Long, String> hostsByLease() {
        Map<Long, String> hosts = new HashMap<>();
        client.lookup(LookupQuery.of(SystemNames.KEEPERS)
                        .namespace(SystemNames.NAMESPACE)
                        .withNotServing())
                .instances()
                .forEach(keeper -> hosts.put(keeper.listing().lease(), keeper.id()));
        return hosts;
    }

    /** Describes the lost keepers that may return with this principal. A host in maintenance is expected to return, so it counts. */
    private SortedSet<String> lostKeepers(String principal) {
        return client.fleet().losses(SystemNames.NAMESPACE, SystemNames.KEEPERS, "").entries().stream()
                .filter(loss -> loss.acknowledgedBy().isEmpty() || loss.inMaintenance())
                .filter(loss -> !hadAnotherPrincipal(loss, principal))
                .map(loss -> "the lost keeper of host " + loss.key().id() + " (if it will not return, run: muster"
                        + " --namespace muster losses acknowledge keeper/"
                        + loss.key().id() + ")")
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns whether the lost keeper last registered with another principal. False if the event log does not say. */
    private boolean hadAnotherPrincipal(FleetAdmin.Loss loss, String principal) {
        EventQuery registrations = EventQuery.all()
                .namespace(SystemNames.NAMESPACE)
                .service(SystemNames.KEEPERS)
                .id(loss.key().id())
                .types(EventType.INSTANCE_REGISTERED, EventType.INSTANCE_REPLACED)
                .newestFirst(true);
        return client.events()
                .list(registrations)
                .findFirst()
                .filter(event -> event.actor().contains("@") && !event.actor().startsWith(principal + "@"))
                .isPresent();
    }

    private String revoke(Principal owner) {
        if (owner.credentials().size() == 1) {
            client.access().deletePrincipal(owner.name());
            return "the shared certificate keeper is revoked, and principal " + owner.name() + " is deleted";
        }
        for (Credential credential : owner.credentials()) {
            if (credential.certificate().equals(Optional.of(NAME))) {
                client.access().revokeCredential(owner.name(), credential.id());
            }
        }
        return "the shared certificate keeper is revoked; principal " + owner.name() + " keeps its other credentials";
    }

    private static String stays(SortedSet<String> users) {
        String named = users.stream().limit(MAX_NAMED_USERS).collect(Collectors.joining(", "));
        return "the shared certificate keeper stays valid, because its principal is in use: "
                + named.replaceAll("\\p{Cntrl}", "?")
                + (users.size() > MAX_NAMED_USERS ? ", and " + (users.size() - MAX_NAMED_USERS) + " more" : "");
    }
}
