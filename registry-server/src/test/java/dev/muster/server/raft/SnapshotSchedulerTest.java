// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static dev.muster.server.raft.Outcomes.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.Registry;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.Hang;
import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.metrics.RaftMetrics;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.raft.log.DamagedEntryPolicyTest;
import dev.muster.server.raft.snapshot.SnapshotStore;
import dev.muster.server.raft.snapshot.SnapshotTrigger.Turn;
import dev.muster.server.raft.state.RegistryStateMachine;
import dev.muster.server.raft.state.SnapshotScheduler;
import dev.muster.server.replica.StateAtLogPosition;
import dev.muster.server.replica.TermStart;
import dev.muster.server.storage.DataFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real state machine, writer and disk. The pace is so slow that only a snapshot that is hurried ends before the test is given up. */
@Timeout(Hang.SECONDS)
final class SnapshotSchedulerTest {
    private static final int ENTRIES_PER_SNAPSHOT = 10;
    private static final long BYTES_PER_SECOND = 1;

    private DataFolder folder;
    private SnapshotStore store;
    private RegistryStateMachine machine;
    private SnapshotScheduler scheduler;

    @BeforeEach
    void start(@TempDir Path root) throws IOException {
        RaftMetrics metrics = new NodeMetrics("test").raft();
        Fake.Method ignore = arguments -> null;
        Object listener = Fake.of(
                Map.of("onEntry", ignore, "onEvents", ignore, "onIndexApplied", ignore, "onStateApplied", ignore),
                RegistryStateMachine.Listener.class);
        folder = DataFolder.open(root.resolve("data"), "n1", "test", new Random(1));
        store = new SnapshotStore(folder);
        machine = new RegistryStateMachine(
                RaftGroupFixture.CLUSTER,
                RaftGroupConfig.GROUP,
                store,
                Optional.of(new StateAtLogPosition(founded(), 1, 1)),
                DamagedEntryPolicyTest.withoutNode(),
                (cause, message, why) -> {
                    throw new AssertionError(message, why);
                },
                metrics,
                (RegistryStateMachine.Listener) listener);
        scheduler = new SnapshotScheduler(
                RaftGroupFixture.options(ENTRIES_PER_SNAPSHOT, 0),
                () -> new Turn(0, 1),
                machine,
                store,
                Files.createDirectory(root.resolve("log")),
                () -> {
                    throw new AssertionError("a log without segments needs no purge");
                },
                BYTES_PER_SECOND,
                metrics);
    }

    @AfterEach
    void stop() {
        scheduler.close();
        folder.close();
    }

    @Test
    void eachSnapshotIsPacedUntilTheNextOneIsDue() throws Exception {
        for (int round = 0; round < 2; round++) {
            long index = beginPacedSnapshot();
            apply(ENTRIES_PER_SNAPSHOT - 1);
            await("the snapshot is not urgent yet")
                    .during(Duration.ofMillis(300))
                    .failFast(() -> store.latestIndex() == index)
                    .until(() -> latestIndexAfterACheck() < index);

            apply(1);
            scheduler.takeIfDue();

            await("the urgent snapshot").until(() -> store.latestIndex() == index);
            // The next round needs an idle writer.
            get(scheduler.take());
        }
    }

    @Test
    void requestedSnapshotIsNotPaced() throws Exception {
        long index = apply(1);

        assertThat(get(scheduler.take()).index()).isEqualTo(index);
    }

    @Test
    void requestHurriesTheRunningSnapshotAndGetsANewerOne() throws Exception {
        beginPacedSnapshot();
        long index = apply(1);

        assertThat(get(scheduler.take()).index()).isEqualTo(index);
        assertThat(store.latestIndex()).isEqualTo(index);
    }

    @Test
    void stopHurriesTheRunningSnapshot() {
        long index = beginPacedSnapshot();

        scheduler.takeBeforeStop();

        await().until(() -> store.latestIndex() == index);
    }

    /** Returns the index of the snapshot when the writer has taken its state. */
    private long beginPacedSnapshot() {
        long index = apply(ENTRIES_PER_SNAPSHOT);
        scheduler.takeIfDue();
        await("the draft").until(() -> {
            try (Stream<Path> drafts = Files.list(folder.tmpFolder())) {
                return drafts.findAny().isPresent();
            }
        });
        return index;
    }

    private long latestIndexAfterACheck() {
        scheduler.takeIfDue();
        return store.latestIndex();
    }

    /** Returns the index of the last entry. */
    private long apply(int entries) {
        for (int i = 0; i < entries; i++) {
            long index = machine.located().index() + 1;
            machine.applyTransaction(
                            machine.startTransaction(Entries.at(index, Entries.intact(1)), RaftPeerRole.FOLLOWER))
                    .join();
        }
        return machine.located().index();
    }

    private static RegistryState founded() {
        Genesis genesis = Genesis.newBuilder()
                .setClusterId(RaftGroupFixture.CLUSTER)
                .setEpochId(7)
                .setEpochOrdinal(1)
                .setFeatureLevel(Limits.FEATURE_LEVEL)
                .setSettings(Limits.defaultSettings())
                .build();
        Command start = TermStart.command("n1", genesis, RegistryState.empty(), 0, 0).toBuilder()
                .setStamp(Stamp.newBuilder().setTerm(1).setTimeMillis(1))
                .build();
        return Registry.apply(RegistryState.empty(), start).state();
    }
}
