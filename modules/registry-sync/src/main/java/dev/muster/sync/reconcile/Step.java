// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.ServiceInstance;
import java.util.Optional;

/**
 * The change of one instance. Immutable.
 *
 * @param change what to write
 * @param before the listed instance; empty if it is new
 * @param after the instance as it is wanted; empty if it is removed
 */
public record Step(Change change, Optional<ServiceInstance> before, Optional<ServiceInstance> after) {
    /** In the order of execution, so that a service does not become empty on the way. */
    public enum Kind {
        ADD,
        CHANGE,
        REMOVE
    }

    public Kind kind() {
        if (before.isEmpty()) {
            return Kind.ADD;
        }
        return after.isEmpty() ? Kind.REMOVE : Kind.CHANGE;
    }

    public InstanceKey key() {
        return change.key();
    }

    /** Whether a further comparison has to follow; see {@link ZeroWeight}. */
    boolean isPartial() {
        return change instanceof Change.Register register && !after.equals(Optional.of(register.instance()));
    }

    /** Whether the registry would execute the change although the instance has been updated since it was read. */
    boolean ignoresUpdates() {
        return before.isPresent() && !(change instanceof Change.Update);
    }
}
