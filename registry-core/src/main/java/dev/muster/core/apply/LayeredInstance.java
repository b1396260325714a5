// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.catalog.SystemMetadata;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.reserved.ReservedNames;
import dev.muster.v1.Instance;
import dev.muster.v1.Overrides;
import dev.muster.v1.Status;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A mutable instance that a command is changing, in three layers: its own values, which its process or health check has set; the
 * overrides of other callers; and maintenance. The catalog stores the effective values, and keeps the own values that they hide in
 * {@link Overrides}. Below feature level 5 there is only the first layer.
 *
 * <p>A weight or an entry of the metadata that somebody else has set stays until the process itself changes that value. A drain stays until
 * somebody else sets a status. Entries of {@link SystemMetadata} have only one layer. Not thread-safe.
 */
final class LayeredInstance {
    /** The instance with its own status, and with the effective weight and metadata. */
    private final Instance.Builder instance;

    private final Overrides.Builder overrides;

    LayeredInstance(Instance stored) {
        overrides = stored.getOverrides().toBuilder().clearOwnStatus();
        instance = stored.toBuilder().clearOverrides();
        if (overrides.getMaintenance() || overrides.hasDrainedBy() || overrides.getSuspected()) {
            instance.setStatus(stored.getOverrides().getOwnStatus());
        }
    }

    static LayeredInstance of(InstanceRecord record) {
        return new LayeredInstance(record.toInstance());
    }

    /** Returns the layers after the same process has registered again as {@code requested}, carrying over those that still apply. */
    LayeredInstance registeredAgain(Instance requested) {
        LayeredInstance next = new LayeredInstance(requested);
        next.overrides.setMaintenance(overrides.getMaintenance());
        if (requested.getLease() == 0) {
            return next;
        }
        if (overrides.hasDrainedBy()) {
            next.drain(overrides.getDrainedBy());
        }
        if (overrides.hasOwnWeight() && overrides.getOwnWeight() == requested.getWeight()) {
            next.overrideWeight(instance.getWeight());
        }
        if (overrides.getMetadataChanged()) {
            next.overrideMetadata(withEntriesOfOthers(requested.getMetadataMap()));
        }
        return next;
    }

    Status ownStatus() {
        return instance.getStatus();
    }

    /**
     * Sets the instance's own status, which overrides can hide. This also clears the suspicion that its process has crashed, because an
     * explicit status is more reliable.
     */
    void setOwnStatus(Status status) {
        instance.setStatus(status);
        overrides.clearSuspected();
    }

    /**
     * Sets whether the instance's process is suspected of having crashed, which shows a serving instance as DOWN. A drain or
     * maintenance clears the suspicion.
     */
    void setSuspected(boolean suspected) {
        overrides.setSuspected(suspected);
    }

    void drain(String actor) {
        if (!overrides.hasDrainedBy()) {
            overrides.setDrainedBy(actor);
        }
    }

    void endDrain() {
        overrides.clearDrainedBy();
    }

    void setOwnWeight(int weight) {
        instance.setWeight(weight);
        overrides.clearOwnWeight();
    }

    void overrideWeight(int weight) {
        int own = overrides.hasOwnWeight() ? overrides.getOwnWeight() : instance.getWeight();
        setOwnWeight(weight);
        if (own != weight) {
            overrides.setOwnWeight(own);
        }
    }

    /** The effective metadata, including overrides. */
    Map<String, String> metadata() {
        return instance.getMetadataMap();
    }

    /** The metadata as the process knows it. */
    Map<String, String> ownMetadata() {
        Map<String, String> own = new TreeMap<>(metadata());
        if (overrides.getMetadataChanged()) {
            own.keySet().removeIf(key -> !SystemMetadata.isKey(key));
            own.putAll(overrides.getOwnMetadataMap());
        }
        return own;
    }

    void setOwnMetadata(Map<String, String> own) {
        setMetadata(own, overrides.getMetadataChanged() ? withEntriesOfOthers(own) : own);
    }

