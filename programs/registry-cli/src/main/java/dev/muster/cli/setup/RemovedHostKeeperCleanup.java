// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.setup;

import dev.muster.cli.health.LostHostRemover;
import dev.muster.client.Consistency;
import dev.muster.client.HealthAdmin;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.host.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Forgets the units of hosts that have left the cluster. Stateless. */
final class RemovedHostKeeperCleanup {
    /**
     * How long to wait for the keepers' registrations to expire. A keeper whose access was just revoked stays registered until its
     * lease expires, which takes 10 s by default.
     */
    private static final Duration EXPIRY = Duration.ofSeconds(20);

    /** The host names that the registry accepts as the name of a keeper. On any other host, the keeper is not named after the host. */
    private static final Pattern NAME = Pattern.compile("(?!.*\\.\\.)[a-z0-9]([a-z0-9._-]*[a-z0-9])?");

    private RemovedHostKeeperCleanup() {}

    static void forget(MusterClient client, List<String> hosts, RetryWaiter waiting, Consumer<String> messages) {
        Deadline end = waiting.deadline(EXPIRY);
        for (String host : hosts) {
            String keeper = host.toLowerCase(Locale.ROOT);
            if (!NAME.matcher(keeper).matches()) {
                continue;
            }
            while (LostHostRemover.hasKeeper(client, keeper) && !end.isExpired()) {
                waiting.pause();
            }
            if (LostHostRemover.hasKeeper(client, keeper)) {
                messages.accept("warning: the removed host " + host
                        + " still has a keeper; after its end, run 'muster hosts forget " + keeper + "'");
            } else {
                LostHostRemover.forget(client, keeper);
            }
        }
    }

    /** Returns the keepers whose reports have these names or addresses. An address that several hosts have selects none of them. */
    static List<String> hostsAt(MusterClient client, List<String> aliases) {
        return aliases.stream()
                .map(alias -> keepersAt(client, alias))
                .filter(keepers -> keepers.size() == 1)
                .map(keepers -> keepers.get(0))
                .distinct()
                .toList();
    }

    private static List<String> keepersAt(MusterClient client, String alias) {
        try {
            return client.health().units(alias, "", Consistency.LINEARIZABLE).stream()
                    .map(HealthAdmin.Unit::host)
                    .distinct()
                    .toList();
        } catch (MusterException e) {
            // A name for ssh can be too long for a host name.
            if (e.reason() == MusterException.Reason.INVALID) {
                return List.of();
            }
            throw e;
        }
    }
}
