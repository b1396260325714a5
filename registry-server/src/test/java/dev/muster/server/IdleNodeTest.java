// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.lease.ConsulTtlCheckMonitor;
import dev.muster.server.lease.InterruptedWaitCounter;
import dev.muster.server.lease.KeepAlives;
import dev.muster.server.lease.LeaseReaper;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.SingleReplica;
import dev.muster.server.task.FakeEventLoop;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class IdleNodeTest {
    private static final int TTL = 10_000;

    private final SingleReplica replica = Replicas.inline();
    private final FakeEventLoop loop = new FakeEventLoop();

    @Test
    void timersOfLeasesStopOnAFollowerAndRunAgainWhenItLeads() {
        LeaseReaper reaper = LeaseReaper.start(
                replica, loop, expired -> {}, () -> false, InterruptedWaitCounter.inMemory(), report -> {});
        ConsulTtlCheckMonitor.start(replica, loop);
        long lease = Replicas.granted(replica, TTL);
        var renewal = KeepAlives.start(replica, reaper, loop).renew(List.of(lease));
        loop.advance(Duration.ofSeconds(1));
        assertThat(renewal).isCompleted();

        replica.loseLeadership("node-2", "127.0.0.1:1").join();
        loop.advance(Duration.ofSeconds(1));
        assertThat(loop.waitingTasks()).isZero();

        replica.lead().join();
        loop.advance(Duration.ofMillis(TTL - 200));
        assertThat(replica.state().leases().get(lease)).isNotNull();
        loop.advance(Duration.ofMillis(400));
        assertThat(replica.state().leases().get(lease)).isNull();
    }
}