    void overrideMetadata(Map<String, String> metadata) {
        setMetadata(ownMetadata(), metadata);
    }

    private void setMetadata(Map<String, String> own, Map<String, String> counting) {
        Map<String, String> hidden = userEntries(own);
        boolean differs = !hidden.equals(userEntries(counting));
        overrides.setMetadataChanged(differs).clearOwnMetadata().putAllOwnMetadata(differs ? hidden : Map.of());
        instance.clearMetadata().putAllMetadata(counting);
    }

    /** Merges new own metadata with the overrides: each entry that the process has not changed keeps its effective value. */
    private Map<String, String> withEntriesOfOthers(Map<String, String> own) {
        Map<String, String> before = overrides.getOwnMetadataMap();
        Set<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(userEntries(metadata()).keySet());
        Map<String, String> merged = new TreeMap<>(own);
        for (String key : keys) {
            if (Objects.equals(own.get(key), before.get(key))) {
                merged.compute(key, (same, unchanged) -> metadata().get(key));
            }
        }
        return merged;
    }

    static Map<String, String> userEntries(Map<String, String> metadata) {
        Map<String, String> entries = new TreeMap<>(metadata);
        entries.keySet().removeIf(SystemMetadata::isKey);
        return entries;
    }

    /** Returns the instance to store, with the overrides and any maintenance in the draft applied. Call it only once. */
    Instance build(Draft draft, InstanceName key) {
        boolean covered = isCovered(draft, key);
        if (overrides.getMaintenance() && !covered && needsProbe(draft)) {
            instance.setStatus(Status.STATUS_STARTING);
        }
        boolean byOthers = overrides.hasDrainedBy() || overrides.hasOwnWeight() || overrides.getMetadataChanged();
        overrides.setMaintenance(covered).setRestored(byOthers && overrides.getRestored());
        if (covered || overrides.hasDrainedBy()) {
            overrides.setOwnStatus(instance.getStatus()).clearSuspected();
            instance.setStatus(Status.STATUS_DRAINING);
        } else if (overrides.getSuspected()) {
            overrides.setOwnStatus(instance.getStatus());
            instance.setStatus(Status.STATUS_DOWN);
        }
        if (draft.rules().past().hasOverrides()) {
            // Validate the merged metadata: each layer is valid, but together they can be too large.
            draft.rules().instances().storedMetadata(metadata());
        }
        return (covered || byOthers || overrides.getSuspected() ? instance.setOverrides(overrides) : instance).build();
    }

    private boolean isCovered(Draft draft, InstanceName key) {
        return !draft.maintenance.isEmpty()
                && draft.maintenance.covering(InstanceRecord.of(key, instance.build())) != null;
    }

    /**
     * Whether the instance has to return to STARTING when its maintenance ends. Checkers record results for a draining instance but set
     * no status, so its own status dates from before the maintenance. In STARTING, its checker probes it at once, and nobody calls it
     * before that. If no checker runs, only a recorded result can have outdated the status.
     */
    private boolean needsProbe(Draft draft) {
        if (!SystemMetadata.isChecked(instance) || ownStatus() == Status.STATUS_DRAINING) {
            return false;
        }
        return instance.containsMetadata(ReservedNames.CHECK_RESULT)
                ? ownStatus() != Status.STATUS_DOWN
                : ownStatus() == Status.STATUS_DOWN || hasCheckers(draft);
    }

    private static boolean hasCheckers(Draft draft) {
        for (ServiceEntry service :
                draft.catalog.servicesAfter(ServiceName.SYSTEM_NAMESPACE, ReservedNames.CHECKER_PREFIX)) {
            if (!service.namespace().equals(ServiceName.SYSTEM_NAMESPACE)
                    || !service.service().startsWith(ReservedNames.CHECKER_PREFIX)) {
                break;
            }
            if (service.size() > 0) {
                return true;
            }
        }
        return false;
    }
}
