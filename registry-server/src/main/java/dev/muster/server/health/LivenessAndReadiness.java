// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import dev.muster.server.metrics.Probes;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The liveness and readiness probes of a node.
 *
 * <p>A node is ready in the same cases as in {@code muster status}. There is no exception for the nodes of a new cluster: until a
 * peer answers, a node with an empty disk cannot know whether it replaces a member of an existing cluster. It must not report
 * ready then, because whoever restarts nodes counts each ready node towards the majority.
 */
public final class LivenessAndReadiness implements Probes {
    private final NodeHealth health;
    private final Supplier<Optional<Replica>> replica;

    /**
     * Creates the probes.
     *
     * @param replica returns an empty value until the replica of the node has started
     */
    public LivenessAndReadiness(NodeHealth health, Supplier<Optional<Replica>> replica) {
        this.health = health;
        this.replica = replica;
    }

    /** Liveness always passes: a node that cannot continue exits by itself, so it is enough that it answers. */
    @Override
    public List<Check> live() {
        return List.of(new Check("process", true, "the node answers"));
    }

    @Override
    public List<Check> ready() {
        String degraded = health.degradedBecause();
        return List.of(
                replica.get().map(this::cluster).orElseGet(this::withoutReplica),
                new Check(
                        "health", degraded.isEmpty(), degraded.isEmpty() ? "the disk and the network work" : degraded));
    }

    private Check withoutReplica() {
        return new Check("cluster", false, health.waitingBecause().orElse("the node is starting"));
    }

    private Check cluster(Replica started) {
        Leadership leadership = started.leadership();
        return health.notReady(started)
                .map(reason -> new Check("cluster", false, reason))
                .orElseGet(() -> new Check("cluster", true, "node " + leadership.leader() + " leads"));
    }
}
