// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import dev.muster.bridge.consul.agent.AgentIndex;
import dev.muster.bridge.consul.agent.AgentInstance;
import dev.muster.core.RegistryState;
import dev.muster.core.name.InstanceName;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.MarkDown;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.task.EventLoop;
import dev.muster.server.task.OnDemandTimer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Marks instances of Consul clients as down on the leader, when the lease of their TTL check has ended. The end of the lease is
 * recorded in the replicated state, and the command that marks the instance fails if a heartbeat has changed the instance since.
 * Runs on each node, whatever its settings are, because each one can become the leader. All work is confined to the event loop.
 *
 * <p>These clients know only one address, so the outage of one node can stop their heartbeats. Therefore an instance is marked at
 * once only if all members have answered throughout its TTL. Otherwise it keeps its status until they have, at most for the time for
 * which the registry holds expired leases.
 *
 * <p>Rejected: removing the instance (by default, a Spring client does not notice that); an ordinary update in the name of its
 * owner (it would fail once the owner's permissions end); a third state of leases (it would change snapshots and all code that
 * uses leases).
 */
public final class ConsulTtlCheckMonitor implements ReplicaListener {
    static final Duration TICK = Duration.ofMillis(500);

    /** The number of commands that may wait for their outcome. */
    static final int MAX_PENDING = 1_000;

    /**
     * A TTL check whose lease has ended for lack of heartbeats. The lease identifies this miss, because the next heartbeat gives
     * the check a new lease.
     */
    private record Missed(InstanceName instance, long lease) {}

    private final Replica replica;
    private final EventLoop loop;
    private final OnDemandTimer ticks;
    private final AgentIndex index = new AgentIndex();

    private long term;
    /** When this leader has first seen each overdue check. */
    private Map<Missed, Long> overdueSince = Map.of();
    /**
     * The time since which all members have answered this leader without interruption; empty if a member failed to answer the
     * last poll.
     */
    private OptionalLong completeSince = OptionalLong.empty();

    private boolean asking;
    private int pending;

    private ConsulTtlCheckMonitor(Replica replica, EventLoop loop) {
        this.replica = replica;
        this.loop = loop;
        this.ticks = new OnDemandTimer(
                loop, TICK, this::tick, () -> replica.leadership().leads());
    }

    /** Starts to mark instances. It goes on until the event loop is closed. */
    public static void start(Replica replica, EventLoop loop) {
        ConsulTtlCheckMonitor checks = new ConsulTtlCheckMonitor(replica, loop);
        replica.addListener(checks);
        loop.execute(checks.ticks::start);
    }

    @Override
    public void onLeadership(Leadership leadership) {
        loop.execute(ticks::start);
    }

    private void tick() {
        Leadership leadership = replica.leadership();
        RegistryState state = replica.state();
        List<AgentInstance> instances = leadership.leads() ? index.all(state) : List.of();
        if (instances.isEmpty() || leadership.term() != term) {
            term = leadership.term();
            overdueSince = Map.of();
            completeSince = OptionalLong.empty();
        }
        if (!instances.isEmpty()) {
            askMembers();
            if (pending == 0) {
                markOverdue(state, instances);
            }
        }
    }

    private void askMembers() {
        if (asking) {
            return;
        }
        long askedIn = term;
        var _ = replica.answeringMembers()
                .whenComplete((answering, failure) -> loop.execute(() -> {
                    asking = false;
                    if (failure != null || askedIn != term || !answering.containsAll(replica.members())) {
                        completeSince = OptionalLong.empty();
                    } else if (completeSince.isEmpty()) {
                        completeSince = OptionalLong.of(loop.nanos());
                    }
                }));
        asking = true;
    }

    private void markOverdue(RegistryState state, List<AgentInstance> instances) {
        long now = loop.nanos();
        long completeMillis = TimeUnit.NANOSECONDS.toMillis(now - completeSince.orElse(now));
        Map<Missed, Long> overdue = new HashMap<>();
        for (AgentInstance instance : instances) {
            if (instance.isOverdue(state)) {
                Missed missed = new Missed(
                        instance.record().key(), instance.entry().check().lease());
                long since = overdueSince.getOrDefault(missed, now);
                overdue.put(missed, since);
                boolean isDue = completeMillis >= instance.entry().check().ttlMillis()
                        || TimeUnit.NANOSECONDS.toMillis(now - since)
                                >= state.settings().getHoldMillis();
                if (isDue && pending < MAX_PENDING) {
                    mark(instance);
                }
            }
        }
        overdueSince = overdue;
    }

    /**
     * Submits the command that marks the instance as down. Its outcome is ignored: a later tick sees whether the instance is still
     * overdue.
     */
    private void mark(AgentInstance instance) {
        Command command = Command.newBuilder()
                .setStamp(
                        Stamp.newBuilder().setTerm(term).setNode(replica.node()).setPrincipal(replica.node()))
                .setMarkDown(MarkDown.newBuilder()
                        .setKey(instance.record().key().toProto())
                        .setModifyRevision(instance.record().modifyRevision())
                        .setTtlMillis(instance.entry().check().ttlMillis()))
                .build();
        var _ = replica.submit(command).whenComplete((result, failure) -> loop.execute(() -> pending--));
        pending++;
    }
}
