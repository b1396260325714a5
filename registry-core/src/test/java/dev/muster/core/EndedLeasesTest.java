// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.core.event.EventRecord;
import dev.muster.core.lease.EndedLease;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.core.snapshot.SnapshotCodec.Position;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.ExpireLeases;
import dev.muster.internal.v1.SweepLeases;
import dev.muster.v1.CloseSessionRequest;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.InstanceKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Ends leases with more instances than one command removes. */
final class EndedLeasesTest {
    private static final int MANY = 2 * Limits.MAX_REMOVALS_PER_COMMAND + 500;
    /** Instances that were registered one after the other are removed together, up to this many more than the limit. */
    private static final int NEIGHBOURS = 31;

    private final List<Event> events = new ArrayList<>();
    private RegistryState state = Commands.cluster(Limits.defaultSettings());

    @Test
    void sessionWithManyInstancesEndsInSteps() {
        long session = open();
        register(session, MANY);

        close(session);

        assertThat(state.sessions().get(session)).isNull();
        assertThat(state.leases().get(session)).isNull();
        assertThat(state.leases().ended()).extracting(EndedLease::id).containsExactly(session);
        assertThat(events.get(0).getType()).isEqualTo(EventType.EVENT_TYPE_SESSION_CLOSED);
        int steps = 1;
        for (int left = MANY; state.leases().hasEndedLeases(); steps++) {
            assertThat(left - state.catalog().instanceCount())
                    .isBetween(Limits.MAX_REMOVALS_PER_COMMAND, Limits.MAX_REMOVALS_PER_COMMAND + NEIGHBOURS);
            left = state.catalog().instanceCount();
            RegistryInvariants.check(state);
            sweep();
        }

        assertThat(steps).isEqualTo(3);
        assertThat(state.catalog().instanceCount()).isZero();
        assertThat(events.subList(1, events.size()))
                .hasSize(MANY)
                .allMatch(event -> event.getType() == EventType.EVENT_TYPE_INSTANCE_DEREGISTERED)
                .allMatch(event -> event.getCause().equals("session " + session + " was closed"))
                .allMatch(event -> event.getLease() == session && event.getSession() == session);
        Set<String> ids = new TreeSet<>();
        events.subList(1, events.size()).forEach(event -> ids.add(event.getKey().getId()));
        assertThat(ids).hasSize(MANY);
    }

    @Test
    void leasesThatExpireTogetherShareTheLimit() {
        List<Long> sessions = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            sessions.add(open());
            register(sessions.get(i), 400);
        }

        apply(Commands.on(state)
                .setExpireLeases(
                        ExpireLeases.newBuilder().addAllLeases(sessions).setHoldOver(true)));

        assertThat(state.sessions().size()).isZero();
        assertThat(state.leases().ended()).extracting(EndedLease::id).containsExactly(sessions.get(2), sessions.get(3));
        sweep();
        assertThat(state.leases().hasEndedLeases()).isFalse();
        assertThat(state.catalog().instanceCount()).isZero();
        assertThat(events)
                .filteredOn(event -> event.getType() == EventType.EVENT_TYPE_INSTANCE_EXPIRED)
                .hasSize(1_600);
    }

    @Test
    void instancesUnderAnEndedLeaseCanBeReplacedAndRemoved() {
        long session = open();
        register(session, Limits.MAX_REMOVALS_PER_COMMAND + NEIGHBOURS + 2);
        close(session);
        List<InstanceKey> left = new ArrayList<>();
        state.catalog()
                .services()
                .forEach(service -> service.instances()
                        .forEach(instance -> left.add(instance.toInstance().getKey())));
        assertThat(left).hasSizeBetween(2, NEIGHBOURS + 2);

        apply(Commands.register(state, left.get(0).getService(), left.get(0).getId()).toBuilder());
        for (InstanceKey key : left.subList(1, left.size())) {
            apply(Commands.on(state)
                    .setDeregister(DeregisterRequest.newBuilder().setKey(key)));
        }
        RegistryInvariants.check(state);
        long revision = state.revision();
        sweep();

        assertThat(state.leases().hasEndedLeases()).isFalse();
        assertThat(state.revision()).isEqualTo(revision);
        assertThat(state.catalog().instanceCount()).isEqualTo(1);
        RegistryInvariants.check(state);
    }

    @Test
    void snapshotContainsEndedLeases() throws IOException {
        long session = open();
        register(session, MANY);
        close(session);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotCodec.write(state, new Position("group-a", 1, 1), out);

        RegistryState read =
                SnapshotCodec.read(new ByteArrayInputStream(out.toByteArray())).state();

        assertThat(read.contentHash()).isEqualTo(state.contentHash());
        assertThat(read.leases().ended())
                .containsExactlyElementsOf(state.leases().ended());
        Command sweep = Commands.on(state)
                .setSweepLeases(SweepLeases.getDefaultInstance())
                .build();
        assertThat(Registry.apply(read, sweep).state().stateHash())
                .isEqualTo(Registry.apply(state, sweep).state().stateHash());
    }

    @Test
    void featureLevelOneRemovesAllInOneCommand() {
        state = Registry.apply(RegistryState.empty(), Commands.genesis(Limits.defaultSettings(), 1))
                .state();
        long session = open();
        register(session, MANY);

        close(session);

        assertThat(state.catalog().instanceCount()).isZero();
        assertThat(state.leases().hasEndedLeases()).isFalse();
        assertThat(Registry.apply(
                                state,
                                Commands.on(state)
                                        .setSweepLeases(SweepLeases.getDefaultInstance())
                                        .build())
                        .result()
                        .getError()
                        .getMessage())
                .startsWith("field 47 of command");
    }

    private long open() {
        state = Registry.apply(state, Commands.open(state, 10_000)).state();
        return state.revision();
    }

    private void register(long session, int count) {
        for (int i = 1; i <= count; i++) {
            Command command = Commands.register(state, "web-" + i % 7, session + "-" + i).toBuilder()
                    .setSession(session)
                    .setGeneration(1)
                    .setSequence(i)
                    .setAckBelow(i)
                    .build();
            state = Registry.apply(state, command).state();
        }
    }

    private void close(long session) {
        apply(Commands.on(state)
                .setSession(session)
                .setGeneration(1)
                .setSequence(state.sessions().get(session).applied() + 1)
                .setCloseSession(CloseSessionRequest.getDefaultInstance()));
    }

    private void sweep() {
        apply(Commands.on(state).setSweepLeases(SweepLeases.getDefaultInstance()));
    }

    private void apply(Command.Builder command) {
        Outcome outcome = Registry.apply(state, command.build());
        assertThat(outcome.result().hasError()).as(outcome.result().toString()).isFalse();
        outcome.events().stream().map(EventRecord::toEvent).forEach(events::add);
        state = outcome.state();
    }
}
