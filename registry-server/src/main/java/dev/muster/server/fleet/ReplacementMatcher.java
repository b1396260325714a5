// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.core.catalog.SystemMetadata;
import dev.muster.core.name.InstanceName;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Instance;
import dev.muster.v1.Status;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Pairs instances that have left a service with new ones that serve in their place, one for one. A deployment can start the new
 * one first, and a killed process expires only after its ttl, so both orders occur. Deregistered instances are paired too,
 * because otherwise their successors would be taken for the replacements of lost instances. Not thread-safe.
 *
 * <p>A new instance replaces an old one if it registers after the old one has expired or stopped serving. It may also register up
 * to 10 minutes earlier, provided that it registers more than a minute after the old one did, or in the second half of the old
 * one's lifetime; otherwise the two count as started together. A new instance that is paired with one that deregistered within 10
 * minutes replaces no lost instance. Copies from other sites and instances in the namespace {@code muster} never replace one. A
 * service that is shrunk by killing instances keeps its losses.
 *
 * <p>A node remembers the 10,000 instances that have changed last; 5,000 with a heap of 256 MB.
 */
final class ReplacementMatcher {
    /**
     * The longest time between the registration of a new instance and the later stop of the old one that it replaces. Also the
     * longest time between a deregistration and the registration of the successor.
     */
    private static final long WAIT_MILLIS = Duration.ofMinutes(10).toMillis();

    /** Two instances whose registrations are at most this far apart may have been started together, so neither replaces the other. */
    private static final long SIBLING_MILLIS = Duration.ofMinutes(1).toMillis();

    /** Estimated heap bytes per {@link Life}, assuming the longest id, an unshared service name and one {@code InstancesByTime} entry. */
    private static final int LIFE_BYTES = 480;

    private static final long NEVER = Long.MAX_VALUE;

    /** The times of one registration. */
    private static final class Life {
        private final long registered;
        private long stoppedServing = NEVER;
        private long left = NEVER;
        /** Whether the instance has a new id and has not served yet. */
        private boolean isNew;

        Life(long registered) {
            this.registered = registered;
        }

        /**
         * The earliest time at which another instance can have registered to count as the successor of this one. It excludes
         * instances that were started together with this one: within a minute of it, or within the first half of its lifetime if
         * that is shorter.
         */
        long successorsFrom() {
            long stopped = Math.min(stoppedServing, left);
            long afterSiblings = registered + 1 + Math.min(SIBLING_MILLIS, (left - registered) / 2);
            return Math.max(Math.max(registered + 1, stopped - WAIT_MILLIS), Math.min(afterSiblings, stopped));
        }
    }

    private final int capacity;
    private final LossTracker losses;
    /** The recent registrations, ordered by their last change, oldest first. */
    private final Map<InstanceName, Life> lives = new LinkedHashMap<>();
    /** New instances that have not replaced another one yet, by registration time. */
    private final InstancesByTime spares = new InstancesByTime();
    /** Deregistered instances without a successor. */
    private final InstancesByTime vacancies = new InstancesByTime();

    ReplacementMatcher(int capacity, LossTracker losses) {
        this.capacity = capacity;
        this.losses = losses;
    }

    /**
     * Applies an event about an instance, which {@link LossTracker} must have applied already. Returns the loss that is replaced as a
     * result.
     *
     * @param wasMissed whether the instance had a loss before the event that was neither acknowledged nor replaced
     */
    Optional<Loss> add(InstanceName name, Event event, long time, boolean wasMissed) {
        Instance before = event.getPast().getInstance();
        Life life = Objects.requireNonNullElseGet(lives.remove(name), () -> new Life(before.getRegisteredAtMillis()));
        if (event.getType() == EventType.EVENT_TYPE_INSTANCE_REGISTERED) {
            boolean returns = wasMissed || (life.left != NEVER && !life.isNew);
            forget(name, life);
            life = new Life(time);
            life.isNew = event.getMayReplace() && !returns;
        }
        remember(name, life);
        if (event.getStatus() == Transition.ABSENT) {
            life.left = time;
            return SystemMetadata.isCopy(before) && !losses.contains(name) ? Optional.empty() : left(name, life);
        }
        if (event.getStatus() == Status.STATUS_UP) {
            life.stoppedServing = NEVER;
            return life.isNew ? arrived(name, life) : Optional.empty();
        }
        if (before.getStatus() == Status.STATUS_UP) {
            life.stoppedServing = time;
        }
        return Optional.empty();
    }

    private Optional<Loss> left(InstanceName name, Life life) {
        Optional<Loss> loss = losses.open(name);
        if (loss.isEmpty() && life.isNew) {
            return Optional.empty();
        }
        if (spares.takeFrom(name.service(), life.successorsFrom())) {
            return loss.filter(each -> !each.isReported());
        }
        if (loss.isEmpty()) {
            boolean wasSpare = spares.remove(name, life.registered) && life.left - life.registered <= WAIT_MILLIS;
            if (!wasSpare) {
                vacancies.add(name, life.left);
            }
        }
        return Optional.empty();
    }

    /**
     * Pairs an instance that has begun to serve with a predecessor, and returns the loss that it replaces, if any. If an instance
     * has deregistered since the newest loss, that instance is the predecessor, and no loss is replaced.
     */
    private Optional<Loss> arrived(InstanceName name, Life life) {
        life.isNew = false;
        Optional<Loss> loss = losses.newestReplaceable(name.service());
        long from = Math.max(
                life.registered - WAIT_MILLIS, loss.map(Loss::timeMillis).orElse(0L));
        if (vacancies.takeFrom(name.service(), from)) {
            return Optional.empty();
        }
        if (loss.isEmpty()) {
            spares.add(name, life.registered);
        }
        return loss;
    }

    private void remember(InstanceName name, Life life) {
        lives.put(name, life);
        if (lives.size() > capacity) {
            Map.Entry<InstanceName, Life> oldest = lives.entrySet().iterator().next();
            forget(oldest.getKey(), oldest.getValue());
        }
    }

    private void forget(InstanceName name, Life life) {
        lives.remove(name);
        spares.remove(name, life.registered);
        vacancies.remove(name, life.left);
    }

    long heapBytes() {
        return (long) LIFE_BYTES * lives.size();
    }
}
