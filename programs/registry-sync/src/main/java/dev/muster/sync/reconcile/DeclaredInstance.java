// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

import dev.muster.client.InstanceKey;
import dev.muster.client.ServiceInstance;

/**
 * An instance that should be in the registry according to some source, such as a service file. If the instance is already registered, the
 * implementation decides which of the registered values are kept. Implementations are immutable.
 */
public interface DeclaredInstance {
    /**
     * Returns the instance to register if the registry has none with this instance key. The result names its {@link Owner}, has the key
     * in the form in which the registry lists it, and has a weight other than 0.
     */
    ServiceInstance fresh();

    /** The key of {@link #fresh}. */
    default InstanceKey key() {
        return fresh().key();
    }

    /** Returns the instance that replaces a listed one with the same key. Idempotent: applied to its own result, it changes nothing. */
    ServiceInstance over(ServiceInstance listed);
}
