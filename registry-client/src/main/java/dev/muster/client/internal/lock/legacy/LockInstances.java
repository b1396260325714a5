// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.legacy;

import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.ServiceInstance;
import java.util.List;

/**
 * Defines how the legacy protocol represents a lock as a registered instance. For example, the lock {@code jobs} is the instance
 * {@code holder} of the service {@code jobs} in the namespace {@code locks}. Stateless.
 */
public final class LockInstances {
    public static final String NAMESPACE = "locks";
    public static final String HOLDER = "holder";

    /** The metadata of the instance that says who holds the lock. */
    static final String OWNER = "owner";

    private LockInstances() {}

    /**
     * Returns the instance that represents a lock. It has a dummy endpoint, because an instance needs one: the host shows where the
     * lock is held, and nothing listens on the port.
     */
    static ServiceInstance holder(String lock, String owner, String host) {
        return ServiceInstance.of(new InstanceKey(NAMESPACE, lock, HOLDER))
                .endpoints(List.of(new Endpoint("lock", "none", host, 1)))
                .metadata(OWNER, owner);
    }

    /** Computes the fencing token. It always rises, because incarnations rise within an epoch, and each restore begins a higher epoch. */
    static long token(long epochOrdinal, long incarnation) {
        return (epochOrdinal << 48) + incarnation;
    }
}
