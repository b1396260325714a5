// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.setup;

import dev.muster.cli.output.Console;
import dev.muster.client.Listing;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.config.system.SystemNames;
import dev.muster.host.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Renews the lease of a keeper while the keeper is restarted, so that its units stay listed until the next keeper has moved them
 * to its own lease. Needs the principal of the running keeper. Not thread-safe.
 */
final class LeaseHold {
    /** How long a request waits for a leader. Half of a keeper's lease TTL, so that a failed request leaves time for another renewal. */
    static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);

    /**
     * How long to keep renewing the old lease after the next keeper has registered. Units that the next keeper has not moved to its
     * own lease by then are units that it no longer runs.
     */
    private static final Duration SUCCESSOR_TIME = Duration.ofSeconds(10);

    private static final Duration MAX_TIME = Duration.ofMinutes(3);
    private static final Pattern HOST = Pattern.compile("[a-z0-9](?:[a-z0-9_-]|\\.(?!\\.)){0,126}[a-z0-9]|[a-z0-9]");

    private final MusterClient client;
    private final String host;
    private final RetryWaiter waiting;
    private final Console console;

    LeaseHold(MusterClient client, String host, RetryWaiter waiting, Console console) {
        this.client = client;
        this.host = host;
        this.waiting = waiting;
        this.console = console;
    }

    /** The default of {@code muster keeper run --host}. */
    static String defaultHost() {
        try {
            String name = Files.readString(Path.of("/proc/sys/kernel/hostname"))
                    .strip()
                    .toLowerCase(Locale.ROOT);
            return HOST.matcher(name).matches() ? name : "host";
        } catch (IOException e) {
            return "host";
        }
    }

    /** Prints {@code holding} or {@code nothing to hold}, and returns when the lease is no longer needed. */
    void run() {
        Optional<Listing> keeper = begin();
        console.data(keeper.isPresent() ? "holding" : "nothing to hold");
        keeper.ifPresent(this::hold);
    }

    private Optional<Listing> begin() {
        try {
            return waiting.retry(LEADER_TIMEOUT, () -> listed().filter(this::renew));
        } catch (MusterException e) {
            // Only warns, even if the credential files are no longer the keeper's. An error would keep a script from
            // ever restarting the keeper.
            console.printMessage("warning: the units of host " + host + " may be unlisted while their keeper restarts,"
                    + " because its lease cannot be renewed: " + e.detail());
            return Optional.empty();
        }
    }

    private void hold(Listing first) {
        Deadline end = waiting.deadline(MAX_TIME);
        Optional<Deadline> successor = Optional.empty();
        Listing held = first;
        while (!end.isExpired() && successor.filter(Deadline::isExpired).isEmpty()) {
            waiting.pause();
            try {
                boolean hasInstances = renew(held);
                Listing now = listed().orElse(held);
                if (now.incarnation() == held.incarnation() && now.lease() != held.lease()) {
                    // The same keeper has lost its session, and has registered again.
                    held = now;
                } else if (!hasInstances) {
                    return;
                } else if (now.incarnation() != held.incarnation() && successor.isEmpty()) {
                    successor = Optional.of(waiting.deadline(SUCCESSOR_TIME));
                }
            } catch (MusterException e) {
                if (e.reason() == MusterException.Reason.LEASE_UNKNOWN) {
                    return;
                }
                if (!RetryWaiter.isTemporary(e)) {
                    throw e;
                }
            }
        }
    }

    /** Renews the lease, and returns whether it still has instances. */
    private boolean renew(Listing keeper) {
        return client.cluster().renewLease(keeper.lease()).orElse(0) > 0;
    }

    private Optional<Listing> listed() {
        LookupQuery query = LookupQuery.of(SystemNames.KEEPERS)
                .namespace(SystemNames.NAMESPACE)
                .id(host)
                .withNotServing();
        return client.lookup(query).instances().stream()
                .map(ServiceInstance::listing)
                .filter(listing -> listing.lease() != 0)
                .findFirst();
    }
}
