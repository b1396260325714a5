// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.registration;

import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import java.util.List;
import java.util.Optional;

/**
 * Finds the owner of a registered instance. A keeper registers itself and its units in one session, so the lease of an
 * instance identifies the host of its keeper. Thread-safe.
 */
final class InstanceOwners {
    private final MusterClient client;
    private final InstanceKey keeper;

    /** {@code keeper} is the key of this keeper's own instance. */
    InstanceOwners(MusterClient client, InstanceKey keeper) {
        this.client = client;
        this.keeper = keeper;
    }

    /** The other host that has registered the instance; empty if there is none. */
    Optional<String> otherHost(InstanceKey key) {
        return find(key).flatMap(this::host).filter(host -> !host.equals(keeper.id()));
    }

    /** A description of the host or process that has registered the instance; empty if it is not registered. */
    Optional<String> describeOwner(InstanceKey key) {
        return find(key)
                .map(instance -> host(instance)
                        .map(host -> "host " + host)
                        .orElseGet(() -> "the process at "
                                + instance.endpoints().stream()
                                        .findFirst()
                                        .map(Endpoint::address)
                                        .orElse("no address")));
    }

    private Optional<ServiceInstance> find(InstanceKey key) {
        try {
            return lookup(key, key.id()).stream().findFirst();
        } catch (MusterException e) {
            if (e.reason() == MusterException.Reason.INVALID) {
                // An invalid key has no owner. The registration itself reports the invalid key.
                return Optional.empty();
            }
            throw e;
        }
    }

    private Optional<String> host(ServiceInstance instance) {
        long lease = instance.listing().lease();
        return lease == 0
                ? Optional.empty()
                : lookup(keeper, "").stream()
                        .filter(each -> each.listing().lease() == lease)
                        .map(ServiceInstance::id)
                        .findFirst();
    }

    /** Looks up an instance of the key's service; all instances if the id is empty. */
    private List<ServiceInstance> lookup(InstanceKey key, String id) {
        return client.lookup(LookupQuery.of(key.service())
                        .namespace(key.namespace())
                        .id(id)
                        .withNotServing())
                .instances();
    }
}
