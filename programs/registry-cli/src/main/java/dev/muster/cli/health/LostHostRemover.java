// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.health;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ExitCode;
import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.config.system.SystemNames;
import dev.muster.config.system.UnitNames;
import java.util.List;

/** Removes a host that is permanently gone from the registry's lists of units and of open problems. Stateless. */
public final class LostHostRemover {
    private static final int BATCH = 128;

    private LostHostRemover() {}

    /** Returns whether the keeper of a host is registered. */
    public static boolean hasKeeper(MusterClient client, String host) {
        return !client.lookup(own(SystemNames.KEEPERS).id(host)).instances().isEmpty();
    }

    /**
     * Deletes what the keeper of a host has published, and acknowledges its loss. Returns whether the registry has known the host.
     *
     * @throws CliException if the keeper is registered
     */
    public static boolean forget(MusterClient client, String host) {
        LookupResult keepers = client.lookup(own(SystemNames.KEEPERS).id(host));
        if (!keepers.instances().isEmpty()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the keeper of " + host
                            + " is registered (expected: a host that is lost); stop it, or wait until its lease has expired");
        }
        List<Change> deletions = client.lookup(own(UnitNames.service(host))).instances().stream()
                .map(ServiceInstance::key)
                .<Change>map(Change::deregister)
                .toList();
        for (int first = 0; first < deletions.size(); first += BATCH) {
            client.writeAllDirect(deletions.subList(first, Math.min(deletions.size(), first + BATCH)));
        }
        return acknowledge(client, host, keepers) || !deletions.isEmpty();
    }

    private static boolean acknowledge(MusterClient client, String host, LookupResult keepers) {
        InstanceKey keeper = InstanceKey.of(SystemNames.NAMESPACE, SystemNames.KEEPERS, host);
        boolean isLost = client.fleet().losses(SystemNames.NAMESPACE, SystemNames.KEEPERS, "").entries().stream()
                .anyMatch(loss -> loss.key().equals(keeper));
        if (isLost) {
            client.fleet().acknowledge(List.of(keeper), keepers.position());
        }
        return isLost;
    }

    private static LookupQuery own(String service) {
        return LookupQuery.of(service).namespace(SystemNames.NAMESPACE).withNotServing();
    }
}
