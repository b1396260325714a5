// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterLock;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holders of locks that are killed or paused. */
@Tag("system")
@ClusterTest(embedded = true)
final class LockTest {
    private static final Duration TTL = Duration.ofSeconds(3);

    /** For locks that must not be lost: a client gives up a lock after two thirds of its ttl without a renewal. */
    private static final Duration LONG_TTL = Duration.ofSeconds(30);

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Pattern HELD = Pattern.compile("HELD ([0-9]+)");

    @Test
    void lockOfAKilledProcessGoesToTheNextHolder(TestCluster cluster) {
        Child first = Holders.ofLock(cluster, "killed", TTL);
        CompletableFuture<MusterLock> next = next(cluster, "killed");

        first.kill();
        MusterLock lock = next.join();

        assertThat(lock.token()).isGreaterThan(token(first));
        lock.close();
    }

    @Test
    void pausedHolderHasLostTheLockWhenItContinues(TestCluster cluster) {
        Child first = Holders.ofLock(cluster, "paused", TTL);
        CompletableFuture<MusterLock> next = next(cluster, "paused");

        first.pause();
        MusterLock lock = next.join();
        first.resume();

        first.awaitOutput("LOST false", SOON);
        assertThat(lock.token()).isGreaterThan(token(first));
        assertThat(lock.isHeld()).isTrue();
        lock.close();
    }

    private static CompletableFuture<MusterLock> next(TestCluster cluster, String lock) {
        return cluster.client().lockAsync(LockRequest.of(lock).maxWait(SOON).ttl(LONG_TTL));
    }

    private static long token(Child holder) {
        Matcher matcher = HELD.matcher(holder.output());
        assertThat(matcher.find()).isTrue();
        return Long.parseLong(matcher.group(1));
    }
}
