// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.bridge.consul.CheckStatus;
import dev.muster.bridge.consul.ConsulEntry;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.ExpireLeases;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.ScriptedReplica;
import dev.muster.server.replica.SingleReplica;
import dev.muster.server.task.FakeEventLoop;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.Reason;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ConsulTtlCheckMonitorTest {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Duration TWO_TICKS = ConsulTtlCheckMonitor.TICK.multipliedBy(2);
    private static final InstanceName NAME = new InstanceName(ServiceName.of("", "orders"), "o1@10.0.0.5");

    private final SingleReplica real = Replicas.inline();
    private final ScriptedReplica replica = new ScriptedReplica(real);
    private final FakeEventLoop loop = new FakeEventLoop();
    private long lease;

    @BeforeEach
    void start() {
        replica.members(Stream.of("node-1", "node-2", "node-3")
                .map(node -> new Peer(node, node, "127.0.0.1:1", "127.0.0.1:1"))
                .toList());
        register(Status.STATUS_UP);
        ConsulTtlCheckMonitor.start(replica, loop);
        loop.advance(TTL.plus(TWO_TICKS));
    }

    @AfterEach
    void noTaskHasFailed() {
        assertThat(loop.failures()).isEmpty();
    }

    @Test
    void instanceIsMarkedOnceWhenTheLeaseOfItsCheckHasEnded() {
        assertThat(status()).isEqualTo(Status.STATUS_UP);

        expire();
        loop.advance(ConsulTtlCheckMonitor.TICK);

        assertThat(status()).isEqualTo(Status.STATUS_DOWN);
        loop.advance(TTL);
        assertThat(marks()).hasSize(1);
    }

    @Test
    void instanceInMaintenanceGoesOnDraining() {
        register(Status.STATUS_DRAINING);

        expire();
        loop.advance(TTL);

        assertThat(marks()).isEmpty();
    }

    @Test
    void afterTheOutageOfANodeClientsHaveAWholeTtlForTheirNextHeartbeat() {
        replica.silentMembers("node-2");
        loop.advance(TTL);
        expire();
        loop.advance(TTL);

        replica.silentMembers();
        loop.advance(TTL);
        assertThat(status()).isEqualTo(Status.STATUS_UP);
        loop.advance(TWO_TICKS);

        assertThat(status()).isEqualTo(Status.STATUS_DOWN);
    }

    @Test
    void nodeThatStaysAwayDelaysTheMarkOnlyByTheHold() {
        replica.silentMembers("node-2");
        loop.advance(TTL);
        expire();

        loop.advance(Duration.ofMillis(real.state().settings().getHoldMillis()));
        assertThat(status()).isEqualTo(Status.STATUS_UP);
        loop.advance(TWO_TICKS);

        assertThat(status()).isEqualTo(Status.STATUS_DOWN);
    }

    @Test
    void onlyALeaderMarksAndANewOneWaitsForAWholeTtl() {
        expire();
        real.loseLeadership("node-2", "127.0.0.1:1").join();
        loop.advance(Duration.ofMinutes(2));

        real.lead().join();
        loop.advance(TTL);
        assertThat(marks()).isEmpty();
        loop.advance(TWO_TICKS);

        assertThat(status()).isEqualTo(Status.STATUS_DOWN);
    }

    @Test
    void markWhoseOutcomeIsUnknownIsRepeatedAndHasNoEffectAfterAHeartbeat() {
        expire();
        replica.answerNextSubmit(CompletableFuture.failedFuture(
                ReplicaException.of(Reason.REASON_UNKNOWN_OUTCOME, "scripted: unknown outcome")));
        loop.advance(TWO_TICKS);
        assertThat(status()).isEqualTo(Status.STATUS_DOWN);
        assertThat(marks()).hasSize(2);

        register(Status.STATUS_UP);

        assertThat(real.submit(marks().get(0)).join().getError().getReason()).isEqualTo(Reason.REASON_CONFLICT);
        assertThat(status()).isEqualTo(Status.STATUS_UP);
    }

    private void register(Status status) {
        int ttl = (int) TTL.toMillis();
        lease = Replicas.granted(real, ttl);
        ConsulEntry.Check check = new ConsulEntry.Check("service:o1", ttl, lease, CheckStatus.PASSING, false, "");
        Instance.Builder instance = Instance.newBuilder()
                .setKey(NAME.toProto())
                .setStatus(status)
                .addEndpoints(Endpoint.newBuilder()
                        .setName("http")
                        .setProtocol("http")
                        .setHost("10.0.0.5")
                        .setPort(80))
                .putMetadata(
                        ConsulEntry.METADATA_NAME, new ConsulEntry("10.0.0.5", "o1", check, Map.of()).toMetadata());
        submit(Command.newBuilder()
                .setRegister(RegistrationEncoder.of(
                        RegisterRequest.newBuilder().setInstance(instance).build())));
    }

    private void expire() {
        submit(Command.newBuilder().setExpireLeases(ExpireLeases.newBuilder().addLeases(lease)));
    }

    private void submit(Command.Builder command) {
        command.setStamp(Stamp.newBuilder().setNode("node-1").setPrincipal("test"));
        assertThat(real.submit(command.build()).join().hasError()).isFalse();
    }

    private List<Command> marks() {
        return replica.submitted().stream().filter(Command::hasMarkDown).toList();
    }

    private Status status() {
        return Objects.requireNonNull(real.state().catalog().instance(NAME)).status();
    }
}
