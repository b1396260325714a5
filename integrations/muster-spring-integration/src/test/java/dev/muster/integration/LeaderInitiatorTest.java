// SPDX-License-Identifier: Apache-2.0
package dev.muster.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.MusterClient;
import dev.muster.junit.MusterExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** Leader election of Spring Integration between two processes. */
@Timeout(60)
final class LeaderInitiatorTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private static final AtomicInteger ROLES = new AtomicInteger();

    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    /** A process that stops while it acquires the lock can leave it to its ttl. */
    private final String role = "scheduler-" + ROLES.incrementAndGet();

    private final List<String> events = new CopyOnWriteArrayList<>();

    /** Spring releases the lock before it calls {@code onRevoked}, so the next leader waits for that call. */
    private final Semaphore term = new Semaphore(1);

    private final MusterClient otherClient = MusterClient.connect(muster.endpoint());
    private final LockRegistryLeaderInitiator first = initiator("first", muster.client());
    private final LockRegistryLeaderInitiator second = initiator("second", otherClient);

    private LockRegistryLeaderInitiator initiator(String name, MusterClient client) {
        LockRegistryLeaderInitiator initiator = new LockRegistryLeaderInitiator(
                new MusterLockRegistry(client, "billing", Duration.ofSeconds(6)), new DefaultCandidate(name, role) {
                    @Override
                    public void onGranted(Context context) {
                        term.acquireUninterruptibly();
                        events.add(name + " granted");
                    }

                    @Override
                    public void onRevoked(Context context) {
                        events.add(name + " revoked");
                        term.release();
                    }
                });
        initiator.setApplicationEventPublisher(event -> {});
        return initiator;
    }

    @AfterEach
    void close() {
        first.stop();
        second.stop();
        otherClient.close();
    }

    private static void awaitLeader(LockRegistryLeaderInitiator initiator) {
        await().atMost(SOON).until(() -> initiator.getContext().isLeader());
    }

    @Test
    void anotherProcessLeadsWhenTheLeaderStopsOrYields() {
        first.start();
        awaitLeader(first);
        second.start();
        await().during(Duration.ofMillis(500))
                .atMost(SOON)
                .until(() ->
                        first.getContext().isLeader() && !second.getContext().isLeader());

        first.stop();
        awaitLeader(second);
        first.start();
        // Both compete for the lock, so that the same process can lead again.
        await().atMost(SOON).until(() -> {
            second.getContext().yield();
            return first.getContext().isLeader();
        });

        await().atMost(SOON).until(() -> events.size() >= 4);
        assertThat(events).startsWith("first granted", "first revoked", "second granted", "second revoked");
    }

    @Test
    void leaderThatLosesItsLockIsRevokedAndTakesPartAgain() {
        first.start();
        awaitLeader(first);

        otherClient.writeDirect(Change.deregister(new InstanceKey("locks", "billing." + role, "holder")));

        await().atMost(SOON).until(() -> events.size() == 3);
        assertThat(events).containsExactly("first granted", "first revoked", "first granted");
        first.stop();
        second.start();
        awaitLeader(second);
    }
}
