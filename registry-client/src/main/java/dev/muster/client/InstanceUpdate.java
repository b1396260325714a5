// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import dev.muster.reserved.ReservedNames;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Changes to some properties of an instance; the others stay as they are. For example
 * {@code InstanceUpdate.none().status(DRAINING).weight(10)}.
 *
 * <p>Immutable: each method that takes a value returns a modified copy.
 */
public final class InstanceUpdate {
    private static final InstanceUpdate NONE = new InstanceUpdate(null, false, null, null, Set.of());

    private final @Nullable InstanceStatus status;
    private final boolean drain;
    private final @Nullable Integer weight;
    private final @Nullable Map<String, String> metadata;
    private final Set<String> removed;

    private InstanceUpdate(
            @Nullable InstanceStatus status,
            boolean drain,
            @Nullable Integer weight,
            @Nullable Map<String, String> metadata,
            Set<String> removed) {
        this.status = status;
        this.drain = drain;
        this.weight = weight;
        this.metadata = metadata;
        this.removed = removed;
    }

    /** Returns an update that changes nothing. */
    public static InstanceUpdate none() {
        return NONE;
    }

    /** Returns a copy that also changes the status. */
    public InstanceUpdate status(InstanceStatus newStatus) {
        return new InstanceUpdate(Objects.requireNonNull(newStatus, "status"), false, weight, metadata, removed);
    }

    /**
     * Like {@code status(DRAINING)}, but the registry always treats it as a deliberate drain by the caller.
     *
     * <p>A plain {@code status(DRAINING)} is ambiguous in two cases. If the update also has metadata and an
     * {@linkplain Change.Update expected revision}, the registry may assume that the caller only writes back the {@code DRAINING} that it
     * has read, for example during {@linkplain MaintenanceAdmin maintenance}, and stores no drain. If the update has an incarnation but
     * no expected revision, the registry may treat it as an update by the instance's own process.
     */
    public InstanceUpdate drain() {
        return new InstanceUpdate(InstanceStatus.DRAINING, true, weight, metadata, removed);
    }

    /**
     * Returns a copy that also changes the weight, 0 to 65535. A {@link Registration} accepts only 1 to 65535.
     *
     * @throws IllegalArgumentException if the weight is out of range
     */
    public InstanceUpdate weight(int newWeight) {
        return new InstanceUpdate(status, drain, ServiceInstance.checkWeight(newWeight), metadata, removed);
    }

    /**
     * Returns a copy that also replaces the metadata. Entries that begin with {@code muster.}, such as a check,
     * stay unless the update has an {@linkplain Change.Update expected revision}; {@link #removeMetadata} removes them.
     */
    public InstanceUpdate metadata(Map<String, String> all) {
        return new InstanceUpdate(status, drain, weight, ServiceInstance.checkMetadata(all), removed);
    }

    /**
     * Returns a copy that also removes the metadata entries with these keys, also those that begin with {@code muster.}. Keys that the
     * instance does not have are ignored. Removing {@code muster.check} also removes the result of that check. The
     * registry accepts up to 64 keys, and none that the same update sets.
     */
    public InstanceUpdate removeMetadata(String... keys) {
        Set<String> all = new TreeSet<>(removed);
        for (String key : Objects.requireNonNull(keys, "keys")) {
            all.add(Objects.requireNonNull(key, "metadata key"));
        }
        return new InstanceUpdate(status, drain, weight, metadata, Collections.unmodifiableSet(all));
    }

    /** Returns the new status; empty if the status does not change. */
    public Optional<InstanceStatus> status() {
        return Optional.ofNullable(status);
    }

    /** Returns whether {@link #drain} has set the status. */
    public boolean isDrain() {
        return drain;
    }

    /** Returns the new weight; empty if the weight does not change. */
    public OptionalInt weight() {
        return weight == null ? OptionalInt.empty() : OptionalInt.of(weight);
    }

    /** Returns the new metadata; empty if the metadata does not change. */
    public Optional<Map<String, String>> metadata() {
        return Optional.ofNullable(metadata);
    }

    /** Returns the keys of the metadata entries to remove, in order. */
    public Set<String> removedMetadata() {
        return removed;
    }

    /**
     * Returns a copy of the instance with this update applied. New metadata keeps the entries that begin with {@code muster.}, as in an
     * update without an expected revision.
     */
    public ServiceInstance applyTo(ServiceInstance instance) {
        ServiceInstance updated = status == null ? instance : instance.status(status);
        updated = weight == null ? updated : updated.weight(weight);
        Map<String, String> entries = new TreeMap<>(instance.metadata());
        if (metadata != null) {
            entries.keySet().removeIf(key -> !key.startsWith(ReservedNames.METADATA_PREFIX));
            entries.putAll(metadata);
        }
        entries.keySet().removeAll(removed);
        if (removed.contains(ReservedNames.CHECK)) {
            entries.remove(ReservedNames.CHECK_RESULT);
        }
        return updated.metadata(entries);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof InstanceUpdate that
                && status == that.status
                && drain == that.drain
                && Objects.equals(weight, that.weight)
                && Objects.equals(metadata, that.metadata)
                && removed.equals(that.removed);
    }

    @Override
    public int hashCode() {
        return Objects.hash(status, drain, weight, metadata, removed);
    }

    @Override
    public String toString() {
        return "status=" + status + " weight=" + weight + " metadata=" + metadata
                + (removed.isEmpty() ? "" : " remove=" + removed) + (drain ? " drain" : "");
    }
}
