// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import dev.muster.client.Position;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import dev.muster.config.site.MirrorNames;
import dev.muster.config.system.SystemNames;
import dev.muster.core.name.ServiceName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Recognizes the instances that the mirrors of one cluster have written. It identifies them by their lease, because any
 * update of the metadata can delete their owner entry. Not thread-safe.
 *
 * <p>Only {@link #SERVICE} proves that a lease is a mirror's. The owner of an instance does not: if someone gave a
 * mirror's owner to one instance of a program by mistake, the mirror would remove all other instances with the same
 * lease.
 *
 * <p>Each lease of a mirror has a marker instance in that service until the lease expires. A mirror that takes over,
 * and the mirrors of other sites, read these markers.
 *
 * <p>If an update deletes {@code muster.owner} from a copy at one site, the mirror of another site can mistake that
 * copy for an original, and copy it again, until the entry is restored. This happens only if the role of that mirror
 * lacks {@code read:muster/mirror.lease}, or just after its start. While the entry is missing, {@code muster explain}
 * does not show the instance as a copy.
 */
final class MirrorLeases {
    /**
     * The service in which each mirror process registers an instance to learn its lease, because a client does not
     * expose the lease of its session.
     */
    static final ServiceName SERVICE = new ServiceName(SystemNames.NAMESPACE, MirrorNames.LEASES);

    private static final int MAX_LEASES = 1_024;

    /** A lease id with its epoch. After a restore, another program can get the id of a lease that the backup lacks. */
    private record Lease(long epochId, long id) {
        static Lease of(Position position, ServiceInstance instance) {
            return new Lease(position.epochId(), instance.listing().lease());
        }
    }

    /** The known leases of mirrors, oldest first. An ended lease stays, because the views of its copies may be behind. */
    private final Set<Lease> leases = new LinkedHashSet<>();

    /** Records the leases in a list of {@link #SERVICE}. Returns whether one of them is new. */
    boolean learn(ServiceSnapshot list) {
        boolean hasNew = false;
        for (ServiceInstance process : list.all()) {
            if (process.listing().lease() != 0) {
                Lease lease = Lease.of(list.position(), process);
                hasNew |= !leases.remove(lease);
                leases.add(lease);
            }
        }
        while (leases.size() > Math.max(MAX_LEASES, list.all().size())) {
            leases.remove(leases.iterator().next());
        }
        return hasNew;
    }

    /** Returns the instances of a list. Each one with the lease of a mirror gets an owner entry that marks it as the mirror's. */
    List<ServiceInstance> mark(ServiceSnapshot list) {
        return list.all().stream()
                .map(each -> leases.contains(Lease.of(list.position(), each)) ? InstanceCopier.marked(each) : each)
                .toList();
    }
}
