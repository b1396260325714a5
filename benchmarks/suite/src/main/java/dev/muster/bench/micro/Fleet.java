// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.micro;

import dev.muster.core.EntryOutcome;
import dev.muster.core.Limits;
import dev.muster.core.Outcome;
import dev.muster.core.Registry;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.Registrations;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.log.EntryCodec;
import dev.muster.core.log.MalformedEntryException;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.OpenSession;
import dev.muster.internal.v1.Registration;
import dev.muster.internal.v1.Stamp;
import dev.muster.internal.v1.TermStarted;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Status;
import dev.muster.v1.UpdateRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates a registry with many instances, and commands for it. Immutable.
 *
 * @param instances the number of instances; their numbers start with 0
 * @param serviceSize the number of instances of each service
 */
record Fleet(int instances, int serviceSize) {
    private static final String PAYLOAD = "x".repeat(200);
    private static final String CLUSTER = "fleet";
    private static final String GROUP = "group";
    /** The session has the second revision of the cluster as its id; the first one is the creation of the cluster. */
    private static final long SESSION_ID = 2;

    private static final long START_MILLIS = 1_767_225_600_000L;

    /** The state with all instances registered. */
    RegistryState state() {
        RegistryState state = applied(
                RegistryState.empty(),
                command()
                        .setTermStarted(TermStarted.newBuilder()
                                .setNode("n1")
                                .setGenesis(Genesis.newBuilder()
                                        .setClusterId(CLUSTER)
                                        .setEpochId(1)
                                        .setEpochOrdinal(1)
                                        .setFeatureLevel(Limits.FEATURE_LEVEL)
                                        .setSettings(Limits.defaultSettings())))
                        .build());
        state = applied(
                state,
                command()
                        .setOpenSession(OpenSession.newBuilder()
                                .setClientName("fleet")
                                .setTtlMillis(Limits.MAX_TTL_MILLIS)
                                .setGeneration(1))
                        .build());
        for (int i = 0; i < instances; i++) {
            state = applied(state, register(i, i + 1));
        }
        return state;
    }

    /** A log entry with the next {@code count} registrations of the session. */
    ByteBuffer entry(int count) {
        List<Command> commands = new ArrayList<>();
        for (int i = instances; i < instances + count; i++) {
            commands.add(register(i, i + 1));
        }
        return EntryCodec.encode(CLUSTER, GROUP, commands).asReadOnlyByteBuffer();
    }

    /** Applies a log entry like a node. */
    static RegistryState applied(RegistryState before, ByteBuffer entry) throws IOException, MalformedEntryException {
        return EntryOutcome.of(before, EntryCodec.locateCommands(CLUSTER, GROUP, entry))
                .state();
    }

    private static RegistryState applied(RegistryState state, Command command) {
        Outcome outcome = Registry.apply(state, command);
        if (outcome.commandResult().hasError()) {
            throw new IllegalStateException(outcome.result().getError().toString());
        }
        return outcome.state();
    }

    /** The registration of an instance, with this sequence in the session. */
    private Command register(int number, long sequence) {
        Registration request = register(number);
        return command()
                .setSession(SESSION_ID)
                .setGeneration(1)
                .setSequence(sequence)
                .setAckBelow(Math.max(1, sequence - 1024))
                .setDigest(Fingerprint.of(request))
                .setRegister(request)
                .build();
    }

    private Registration register(int number) {
        return Registrations.of(RegisterRequest.newBuilder()
                .setInstance(Instance.newBuilder()
                        .setKey(key(number))
                        .addEndpoints(Endpoint.newBuilder()
                                .setName("grpc")
                                .setProtocol("grpc")
                                .setHost("10.0.0.1")
                                .setPort(8080))
                        .setWeight(100)
                        .setStatus(Status.STATUS_UP)
                        .putMetadata("payload", PAYLOAD))
                .build());
    }

    /** A change of the instance's weight. */
    Command update(int number, int weight) {
        return command()
                .setUpdate(UpdateRequest.newBuilder().setKey(key(number)).setWeight(weight))
                .build();
    }

    private InstanceKey key(int number) {
        return InstanceKey.newBuilder()
                .setNamespace("default")
                .setService("service-" + number / serviceSize)
                .setId("i-" + number)
                .build();
    }

    private static Command.Builder command() {
        return Command.newBuilder()
                .setStamp(Stamp.newBuilder()
                        .setTerm(1)
                        .setTimeMillis(START_MILLIS)
                        .setPrincipal("benchmark")
                        .setNode("n1"));
    }
}
