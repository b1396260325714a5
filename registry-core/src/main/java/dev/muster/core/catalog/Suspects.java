// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.catalog;

import dev.muster.core.collect.OrderedMap;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The instances that are {@linkplain InstanceRecord#isSuspected suspected}. This index is derived from the catalog, and
 * is not stored. Immutable.
 */
public final class Suspects {
    /**
     * Maximum number of suspected instances, which keeps commands that raise or lift suspicions short. Further
     * instances serve until their lease ends.
     */
    public static final int MAX = 1_000;

    static final Suspects NONE = new Suspects(OrderedMap.empty());

    private final OrderedMap<InstanceName, InstanceRecord> instances;

    private Suspects(OrderedMap<InstanceName, InstanceRecord> instances) {
        this.instances = instances;
    }

    public int size() {
        return instances.size();
    }

    /** All suspected instances, ordered by key. */
    public Iterable<InstanceRecord> all() {
        return instances.values();
    }

    /** Returns the suspected instances of the service in a new list, ordered by id. */
    public List<InstanceRecord> of(ServiceName service) {
        List<InstanceRecord> found = new ArrayList<>();
        for (InstanceRecord instance : instances.valuesFrom(new InstanceName(service, ""))) {
            if (!instance.service().equals(service)) {
                break;
            }
            found.add(instance);
        }
        return found;
    }

    Suspects with(InstanceRecord added) {
        return added.isSuspected() ? new Suspects(instances.put(added.key(), added)) : this;
    }

    Suspects without(@Nullable InstanceRecord removed) {
        return removed != null && removed.isSuspected() ? new Suspects(instances.remove(removed.key())) : this;
    }
}
