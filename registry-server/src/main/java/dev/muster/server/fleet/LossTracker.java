// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import dev.muster.config.site.MirrorNames;
import dev.muster.config.system.SystemNames;
import dev.muster.core.maintenance.Scope;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.server.history.KeeperReport;
import dev.muster.v1.Event;
import dev.muster.v1.ExplanationReason;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tracks the lost instances that follow from a series of events. It can contain a loss for an instance that is still registered,
 * because a keeper's report can arrive before the removal; {@link VisibleFleet} filters such losses out. Not thread-safe.
 */
final class LossTracker {
    /**
     * The service whose instances mark the leases of mirrors. They are not losses: they expire after each change of the active mirror,
     * and their ids never return.
     */
    private static final ServiceName MIRROR_LEASES = new ServiceName(SystemNames.NAMESPACE, MirrorNames.LEASES);

    private final int capacity;

    /** The losses by instance, oldest first. */
    private final Map<InstanceName, Loss> byName = new LinkedHashMap<>();

    /** The ids of the leases that lost keepers had, the oldest one first. */
    private final Set<Long> keeperLeases = new LinkedHashSet<>();

    private final Interner<String> texts = Interners.newWeakInterner();
    /** The losses that a new instance can replace. */
    private final InstancesByTime replaceable = new InstancesByTime();

    private int weight;
    private long droppedUntil;

    LossTracker(int capacity) {
        this.capacity = capacity;
    }

    /**
     * Applies an event about an instance.
     *
     * @param last supplies the last known hosts, zone and version of the instance
     * @param isPlanned whether the event has happened during its maintenance
     */
    void add(InstanceName name, Event event, long time, Supplier<InstancePlacement> last, boolean isPlanned) {
        switch (event.getType()) {
            case EVENT_TYPE_INSTANCE_REGISTERED, EVENT_TYPE_INSTANCE_REPLACED -> remove(name);
            case EVENT_TYPE_INSTANCE_EXPIRED -> {
                if (!name.service().equals(MIRROR_LEASES)) {
                    put(removed(name, event, time, last.get()).excusedIf(isPlanned));
                }
            }
            case EVENT_TYPE_INSTANCE_DEREGISTERED -> {
                Loss known = byName.get(name);
                if (event.getCheckFailed()) {
                    put(removed(name, event, time, last.get()));
                } else if (known != null) {
                    store(known.with(last.get()).excusedIf(isPlanned));
                }
            }
            case EVENT_TYPE_CLIENT, EVENT_TYPE_CLIENT_INTERRUPTED -> reported(name, event, time, last, isPlanned);
            case EVENT_TYPE_LOSS_ACKNOWLEDGED ->
                Optional.ofNullable(byName.get(name))
                        .ifPresent(loss -> store(loss.acknowledged(texts.intern(event.getActor()))));
            case EVENT_TYPE_KEEPER_LOST -> keeperLost(event.getLease());
            default -> {}
        }
    }

    private Loss removed(InstanceName name, Event event, long time, InstancePlacement profile) {
        return Loss.removed(name, event, time, texts.intern(event.getCause()), profile);
    }

    /** Returns the loss of the service that a new instance would replace. */
    Optional<Loss> newestReplaceable(ServiceName service) {
        return replaceable.newest(service).map(moment -> byName.get(moment.name()));
    }

    void replace(Loss loss) {
        store(loss.replaced());
    }

    /**
     * Applies an event that a client has published. A keeper's report of a process exit creates a loss. As in {@code muster
     * explain}, a later client event can remove a loss that only a report has created, but not one that comes from an expired
     * lease.
     */
    private void reported(
            InstanceName name, Event event, long time, Supplier<InstancePlacement> last, boolean isPlanned) {
        KeeperReport report = KeeperReport.of(event);
        Loss known = byName.get(name);
        long lease = known == null ? 0 : known.lease();
        if (report != null) {
            InstancePlacement profile = known == null ? last.get() : known.profile();
            put(new Loss(name, time, lease, report.reason(), KeeperReport.cause(event), profile, null, false)
                    .excusedIf(isPlanned));
        } else if (known != null && known.isReported() && lease == 0 && KeeperReport.isOutdatedBy(event)) {
            remove(name);
        }
    }

    /** Makes the losses that the ended maintenance had excused count again, and returns them. */
    List<Loss> endMaintenance(Scope scope) {
        Stream<Loss> candidates = scope.id().isEmpty()
                ? byName.values().stream()
                : Stream.ofNullable(byName.get(new InstanceName(scope.service(), scope.id())));
        List<Loss> missed = candidates
                .filter(loss -> loss.inMaintenance() && loss.isIn(scope))
                .map(Loss::unexcused)
                .toList();
        missed.forEach(this::store);
        return missed;
    }

    private void keeperLost(long lease) {
        keeperLeases.add(lease);
        if (keeperLeases.size() > capacity) {
            keeperLeases.remove(keeperLeases.iterator().next());
        }
    }

    private void put(Loss loss) {
        remove(loss.name());
        store(loss);
    }

    /** Adds or updates a loss, and evicts the oldest ones beyond the capacity. An updated loss keeps its position. */
    private void store(Loss loss) {
        Loss replaced = byName.put(loss.name(), loss);
        weight += loss.weight() - (replaced == null ? 0 : replaced.weight());
        if (loss.isOpen() && !loss.isReported()) {
            replaceable.add(loss.name(), loss.timeMillis());
        } else {
            replaceable.remove(loss.name(), loss.timeMillis());
        }
        while (weight > capacity) {
            droppedUntil = oldest().timeMillis();
            remove(oldest().name());
        }
    }

    private void remove(InstanceName name) {
        Loss removed = byName.remove(name);
        if (removed != null) {
            weight -= removed.weight();
            replaceable.remove(name, removed.timeMillis());
        }
    }

    private Loss oldest() {
        return byName.values().iterator().next();
    }

    void forgetUntil(long millis) {
        while (!byName.isEmpty() && oldest().timeMillis() <= millis) {
            remove(oldest().name());
        }
    }

    /** The total weight of the losses, by which their number is limited. A typical loss weighs 1, and one with long texts more. */
    int weight() {
        return weight;
    }

    /** The time of the newest loss that was evicted for lack of capacity; 0 if none. */
    long droppedUntil() {
        return droppedUntil;
    }

    Optional<Loss> open(InstanceName name) {
        return Optional.ofNullable(byName.get(name)).filter(Loss::isOpen);
    }

    boolean contains(InstanceName name) {
        return byName.containsKey(name);
    }

    boolean counts(InstanceName name) {
        Loss loss = byName.get(name);
        return loss != null && loss.counts();
    }

    /**
     * Returns the reason of a loss, or KEEPER_LOST if its lease was that of a lost keeper. This is not decided when the loss is
     * stored, because the event about the lost keeper can come after the events about its instances.
     */
    ExplanationReason reasonOf(Loss loss) {
        return loss.reason() == ExplanationReason.EXPLANATION_REASON_LOST && keeperLeases.contains(loss.lease())
                ? ExplanationReason.EXPLANATION_REASON_KEEPER_LOST
                : loss.reason();
    }

    /** Returns all losses, oldest first. */
    Collection<Loss> all() {
        return byName.values();
    }
}
