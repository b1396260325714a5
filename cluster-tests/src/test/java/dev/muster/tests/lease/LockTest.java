// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.LockRequest;
import dev.muster.client.MusterLock;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.JavaChild;
import dev.muster.testing.TestCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holders of locks that are killed or paused, and a lock while the leader of the registry is killed. */
@Tag("long")
@ClusterTest(embedded = true)
final class LockTest {
    private static final Duration TTL = Duration.ofSeconds(3);

    /** For locks that must not be lost: a client gives up a lock after two thirds of its ttl without a renewal. */
    private static final Duration LONG_TTL = Duration.ofSeconds(30);

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Pattern HELD = Pattern.compile("HELD ([0-9]+)");

    @Test
    void lockOfAKilledProcessGoesToTheNextHolder(TestCluster cluster) {
        JavaChild first = Holders.ofLock(cluster, "killed", TTL);
        CompletableFuture<MusterLock> next = next(cluster, "killed");

        first.kill();
        MusterLock lock = next.join();

        assertThat(lock.token()).isGreaterThan(token(first));
        lock.close();
    }

    @Test
    void pausedHolderHasLostTheLockWhenItContinues(TestCluster cluster) {
        JavaChild first = Holders.ofLock(cluster, "paused", TTL);
        CompletableFuture<MusterLock> next = next(cluster, "paused");

        first.pause();
        MusterLock lock = next.join();
        first.resume();

        first.awaitOutput("LOST false", SOON);
        assertThat(lock.token()).isGreaterThan(token(first));
        assertThat(lock.isHeld()).isTrue();
        lock.close();
    }

    @Test
    void lateReleaseDoesNotFreeTheLockOfTheNextHolder(TestCluster cluster) {
        JavaChild first = Holders.ofLock(cluster, "taken", Duration.ofMinutes(5));

        first.pause();
        cluster.client().writeDirect(Change.deregister(new InstanceKey("locks", "taken", "holder")));
        MusterLock lock = next(cluster, "taken").join();
        first.resume();

        first.awaitOutput("RELEASED", SOON);
        assertThat(cluster.client().locks())
                .as("the older process has not released the lock of the newer one")
                .anySatisfy(held -> {
                    assertThat(held.lock()).isEqualTo("taken");
                    assertThat(held.token()).isEqualTo(lock.token());
                });
        assertThat(lock.isHeld()).isTrue();
        lock.close();
    }

    @Test
    void lockSurvivesAKilledLeader(TestCluster cluster) {
        MusterLock lock = cluster.client().lock(LockRequest.of("kept").ttl(LONG_TTL));

        cluster.awaitLeader().kill();
        long killed = System.nanoTime();

        await().during(Duration.ofSeconds(4)).atMost(SOON).until(lock::isHeld);
        await("the lock is renewed after the kill").atMost(SOON).until(() -> isRenewedAfter(killed, lock));
        assertThat(lock.isHeld()).isTrue();
        lock.close();
        assertThat(lock.isHeld()).isFalse();
    }

    /** A lock is held for two thirds of its ttl from the moment when its last renewal was sent. */
    private static boolean isRenewedAfter(long nanos, MusterLock lock) {
        long passed = System.nanoTime() - nanos;
        return passed + lock.remainingTime().toNanos() > LONG_TTL.toNanos() / 3 * 2;
    }

    private static CompletableFuture<MusterLock> next(TestCluster cluster, String lock) {
        return cluster.client().lockAsync(LockRequest.of(lock).maxWait(SOON).ttl(LONG_TTL));
    }

    private static long token(JavaChild holder) {
        Matcher matcher = HELD.matcher(holder.output());
        assertThat(matcher.find()).isTrue();
        return Long.parseLong(matcher.group(1));
    }
}
