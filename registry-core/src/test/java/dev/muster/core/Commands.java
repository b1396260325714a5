// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import dev.muster.core.apply.Registry;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.OpenSession;
import dev.muster.internal.v1.Registration;
import dev.muster.internal.v1.Settings;
import dev.muster.internal.v1.Stamp;
import dev.muster.internal.v1.TermStarted;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.RegisterRequest;

/** Creates commands for tests. */
public final class Commands {
    /** The initial clock of test clusters. */
    public static final long START_MILLIS = 1_767_225_600_000L;

    private Commands() {}

    /** Creates a cluster with these settings, in term 1. */
    public static RegistryState cluster(Settings settings) {
        return Registry.apply(RegistryState.empty(), genesis(settings)).state();
    }

    /** The first command of a cluster, which has the highest feature level. */
    public static Command genesis(Settings settings) {
        return genesis(settings, Limits.FEATURE_LEVEL);
    }

    public static Command genesis(Settings settings, int featureLevel) {
        return Command.newBuilder()
                .setStamp(stamp(1, START_MILLIS))
                .setTermStarted(TermStarted.newBuilder()
                        .setNode("node-1")
                        .setGenesis(Genesis.newBuilder()
                                .setClusterId("cluster-a")
                                .setEpochId(0x1234_5678_9abc_def0L)
                                .setEpochOrdinal(1)
                                .setFeatureLevel(featureLevel)
                                .setSettings(settings)))
                .build();
    }

    public static Stamp stamp(long term, long millis) {
        return Stamp.newBuilder()
                .setTerm(term)
                .setTimeMillis(millis)
                .setPrincipal("alice")
                .setNode("node-1")
                .build();
    }

    /** A command without an operation, with the term and the clock of the state. */
    public static Command.Builder on(RegistryState state) {
        return Command.newBuilder().setStamp(stamp(state.term(), state.clockMillis()));
    }

    public static Instance instance(String service, String id) {
        return Instance.newBuilder()
                .setKey(InstanceKey.newBuilder().setService(service).setId(id))
                .addEndpoints(Endpoint.newBuilder()
                        .setName("grpc")
                        .setProtocol("grpc")
                        .setHost("10.0.0.1")
                        .setPort(8080))
                .build();
    }

    /** The registration of such an instance. */
    public static Command register(RegistryState state, String service, String id) {
        return on(state).setRegister(registration(instance(service, id))).build();
    }

    /** The registration as a command contains it. */
    public static Registration registration(Instance instance) {
        return RegistrationEncoder.of(
                RegisterRequest.newBuilder().setInstance(instance).build());
    }

    /** A command that opens a session. */
    public static Command open(RegistryState state, int ttlMillis) {
        return on(state)
                .setOpenSession(OpenSession.newBuilder()
                        .setClientName("client")
                        .setTtlMillis(ttlMillis)
                        .setGeneration(1))
                .build();
    }
}
