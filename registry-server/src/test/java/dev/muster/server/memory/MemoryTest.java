// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.Limits;
import dev.muster.core.Quota;
import dev.muster.core.RegistryState;
import dev.muster.core.access.AccessControl;
import dev.muster.core.apply.Registry;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.SetQuota;
import dev.muster.internal.v1.Stamp;
import dev.muster.internal.v1.TermStarted;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.Endpoint;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.KindUse;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.SetNamespaceQuotaRequest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The default quota and the warnings, with the real core and heaps of a few MiB. */
final class MemoryTest {
    private static final long MIB = 1 << 20;
    private static final Heap HEAP = new Heap(16 * MIB, 0);

    private RegistryState state = cluster();
    private int proposals;
    private long nanos;
    private DefaultQuota defaultQuota = startNode();

    @Test
    void leaderProposesAQuarterOfTheSmallestHeapOnce() {
        defaultQuota.run(state, false, HEAP, List.of(8 * MIB, 32 * MIB));
        assertThat(proposals).isZero();

        lead(8 * MIB, 32 * MIB);
        lead(8 * MIB, 32 * MIB);
        assertThat(state.quota().bytes()).isEqualTo(2 * MIB);
        assertThat(proposals).isOne();
    }

    @Test
    void quotaRisesOnlyWhenAllHeapsAreKnownAndFallsAtOnce() {
        lead(8 * MIB, 32 * MIB);
        lead(0, 32 * MIB);
        assertThat(state.quota().bytes()).isEqualTo(2 * MIB);
        lead(32 * MIB, 32 * MIB);
        assertThat(state.quota().bytes()).isEqualTo(4 * MIB);
        lead(0, 4 * MIB);
        assertThat(state.quota().bytes()).isEqualTo(MIB);
    }

    @Test
    void quotaOfAnOperatorStays() {
        propose(SetQuota.newBuilder()
                .setBytes(5 * MIB)
                .setSource(SetQuota.Source.SOURCE_OPERATOR)
                .build());
        lead(8 * MIB, 8 * MIB);
        assertThat(proposals).isOne();
    }

    @Test
    void instancesReturnAfterAnOutageAlthoughTheDataIsAboveTheDefault() {
        inheritQuota();

        deregister("web", 200);
        leadForHours(23);
        register("web", 400);

        assertThat(state.catalog().instanceCount()).isEqualTo(400);
    }

    @Test
    void inheritedQuotaFollowsThePeakOfTheLastDay() {
        long inherited = inheritQuota();
        leadForHours(30);

        deregister("web", 100);
        long peak = state.usedBytes();
        leadForHours(12);
        deregister("web", 400);
        leadForHours(12);
        assertThat(state.quota().bytes()).isEqualTo(inherited);

        leadForHours(1);
        assertThat(state.quota().bytes()).isEqualTo(peak);
        leadForHours(12);
        assertThat(state.quota().bytes()).isEqualTo(MIB);
        assertThat(proposals).isEqualTo(4);
    }

    @Test
    void leaderThatStartedDuringTheOutageKeepsAnInheritedQuotaForADay() {
        long inherited = inheritQuota();
        deregister("web", 200);

        defaultQuota = startNode();
        leadForHours(23);
        assertThat(state.quota().bytes()).isEqualTo(inherited);

        leadForHours(1);
        assertThat(state.quota().bytes()).isEqualTo(MIB);
    }

    @Test
    void fullQuotaOfALargerHeapIsInherited() {
        lead(8 * MIB);
        register("web", 600);
        lead(6 * MIB);

        deregister("web", 600);
        defaultQuota = startNode();
        lead(6 * MIB);

        assertThat(Quota.text(state.quota().bytes())).isEqualTo("2 MiB");
    }

    @Test
    void unusedQuotaOfALargerHeapFallsAtOnceAfterARestart() {
        lead(8 * MIB);

        defaultQuota = startNode();
        lead(6 * MIB);

        assertThat(state.quota().bytes()).isEqualTo(MIB);
    }

    @Test
    void inheritedQuotaKeepsNoRoomBeyondHalfOfTheSmallestHeap() {
        inheritQuota();
        deregister("web", 200);

        lead(5 * MIB / 2);

        assertThat(state.quota().bytes()).isEqualTo(5 * MIB / 4);
    }

    @Test
    void operatorEndsAnInheritedQuotaAtOnce() {
        inheritQuota();
        deregister("web", 200);

        propose(SetQuota.newBuilder()
                .setBytes(MIB)
                .setSource(SetQuota.Source.SOURCE_RESET)
                .build());
        lead(4 * MIB);

        assertThat(state.quota().bytes()).isEqualTo(MIB);
    }

