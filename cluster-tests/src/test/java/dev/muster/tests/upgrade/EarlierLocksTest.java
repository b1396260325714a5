// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.LockRequest;
import dev.muster.client.LockStatus;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterLock;
import dev.muster.support.Child;
import dev.muster.testing.HoldLock;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A process with the client of release 0.3.0 shares a lock with clients of this release, before and after the upgrade of the nodes. */
@Tag("nightly")
@ExtendWith(ProcessLock.class)
final class EarlierLocksTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final LockRequest JOBS = LockRequest.of("jobs").maxWait(SOON);

    private volatile boolean competing = true;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void holdersOfBothReleasesExcludeEachOther() throws IOException, InterruptedException {
        Release earlier = EarlierRelease.named("0.3.0");
        try (TestCluster cluster =
                TestCluster.named("earlier-locks").release(earlier).start()) {
            MusterClient client = cluster.client();
            try (MusterLock lock = client.lock(JOBS)) {
                assertThat(status(client).token()).isEqualTo(lock.token());
                assertThat(status(client).waiters()).isEmpty();
            }

            Upgrade.finish(cluster);
            await("the same client uses the service").atMost(SOON).until(() -> {
                try (MusterLock lock = client.lock(JOBS)) {
                    return lock.isHeld() && status(client).remainingTime().isPresent();
                }
            });

            Child holder = winBesideABusyQueue(cluster, earlier);
            assertThatThrownBy(() -> client.lock(JOBS.maxWait(Duration.ZERO))).hasMessageContaining("held by java");
            long token = status(client).token();
            assertThat(holder.output()).contains("HELD " + token);

            holder.pause();
            long revoked = System.nanoTime();
            client.lockAdmin().revoke(JOBS.name(), false);
            try (MusterLock next = client.lock(JOBS)) {
                assertThat(Duration.ofNanos(System.nanoTime() - revoked)).isGreaterThanOrEqualTo(TTL);
                assertThat(next.token()).isGreaterThan(token);
                holder.resume();
                holder.awaitOutput("LOST false", SOON);
                holder.awaitOutput("RELEASED", SOON);
                assertThat(status(client).token()).isEqualTo(next.token());
            }
            holder.kill();
        }
    }

    /** Returns when the process of the earlier release holds the lock, and nobody waits for it. */
    private Child winBesideABusyQueue(TestCluster cluster, Release earlier) {
        List<MusterClient> rivals = Stream.generate(() -> cluster.client(builder -> builder.clientName("rival")))
                .limit(3)
                .toList();
        List<CompletableFuture<Void>> loops = rivals.stream()
                .map(rival -> CompletableFuture.runAsync(() -> compete(rival), task -> new Thread(task).start()))
                .toList();
        Child holder = earlier.start(
                cluster.folder(),
                "holder",
                HoldLock.class.getName(),
                List.of(String.join(",", cluster.endpoints()), JOBS.name(), Long.toString(TTL.toMillis())));
        holder.awaitOutput("HELD", SOON);
        await().atMost(SOON).until(() -> status(cluster.client()).waiters().orElseThrow() == rivals.size());
        assertThat(loops).noneMatch(CompletableFuture::isDone);
        competing = false;
        rivals.forEach(MusterClient::close);
        return holder;
    }

    private void compete(MusterClient rival) {
        while (competing) {
            try (MusterLock lock = rival.lock(JOBS)) {
                assertThat(lock.isHeld()).isTrue();
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            }
        }
    }

    private static LockStatus status(MusterClient client) {
        return client.lockAdmin().list().findAny().orElseThrow();
    }
}
