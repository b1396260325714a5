// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.legacy;

import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.LockAdmin;
import dev.muster.client.LockRequest;
import dev.muster.client.LockStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.ServiceInstance;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Reads and removes the instances that represent locks. Thread-safe. */
public final class InstanceLockAdmin implements LockAdmin {
    private final MusterClient client;

    public InstanceLockAdmin(MusterClient client) {
        this.client = client;
    }

    @Override
    public Stream<LockStatus> list() {
        return client.services(LockInstances.NAMESPACE, Consistency.LINEARIZABLE)
                .map(service -> lookup(service.service()))
                .flatMap(found -> found.instances().stream().map(holder -> status(found, holder)));
    }

    @Override
    public Duration revoke(String name, boolean now) {
        ServiceInstance holder = lookup(LockRequest.of(name).name()).instances().stream()
                .findAny()
                .orElseThrow(() -> new MusterException(
                        Reason.NOT_FOUND, Fate.NOT_APPLIED, "lock " + name + ": free (expected: one that is held)"));
        if (!now) {
            throw new MusterException(
                    Reason.UNSUPPORTED,
                    Fate.NOT_APPLIED,
                    "lock " + name
                            + ": below feature level 4 the next holder does not wait for the present one; stop the"
                            + " holder and revoke the lock with 'now', or run 'muster upgrade finish'");
        }
        client.writeDirect(new Change.Deregister(holder.key(), holder.listing().incarnation()));
        return Duration.ZERO;
    }

    private LookupResult lookup(String name) {
        return client.lookup(LookupQuery.of(name)
                .namespace(LockInstances.NAMESPACE)
                .id(LockInstances.HOLDER)
                .withNotServing());
    }

    private static LockStatus status(LookupResult found, ServiceInstance holder) {
        return new LockStatus(
                holder.service(),
                holder.metadata().getOrDefault(LockInstances.OWNER, ""),
                LockInstances.token(
                        found.position().epochOrdinal(), holder.listing().incarnation()),
                holder.listing().registeredAt(),
                false,
                false,
                Optional.empty(),
                OptionalInt.empty());
    }
}
