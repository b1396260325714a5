// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.server.health.NodeHealth;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaListener;
import io.grpc.BindableService;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the health of this node to load balancers with the standard gRPC health service: whether it serves ("" and
 * {@link #REGISTRY}) and whether it is the leader ({@link #LEADER}). Thread-safe.
 */
public final class HealthReporter {
    private static final Logger LOG = LoggerFactory.getLogger(HealthReporter.class);
    public static final String REGISTRY = "muster.Registry";
    public static final String LEADER = "muster.leader";

    private final HealthStatusManager published = new HealthStatusManager();
    private final NodeHealth health;
    private final Executor executor;
    private volatile @Nullable Replica followed;
    private boolean ready;

    public HealthReporter(NodeHealth health, Executor executor) {
        this.health = health;
        this.executor = executor;
        publish(false, false);
        health.addListener(this::reportSoon);
    }

    public BindableService service() {
        return published.getHealthService();
    }

    /**
     * Starts to report the readiness of the replica. A node that loses contact with the leader stops being ready without an
     * event, so {@link #report} has to be called periodically, too.
     */
    public void follow(Replica replica) {
        followed = replica;
        replica.addListener(new ReplicaListener() {
            @Override
            public void onLeadership(Leadership leadership) {
                reportSoon();
            }
        });
        report(replica);
    }

    /** Whether this node is ready now, whatever has been published. */
    public boolean isReady() {
        Replica replica = followed;
        return replica != null && health.notReady(replica).isEmpty();
    }

    public void stop() {
        published.enterTerminalState();
    }

    private void reportSoon() {
        Replica replica = followed;
        if (replica != null) {
            executor.execute(() -> report(replica));
        }
    }

    /** Publishes the current readiness. Does not block. */
    public synchronized void report(Replica replica) {
        Optional<String> why = health.notReady(replica);
        publish(
                why.isEmpty() && health.degradedBecause().isEmpty(),
                replica.leadership().leads());
        if (ready != why.isEmpty()) {
            ready = why.isEmpty();
            LOG.info("{}", why.map(reason -> "not ready: " + reason).orElse("ready"));
        }
    }

    private void publish(boolean serves, boolean leads) {
        published.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, status(serves));
        published.setStatus(REGISTRY, status(serves));
        published.setStatus(LEADER, status(leads));
    }

    private static ServingStatus status(boolean serving) {
        return serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    }
}