    @Test
    void leaderWarnsFromSeventyPercentAndNamesTheLargestServices() {
        register("web", 100);
        register("db", 50);
        assertThat(MemoryWarnings.of(state, lead(4 * MIB), true)).isEmpty();

        register("cache", 5);
        register("mail", 30);
        Memory memory = lead(4 * MIB);
        assertThat(MemoryWarnings.of(state, memory, false)).isEmpty();
        assertThat(MemoryWarnings.of(state, memory, true))
                .singleElement()
                .asString()
                .startsWith("the memory quota is 75 % full (0.7 MiB of 1 MiB)")
                .contains("default/web (0.4 MiB), default/db (0.2 MiB), default/mail (0.1 MiB);");

        RegistryState restricted =
                state.toBuilder().access(AccessControl.restrictedTo("operator")).build();
        assertThat(MemoryWarnings.of(restricted, memory, true))
                .singleElement()
                .asString()
                .contains("muster quota get")
                .doesNotContain("web");
    }

    @Test
    void leaderWarnsOfANamespaceThatNearsItsQuota() {
        state = apply(
                cluster(),
                Command.newBuilder()
                        .setSetNamespaceQuota(SetNamespaceQuotaRequest.newBuilder()
                                .setNamespace("default")
                                .setBytes(64 << 10)));
        register("web", 10);
        assertThat(MemoryWarnings.of(state, lead(4 * MIB), true)).isEmpty();
        register("web", 12);
        Memory memory = lead(4 * MIB);
        RegistryState restricted =
                state.toBuilder().access(AccessControl.restrictedTo("operator")).build();

        assertThat(MemoryWarnings.of(state, memory, true))
                .singleElement()
                .asString()
                .containsPattern("nearly full: default \\(\\d\\d %\\)");
        assertThat(MemoryWarnings.of(restricted, memory, true))
                .singleElement()
                .asString()
                .doesNotContain("default");
    }

    @Test
    void kindsAddUpToTheUse() {
        register("web", 3);
        state = apply(
                state,
                Command.newBuilder()
                        .setRequestKey("key")
                        .setGrantLease(GrantLeaseRequest.newBuilder().setTtlMillis(9000)));

        assertThat(state.results().size()).isOne();
        assertThat(UseReport.kinds(state).stream().mapToLong(KindUse::getBytes).sum())
                .isEqualTo(state.usedBytes());
    }

    @Test
    void eachNodeWarnsOfItsOwnHeap() {
        register("web", 200);
        Memory full = new Memory(new Heap(10 * MIB, 7 * MIB), 10 * MIB);
        Memory small = new Memory(new Heap(MIB, 0), MIB);

        assertThat(MemoryWarnings.of(state, full, false))
                .singleElement()
                .asString()
                .startsWith("its heap is 70 % full");
        assertThat(MemoryWarnings.of(state, small, false))
                .singleElement()
                .asString()
                .endsWith("MUSTER_HEAP=64m");
    }

    private DefaultQuota startNode() {
        return new DefaultQuota(this::propose, () -> nanos);
    }

    /** Registers 400 instances, and gives a member a heap whose default is too small for them. Returns the quota. */
    private long inheritQuota() {
        lead(16 * MIB);
        register("web", 400);
        lead(4 * MIB);
        assertThat(state.quota().bytes()).isEqualTo(state.usedBytes()).isGreaterThan(MIB);
        return state.quota().bytes();
    }

    private void leadForHours(int hours) {
        for (int hour = 0; hour < hours; hour++) {
            nanos += Duration.ofHours(1).toNanos();
            lead(4 * MIB);
        }
    }

    private void deregister(String service, int count) {
        for (int i = 0; i < count; i++) {
            InstanceKey.Builder key =
                    InstanceKey.newBuilder().setService(service).setId("i" + i);
            state = apply(
                    state,
                    Command.newBuilder()
                            .setDeregister(DeregisterRequest.newBuilder().setKey(key)));
        }
    }

    private Memory lead(long... otherHeaps) {
        return defaultQuota.run(
                state, true, HEAP, Arrays.stream(otherHeaps).boxed().toList());
    }

    private void propose(SetQuota quota) {
        proposals++;
        state = apply(state, Command.newBuilder().setSetQuota(quota));
    }

    private void register(String service, int count) {
        for (int i = 0; i < count; i++) {
            Instance.Builder instance = Instance.newBuilder()
                    .setKey(InstanceKey.newBuilder().setService(service).setId("i" + i))
                    .addEndpoints(Endpoint.newBuilder()
                            .setName("a")
                            .setProtocol("tcp")
                            .setHost("db")
                            .setPort(1))
                    .putMetadata("k", "x".repeat(4000));
            RegisterRequest request =
                    RegisterRequest.newBuilder().setInstance(instance).build();
            state = apply(state, Command.newBuilder().setRegister(RegistrationEncoder.of(request)));
        }
    }

    private static RegistryState cluster() {
        Genesis.Builder genesis = Genesis.newBuilder()
                .setClusterId("a")
                .setFeatureLevel(Limits.FEATURE_LEVEL)
                .setSettings(Limits.defaultSettings());
        return apply(
                RegistryState.empty(),
                Command.newBuilder()
                        .setTermStarted(TermStarted.newBuilder().setNode("n1").setGenesis(genesis)));
    }

    private static RegistryState apply(RegistryState state, Command.Builder command) {
        return Registry.apply(
                        state,
                        command.setStamp(Stamp.newBuilder().setTerm(1).setTimeMillis(1))
                                .build())
                .state();
    }
}
