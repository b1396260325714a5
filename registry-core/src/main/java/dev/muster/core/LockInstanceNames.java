// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;

/**
 * The names of locks. A lock is the instance {@code holder} of a service in
 * the namespace {@code locks}.
 */
public final class LockInstanceNames {
    public static final String NAMESPACE = ServiceName.LOCKS_NAMESPACE;
    public static final String HOLDER = "holder";

    /** The metadata key whose value describes the holder. */
    public static final String OWNER = "owner";

    /**
     * The id of the lease that represents the pause after a restore, in which no lock is granted. Other leases have a revision as their
     * id, and no revision is that high.
     */
    public static final long PAUSE_LEASE = 1L << 48;

    private LockInstanceNames() {}

    /** Returns the name of the instance that represents a lock. The lock name must be in lower case. */
    public static InstanceName key(String name) {
        return new InstanceName(new ServiceName(NAMESPACE, name), HOLDER);
    }

    public static boolean isLock(InstanceName key) {
        return key.service().namespace().equals(NAMESPACE) && key.id().equals(HOLDER);
    }

    /** Whether clients use the service as a lock. Such services are listed only when their namespace is requested. */
    public static boolean isLock(ServiceEntry service) {
        return service.namespace().equals(NAMESPACE) && service.size() == 1 && service.instance(HOLDER) != null;
    }
}
