// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import dev.muster.testing.simulation.node.SimulatedNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A TCP load balancer in front of the cluster. It sends no new connections to a node that has failed three checks in a
 * row, unless all nodes have, and it never closes a connection. Not thread-safe.
 */
final class Balancer {
    static final String ADDRESS = "10.0.0.100:7700";

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final int FAILED_CHECKS = 3;

    private final World world;
    private final Map<String, Integer> failures = new HashMap<>();
    private int turn;

    private Balancer(World world) {
        this.world = world;
    }

    static void start(World world) {
        Balancer balancer = new Balancer(world);
        world.network.balance(ADDRESS, balancer::next);
        balancer.check();
    }

    private String next() {
        List<String> all =
                world.cluster().nodes().stream().map(SimulatedNode::address).toList();
        List<String> up = all.stream()
                .filter(node -> failures.getOrDefault(node, 0) < FAILED_CHECKS)
                .toList();
        List<String> choices = up.isEmpty() ? all : up;
        return choices.get(turn++ % choices.size());
    }

    private void check() {
        for (SimulatedNode node : world.cluster().nodes()) {
            if (node.isReady() && world.network.connects(ADDRESS, node.address())) {
                failures.remove(node.address());
            } else {
                failures.merge(node.address(), 1, Integer::sum);
            }
        }
        var _ = world.scheduler.schedule(CHECK_INTERVAL, this::check);
    }
}
