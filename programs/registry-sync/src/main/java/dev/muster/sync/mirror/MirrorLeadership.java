// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import dev.muster.client.Change;
import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import dev.muster.client.Registration;
import dev.muster.config.site.MirrorNames;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The lock that makes one mirror of a site the active one, and the lease that its copies have. Not thread-safe. */
final class MirrorLeadership {
    private static final LockRequest LOCK =
            LockRequest.of(MirrorNames.LOCK).ttl(Duration.ofSeconds(10)).maxWait(Duration.ofHours(1));
    private static final long RETRY_MILLIS = 1_000;

    private final MusterClient client;
    private final FollowedCluster local;
    private final String id;
    private final Consumer<MusterLock> releaser;
    private final Registration registration;

    private @Nullable CompletableFuture<MusterLock> attempt;
    private @Nullable MusterLock lock;
    private long nextAttempt;
    private long lease;
    private CompletableFuture<?> recording = CompletableFuture.completedFuture(null);
    private long nextRecording;

    MirrorLeadership(MusterClient client, FollowedCluster local, String id, Consumer<MusterLock> releaser) {
        this.client = client;
        this.local = local;
        this.id = id;
        this.releaser = releaser;
        this.registration = client.announce(InstanceCopier.report(MirrorLeases.SERVICE, id, Map.of()));
        local.follower().pin(MirrorLeases.SERVICE);
    }

    /**
     * Acquires the lock, or notices that it is lost. Asks for the lock only once this process knows its own lease and
     * all local copies.
     *
     * @param isInformed whether the mirror knows all local copies
     * @return whether this mirror has just acquired the lock or its lease has changed, so that all services have to be
     *     compared
     * @throws MusterException if the local registry refuses this mirror permanently
     */
    boolean poll(long now, boolean isInformed) {
        if (registration.state().isFinal()) {
            throw registration.problem().orElseThrow();
        }
        // Fail if this mirror may not read these services: it would otherwise keep the lock without working, and could
        // not even report that.
        Optional<MusterException> denial = Stream.of(MirrorLeases.SERVICE, SiteReporter.REPORTS, Failovers.REPORTS)
                .flatMap(service -> local.problem(service).stream())
                .filter(CallFailures::isDenial)
                .findFirst();
        if (denial.isPresent()) {
            throw denial.get();
        }
        long before = lease;
        local.known(MirrorLeases.SERVICE).stream()
                .filter(instance -> instance.id().equals(id))
                .forEach(own -> lease = own.listing().lease());
        MusterLock held = lock;
        CompletableFuture<MusterLock> running = attempt;
        if (held != null) {
            if (!held.isHeld()) {
                lock = null;
                releaser.accept(held);
            }
        } else if (running == null) {
            if (isInformed && lease != 0 && now >= nextAttempt) {
                attempt = client.lockAsync(LOCK);
            }
        } else if (running.isDone()) {
            attempt = null;
            nextAttempt = now + RETRY_MILLIS;
            return accept(running);
        }
        return lease != before;
    }

    private boolean accept(CompletableFuture<MusterLock> done) {
        Optional<MusterException> failure = CallFailures.of(done);
        if (failure.isEmpty()) {
            lock = done.join();
        } else if (CallFailures.isRefusal(failure.get()) && failure.get().reason() != MusterException.Reason.LIMIT) {
            throw failure.get();
        }
        return failure.isEmpty();
    }

    /**
     * Registers a marker instance that ends with the lease, as the copies do. Call it before writing any copy. The
     * instance of the process does not suffice: it leaves when the process stops, and moves to a new lease after a
     * restore.
     */
    void recordLease(long now) {
        String name = id + "." + lease;
        if (recording.isDone()
                && now >= nextRecording
                && local.known(MirrorLeases.SERVICE).stream()
                        .noneMatch(each -> each.id().equals(name))) {
            nextRecording = now + RETRY_MILLIS;
            recording = client.writeAsync(
                    Change.registerIfAbsent(InstanceCopier.report(MirrorLeases.SERVICE, name, Map.of())));
        }
    }

    /** Returns a thread-safe test of whether this mirror still holds the lock that it holds now. */
    BooleanSupplier term() {
        MusterLock held = lock;
        return () -> held != null && held.isHeld();
    }

    long lease() {
        return lease;
    }

    /** Returns why this process cannot use the local registry. */
    Optional<MusterException> problem() {
        return registration
                .problem()
                .or(() -> local.problem(MirrorLeases.SERVICE))
                .or(local::listingFailure);
    }

    /** Lets a successor begin at once. The session stays, because the copies would end with it. Blocks. */
    void resign() {
        CompletableFuture<MusterLock> running = attempt;
        if (running != null && !running.cancel(false) && !running.isCompletedExceptionally()) {
            lock = running.join();
        }
        if (lock != null) {
            lock.close();
        }
        registration.close();
    }
}
