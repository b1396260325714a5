// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.JsonFields;
import dev.muster.client.Change;
import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.MemoryQuota;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import java.util.List;

/**
 * Deregisters all instances of a service. Each removal names the incarnation that the user was asked about, so a process that has
 * registered since then stays. Not thread-safe.
 */
record ServiceRemoval(Context context, MusterClient client) {
    /** The maximum number of changes in a batch. Even with the longest names, such a batch stays below the size limit for batches. */
    private static final int BATCH_SIZE = 128;

    private static final double NEARLY_FULL = 15.0 / 16;

    void run(String service, boolean confirmed) {
        String namespace = context.settings().namespaceOrDefault();
        String name = namespace + "/" + service;
        List<ServiceInstance> instances = instances(service);
        if (instances.isEmpty()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    name + " has no instances: "
                            + SimilarServices.suggest(client, namespace, service)
                                    .orElse("'muster services ls' lists the services"));
        }
        describe(name, instances);
        warnOfFullQuota();
        if (!confirmed && !context.console().confirms("Remove " + name + "?")) {
            throw new CliException(ExitCode.REFUSED, "nothing was changed: confirm it with --yes");
        }
        int removed = removeAll(instances);
        context.output()
                .result(
                        "removed " + count(removed) + " of " + name,
                        List.of(Integer.toString(removed)),
                        () -> new JsonFields()
                                .text("namespace", namespace)
                                .text("service", service)
                                .number("removed", removed)
                                .toObject());
        mentionRest(service);
    }

    private List<ServiceInstance> instances(String service) {
        return client.lookup(LookupQuery.of(service).withNotServing()).instances();
    }

    private void describe(String name, List<ServiceInstance> instances) {
        long up = instances.stream()
                .filter(instance -> instance.status() == InstanceStatus.UP)
                .count();
        long leased = instances.stream()
                .filter(instance -> instance.listing().lease() != 0)
                .count();
        context.output()
                .printMessage(name + " has " + count(instances.size()) + ": " + up + " up, " + leased + " with a lease"
                        + (leased == 0 ? "" : "; a process that still runs registers its instances again"));
    }

    private void warnOfFullQuota() {
        try {
            MemoryQuota quota = client.cluster().quota();
            if (quota.bytes() > 0 && quota.usedBytes() > NEARLY_FULL * quota.bytes()) {
                context.output()
                        .printMessage("warning: the memory quota is " + quota.usedBytes() * 100 / quota.bytes()
                                + " % full; a running leak can take the freed room, so that this service cannot return;"
                                + " stop the leak first ('muster quota get --by namespace')");
            }
        } catch (MusterException e) {
            if (e.reason() != MusterException.Reason.PERMISSION_DENIED) {
                context.output()
                        .printMessage("warning: it is not known whether the memory quota is full: " + e.detail());
            }
        }
    }

    private int removeAll(List<ServiceInstance> instances) {
        int removed = 0;
        for (int from = 0; from < instances.size(); from += BATCH_SIZE) {
            try {
                removed += remove(instances.subList(from, Math.min(from + BATCH_SIZE, instances.size())));
            } catch (MusterException e) {
                if (removed > 0) {
                    context.output()
                            .printMessage("warning: stopped after at least " + count(removed)
                                    + "; repeat the command for the rest");
                }
                throw e;
            }
        }
        return removed;
    }

    /**
     * Deregisters a batch and returns how many were removed. An instance that has left or was replaced fails the whole batch, which is then
     * retried in halves.
     */
    private int remove(List<ServiceInstance> batch) {
        try {
            client.writeAllDirect(batch.stream()
                    .<Change>map(instance -> new Change.Deregister(
                            instance.key(), instance.listing().incarnation()))
                    .toList());
            return batch.size();
        } catch (MusterException e) {
            if (e.reason() != MusterException.Reason.NOT_FOUND && e.reason() != MusterException.Reason.CONFLICT) {
                throw e;
            }
            int half = batch.size() / 2;
            return half == 0 ? 0 : remove(batch.subList(0, half)) + remove(batch.subList(half, batch.size()));
        }
    }

    private void mentionRest(String service) {
        try {
            int rest = instances(service).size();
            if (rest > 0) {
                context.output()
                        .printMessage("warning: the service has " + count(rest)
                                + " again; stop what registers them, and repeat the command");
            }
        } catch (MusterException e) {
            context.output()
                    .printMessage("warning: it is not known whether the service has instances again: " + e.detail());
        }
    }

    private static String count(int instances) {
        return instances + (instances == 1 ? " instance" : " instances");
    }
}
