// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.Position;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.WriteResult;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.reconcile.Batches;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Makes local services equal to what the mirror wants. Each service has batches of its own, so a refusal concerns no other one. A batch is
 * never sent again: after any outcome the service is compared anew. Not thread-safe.
 */
final class ServiceWriter {
    /**
     * Maximum number of services with writes in flight; twice as many for urgent ones. More would delay a failover,
     * which shares the session with them.
     */
    private static final int MAX_WRITING = 64;

    private static final int MAX_COMPARISONS_PER_POLL = 512;
    private static final long MAX_LIST_AGE_MILLIS = 8_000;
    private static final long RETRY_MILLIS = 250;
    private static final long REFUSED_RETRY_MILLIS = 5_000;

    /** Says which instances the mirror should maintain in a service with this list. */
    interface Goal {
        List<ServiceInstance> wanted(ServiceName service, List<ServiceInstance> listed, long now);
    }

    private final MusterClient client;
    private final FollowedCluster local;
    private final MirrorLeadership tenure;
    private final Goal goal;
    private final Predicate<ServiceName> canWait;

    private final Set<ServiceName> urgent = new LinkedHashSet<>();
    private final Set<ServiceName> ordinary = new LinkedHashSet<>();
    private final Map<ServiceName, CompletableFuture<Position>> writing = new LinkedHashMap<>();

    /** The services that must not be compared again yet, each with a predicate on the time that ends its pause. */
    private final Map<ServiceName, LongPredicate> resting = new HashMap<>();

    private final Map<ServiceName, String> omissions = new TreeMap<>();
    private final Map<ServiceName, String> refusals = new TreeMap<>();

    ServiceWriter(
            MusterClient client,
            FollowedCluster local,
            MirrorLeadership tenure,
            Goal goal,
            Predicate<ServiceName> canWait) {
        this.client = client;
        this.local = local;
        this.tenure = tenure;
        this.goal = goal;
        this.canWait = canWait;
    }

    void compareSoon(ServiceName service) {
        (canWait.test(service) ? ordinary : urgent).add(service);
    }

    /** Returns the first reason why one of these local services is not as it should be. */
    Optional<String> problem(Predicate<ServiceName> services) {
        return Stream.concat(refusals.entrySet().stream(), omissions.entrySet().stream())
                .filter(problem -> services.test(problem.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    void poll(long now) {
        for (var all = writing.entrySet().iterator(); all.hasNext(); ) {
            var write = all.next();
            if (write.getValue().isDone()) {
                finish(write.getKey(), write.getValue(), now);
                all.remove();
            }
        }
        resting.values().removeIf(isOver -> isOver.test(now));
        compareSome(urgent, 2 * MAX_WRITING, now);
        compareSome(ordinary, MAX_WRITING, now);
    }

    private void compareSome(Set<ServiceName> due, int maxWriting, long now) {
        int left = MAX_COMPARISONS_PER_POLL;
        for (var all = due.iterator(); all.hasNext() && left > 0 && writing.size() < maxWriting; ) {
            ServiceName service = all.next();
            if (writing.containsKey(service) || resting.containsKey(service)) {
                continue;
            }
            if (local.follower().view(service).isEmpty()) {
                all.remove();
                omissions.remove(service);
                refusals.remove(service);
            } else if (now - local.confirmedAt(service, now) <= MAX_LIST_AGE_MILLIS) {
                all.remove();
                left--;
                compare(service, now);
            } else {
                local.problem(service)
                        .filter(CallFailures::isRefusal)
                        .ifPresent(refusal -> refused(service, refusal, now));
            }
        }
    }

    private void compare(ServiceName service, long now) {
        ServiceSnapshot list = local.list(service).orElseThrow();
        boolean isLasting = service.equals(SiteReporter.REPORTS);
        List<ServiceInstance> listed = local.instances(list);
        Comparison comparison =
                Comparison.of(goal.wanted(service, listed, now), listed, isLasting ? 0 : tenure.lease());
        omissions.remove(service);
        comparison.omissions().stream().findFirst().ifPresent(first -> omissions.put(service, first));
        if (comparison.changes().isEmpty()) {
            refusals.remove(service);
            return;
        }
        // Write the batches sequentially, so that nothing is removed if an addition has failed.
        BooleanSupplier isActive = tenure.term();
        CompletableFuture<Position> written = CompletableFuture.completedFuture(list.position());
        for (List<Change> batch : Batches.split(comparison.changes())) {
            written = written.thenCompose(before ->
                    isActive.getAsBoolean() ? write(batch, isLasting) : CompletableFuture.completedFuture(before));
        }
        writing.put(service, written);
    }

    private CompletableFuture<Position> write(List<Change> batch, boolean isLasting) {
        return (isLasting ? client.writeAllDirectAsync(batch) : client.writeAllAsync(batch))
                .thenApply(WriteResult::position);
    }

    private void finish(ServiceName service, CompletableFuture<Position> write, long now) {
        Optional<MusterException> failure = CallFailures.of(write);
        if (failure.isEmpty()) {
            refusals.remove(service);
            resting.put(service, later -> shows(service, write.join()));
        } else if (CallFailures.isRefusal(failure.get())) {
            refused(service, failure.get(), now);
        } else {
            resting.put(service, later -> later >= now + RETRY_MILLIS);
        }
        compareSoon(service);
    }

    private void refused(ServiceName service, MusterException refusal, long now) {
        refusals.putIfAbsent(service, "the local registry refuses " + service + ": " + refusal.detail());
        resting.put(service, later -> later >= now + REFUSED_RETRY_MILLIS);
    }

    /**
     * Whether the local view of the service includes the write at this position, or never will because the view is gone
     * or has another epoch.
     */
    private boolean shows(ServiceName service, Position written) {
        return local.list(service)
                        .filter(list -> list.position().sameEpoch(written))
                        .isEmpty()
                || local.follower().view(service).orElseThrow().revision() >= written.revision();
    }
}
