// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.core.lease.Leases;
import dev.muster.core.log.EntryCodec;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.OpenSession;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.CapturedLog;
import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.raft.log.DamagedEntryPolicyTest;
import dev.muster.server.raft.snapshot.SnapshotStore;
import dev.muster.server.raft.state.RegistryStateMachine;
import dev.muster.server.replica.StateAtLogPosition;
import dev.muster.server.replica.TermStart;
import dev.muster.server.storage.DataFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RegistryStateMachineTest {
    @Test
    void defectOfTheCoreLeavesOneStackTrace(@TempDir Path root) throws IOException {
        Stamp stamp = Stamp.newBuilder().setTerm(1).setTimeMillis(1).build();
        Genesis genesis = Genesis.newBuilder()
                .setClusterId("c")
                .setEpochId(7)
                .setEpochOrdinal(1)
                .setFeatureLevel(Limits.FEATURE_LEVEL)
                .setSettings(Limits.defaultSettings())
                .build();
        RegistryState state = RegistryState.empty();
        for (Command.Builder command : List.of(
                TermStart.command("n1", genesis, state, 0, 0).toBuilder(),
                Command.newBuilder()
                        .setOpenSession(OpenSession.newBuilder()
                                .setClientName("a")
                                .setTtlMillis(10_000)
                                .setGeneration(1)))) {
            Outcome outcome = Registry.apply(state, command.setStamp(stamp).build());
            assertThat(outcome.result().getError().getMessage()).isEmpty();
            state = outcome.state();
        }
        // The session lacks its lease, which no sequence of commands can cause.
        RegistryState broken = state.toBuilder().leases(Leases.empty()).build();
        Command write = RaftGroupFixture.register("orders", "a").toBuilder()
                .setStamp(stamp)
                .setSession(state.revision())
                .setGeneration(1)
                .setSequence(1)
                .build();
        byte[] entry = EntryCodec.encode("c", RaftGroupConfig.GROUP, List.of(write, write))
                .toByteArray();

        try (DataFolder folder = DataFolder.open(root.resolve("data"), "n1", "test", new Random(1));
                CapturedLog log = new CapturedLog()) {
            RegistryStateMachine machine = machine(folder, broken);
            machine.applyTransaction(machine.startTransaction(Entries.at(3, entry), RaftPeerRole.FOLLOWER))
                    .join();

            assertThat(log.containing("a defect of the registry"))
                    .singleElement()
                    .asString()
                    .contains("log entry 3", "IllegalStateException", "at dev.muster.core.apply.");
            assertThat(machine.located().index()).isEqualTo(3);
        }
    }

    private static RegistryStateMachine machine(DataFolder folder, RegistryState state) {
        Fake.Method ignore = arguments -> null;
        Object listener = Fake.of(
                Map.of("onEntry", ignore, "onEvents", ignore, "onIndexApplied", ignore, "onStateApplied", ignore),
                RegistryStateMachine.Listener.class);
        return new RegistryStateMachine(
                "c",
                RaftGroupConfig.GROUP,
                new SnapshotStore(folder),
                Optional.of(new StateAtLogPosition(state, 1, 2)),
                DamagedEntryPolicyTest.withoutNode(),
                (cause, message, why) -> {
                    throw new AssertionError(message, why);
                },
                new NodeMetrics("test").raft(),
                (RegistryStateMachine.Listener) listener);
    }
}
