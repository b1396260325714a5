// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.core.log.EntryCodec;
import dev.muster.core.log.MalformedEntryException;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Settings;
import dev.muster.support.Scale;
import dev.muster.support.SeedRunner;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three replicas apply the same random commands in different ways and must have equal states.
 *
 * <p>The first replica applies each command directly. The second one decodes the commands from log entries of different
 * sizes. The third one also crashes at random, and continues from its last snapshot and the log entries since.
 * {@code -Dmuster.sim.seed=S} starts with seed S instead of that of the commit.
 */
final class SimulationTest {
    private static final String CLUSTER = "cluster-a";
    private static final String GROUP = "group-a";
    private static final int COMMANDS = 2_000;
    private static final int COMPARE_EVERY = 100;

    /** The random commands have to reach these rejections. If the seeds miss one, further seeds follow. */
    private static final Set<Reason> EXPECTED_REFUSALS = Set.of(
            Reason.REASON_INVALID,
            Reason.REASON_NOT_FOUND,
            Reason.REASON_FENCED,
            Reason.REASON_CONFLICT,
            Reason.REASON_LIMIT,
            Reason.REASON_LEASE_UNKNOWN,
            Reason.REASON_STALE_GENERATION,
            Reason.REASON_OUT_OF_SEQUENCE,
            Reason.REASON_STALE_TERM,
            Reason.REASON_EXHAUSTED,
            Reason.REASON_UNSUPPORTED);

    @Tag("integration")
    @Test
    void replicasNeverDiffer() {
        Set<Reason> refusals = EnumSet.noneOf(Reason.class);
        SeedRunner.of("muster.sim.seed", seed -> {
                    run(seed, refusals);
                    assertThat(refusals).doesNotContain(Reason.REASON_INTERNAL);
                })
                .run(Scale.of(4, 12), refusals, EXPECTED_REFUSALS);
    }

    private static void run(long seed, Set<Reason> refusals) throws IOException, MalformedEntryException {
        Random random = new Random(seed);
        RandomCommands commands = new RandomCommands(random);
        RegistryState direct = RegistryState.empty();
        Follower decoding = new Follower();
        Follower restarting = new Follower();
        List<Command> pending = new ArrayList<>();
        Command command = Commands.genesis(settings(random), 1 + random.nextInt(Limits.FEATURE_LEVEL));
        for (int step = 1; step <= COMMANDS; step++) {
            Outcome outcome = Registry.apply(direct, command);
            check(direct, outcome, refusals);
            direct = outcome.state();
            pending.add(command);
            if (random.nextInt(10) == 0 || step % COMPARE_EVERY == 0) {
                ByteString entry = EntryCodec.encode(CLUSTER, GROUP, pending);
                pending.clear();
                decoding.append(entry);
                restarting.append(entry);
                restarting.sometimesCrash(random);
            }
            if (step % COMPARE_EVERY == 0) {
                assertSame(direct, decoding.state);
                assertSame(direct, restarting.state);
            }
            command = commands.next(direct);
        }
    }

    private static Settings settings(Random random) {
        return Limits.defaultSettings().toBuilder()
                .setMaxInstances(40)
                .setMaxInstancesPerService(10)
                .setMaxSessions(6)
                .setMaxLeases(12)
                .setMaxPairs(1 + random.nextInt(2))
                .setMaxOutcomes(1 + random.nextInt(6))
                .setMaxTombstones(random.nextInt(12))
                .setMaxEvents(1 + random.nextInt(40))
                .setExpiryBudgetPercent(random.nextInt(101))
                .setExpiryBudgetMinInstances(1 + random.nextInt(4))
                .build();
    }

    private static void check(RegistryState before, Outcome outcome, Set<Reason> refusals) {
        RegistryState after = outcome.state();
        RegistryInvariants.check(after);
        Result result = outcome.result();
        boolean changed = !EpochPosition.of(after).equals(EpochPosition.of(before));
        assertThat(changed)
                .as("every change emits events")
                .isEqualTo(!outcome.events().isEmpty());
        if (after.clusterId().equals(before.clusterId()) || after.featureLevel() < 4) {
            assertThat(after.revision() - before.revision()).isBetween(0L, 1L);
        }
        assertThat(after.clockMillis()).isGreaterThanOrEqualTo(before.clockMillis());
        assertThat(after.chain()).isNotEqualTo(before.chain());
        assertThat(after.stateHash()).isEqualTo(changed ? after.contentHash() : before.stateHash());
        if (result.hasError()) {
            refusals.add(result.getError().getReason());
            assertThat(changed).as("a rejection creates no revision").isFalse();
            assertThat(after.catalog())
                    .as("a rejection leaves the catalog unchanged")
                    .isSameAs(before.catalog());
            assertThat(after.leases())
                    .as("a rejection leaves the leases unchanged")
                    .isSameAs(before.leases());
            assertThat(after.keyspaces()).as("a rejection issues no numbers").isSameAs(before.keyspaces());
        }
    }

    private static void assertSame(RegistryState direct, RegistryState follower) {
        assertThat(follower.revision()).isEqualTo(direct.revision());
        assertThat(follower.chain()).as("chain").isEqualTo(direct.chain());
        assertThat(follower.stateHash()).as("state hash").isEqualTo(direct.stateHash());
        assertThat(follower.contentHash()).as("content hash").isEqualTo(direct.contentHash());
        RegistryInvariants.check(follower);
    }

    /** A replica that applies log entries and can restart from its last snapshot. */
    private static final class Follower {
        private RegistryState state = RegistryState.empty();
        private byte[] snapshot = snapshot(state);
        private final List<ByteString> entries = new ArrayList<>();

        void append(ByteString entry) throws MalformedEntryException {
            entries.add(entry);
            apply(entry);
        }

        void sometimesCrash(Random random) throws IOException, MalformedEntryException {
            int choice = random.nextInt(12);
            if (choice == 0) {
                snapshot = snapshot(state);
                entries.clear();
            } else if (choice < 3) {
                state = SnapshotCodec.read(new ByteArrayInputStream(snapshot)).state();
                assertThat(snapshot(state))
                        .as("equal states have equal snapshots")
                        .isEqualTo(snapshot);
                for (ByteString entry : entries) {
                    apply(entry);
                }
            }
        }

        private void apply(ByteString entry) throws MalformedEntryException {
            for (Command command : EntryCodec.decode(CLUSTER, GROUP, entry.asReadOnlyByteBuffer())) {
                state = Registry.apply(state, command).state();
            }
        }

        private static byte[] snapshot(RegistryState state) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try {
                SnapshotCodec.write(state, new SnapshotCodec.Position(GROUP, 1, 1), out);
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
            return out.toByteArray();
        }
    }
}
