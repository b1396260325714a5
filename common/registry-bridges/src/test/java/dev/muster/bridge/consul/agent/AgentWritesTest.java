// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.bridge.RecordingNode;
import dev.muster.bridge.States;
import dev.muster.bridge.consul.CheckStatus;
import dev.muster.core.Limits;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.Instance;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.Reason;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RevokeLeaseRequest;
import dev.muster.v1.Status;
import dev.muster.v1.UpdateRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The calls that a node sends for a client, also if its own state is old or the leader fails. */
final class AgentWritesTest {
    private static final long LEASE = 7;
    private static final long CHECK_LEASE = 8;
    private static final String CHECK = "service:orders";

    private final RecordingNode node = new RecordingNode();
    private boolean abandoned;
    private final AgentWrites writes = new AgentWrites(new Agent("10.0.0.5", node, new AgentIndex()), () -> abandoned);

    @Test
    void criticalHeartbeatPostponesTheRemovalOnlyIfTheClientHasAskedForNone() {
        node.leader = States.of(List.of(instance("5m", Status.STATUS_DOWN)));
        node.local = node.leader;
        writes.heartbeat(CHECK, CheckStatus.CRITICAL).join();
        writes.heartbeat(CHECK, CheckStatus.PASSING).join();
        node.leader = States.of(List.of(other(), instance("", Status.STATUS_DOWN)));
        node.local = node.leader;
        writes.heartbeat(CHECK, CheckStatus.CRITICAL).join();

        assertThat(node.sent(KeepAliveRequest.class))
                .map(KeepAliveRequest::getLeasesList)
                .containsExactly(List.of(CHECK_LEASE), List.of(CHECK_LEASE, LEASE), List.of(CHECK_LEASE, LEASE));
    }

    @Test
    void heartbeatFindsAnInstanceThatTheNodeHasNotAppliedYet() {
        node.leader = States.of(List.of(instance("", Status.STATUS_UP)));

        writes.heartbeat(CHECK, CheckStatus.PASSING).join();

        assertThat(node.sent(KeepAliveRequest.class))
                .map(KeepAliveRequest::getLeasesList)
                .contains(List.of(CHECK_LEASE, LEASE));
    }

    @Test
    void heartbeatIsComparedWithTheStateOfTheLeader() {
        node.local = States.of(List.of(instance("", Status.STATUS_UP)));
        node.leader = States.of(List.of(other(), instance("", Status.STATUS_DOWN)));

        writes.heartbeat(CHECK, CheckStatus.PASSING).join();

        assertThat(node.sent(UpdateRequest.class)).singleElement().satisfies(update -> {
            assertThat(update.getStatus()).isEqualTo(Status.STATUS_UP);
            assertThat(update.getExpectedModifyRevision()).isEqualTo(2);
        });
    }

    @Test
    void withoutALeaderNoIdIsUnknown() {
        node.failures.put(KeepAliveRequest.class, Reason.REASON_UNAVAILABLE);

        for (CompletableFuture<?> call : List.of(
                writes.heartbeat(CHECK, CheckStatus.PASSING),
                writes.deregister("orders"),
                writes.maintain("orders", true))) {
            assertThatThrownBy(call::join).hasMessageContaining("UNAVAILABLE");
        }
    }

    @Test
    void conflictsAreRetriedAFewTimes() {
        node.leader = States.of(List.of(instance("", Status.STATUS_DOWN)));
        node.failures.put(UpdateRequest.class, Reason.REASON_CONFLICT);

        assertThatThrownBy(writes.heartbeat(CHECK, CheckStatus.PASSING)::join).hasMessageContaining("CONFLICT");

        assertThat(node.sent(UpdateRequest.class)).hasSize(4);
    }

    @Test
    void leaseOfARegistrationIsRevokedOnlyIfItHasCertainlyFailed() {
        node.leader = node.leader.toBuilder().featureLevel(Limits.FEATURE_LEVEL).build();
        node.failures.put(RegisterRequest.class, Reason.REASON_UNKNOWN_OUTCOME);
        assertThatThrownBy(writes.register(posted(""))::join).hasMessageContaining("UNKNOWN_OUTCOME");
        assertThat(node.sent(RevokeLeaseRequest.class)).isEmpty();

        node.failures.put(RegisterRequest.class, Reason.REASON_LIMIT);
        assertThatThrownBy(writes.register(posted(""))::join).hasMessageContaining("LIMIT");

        assertThat(node.sent(RevokeLeaseRequest.class))
                .map(RevokeLeaseRequest::getLease)
                .containsExactly(RecordingNode.GRANTED);
    }

    @Test
    void registrationThatItsClientHasGivenUpWritesNothing() {
        node.leader = node.leader.toBuilder().featureLevel(Limits.FEATURE_LEVEL).build();
        abandoned = true;

        assertThat(writes.register(posted(""))).isCompletedExceptionally();

        assertThat(node.sent(GrantLeaseRequest.class)).isEmpty();
        assertThat(node.sent(RegisterRequest.class)).isEmpty();
    }

    private static PostedService posted(String removal) {
        String json =
                "{'Name':'orders','Port':80,'Check':{'TTL':'30s','DeregisterCriticalServiceAfter':'" + removal + "'}}";
        return PostedService.of(ConsulJsonReader.parse(json.replace('\'', '"')), "10.0.0.5", "");
    }

    private static Instance instance(String removal, Status status) {
        PostedService posted = posted(removal);
        return posted.with(status, posted.entry().with(CHECK_LEASE, CheckStatus.PASSING)).toBuilder()
                .setLease(LEASE)
                .build();
    }

    /** An instance whose entry is damaged. */
    private static Instance other() {
        return States.instance("web", "orders@10.0.0.5", "10.0.0.6", 80)
                .putMetadata("muster.consul", "{\"agent\":\"10.0.0.5\",\"id\":\"orders\"}")
                .build();
    }
}
