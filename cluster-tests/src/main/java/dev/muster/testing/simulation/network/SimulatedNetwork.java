// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.network;

import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Scheduler;
import io.grpc.ClientInterceptor;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * The network between the hosts of a simulation. It behaves like gRPC over TCP: a connection keeps the order of its messages, holds them
 * while the way is cut, and is reset when a process ends. An address at which nobody listens refuses connections, unless its machine is
 * cut off. Not thread-safe.
 */
public final class SimulatedNetwork {
    private static final Duration LEAST_DELAY = Duration.ofNanos(50_000);
    private static final Duration USUAL_DELAY = Duration.ofMillis(2);

    /** A process that listens, with its services. */
    record Port(Host host, HandlerRegistry services) {}

    /** A fault of the network, which lasts until it is repaired. */
    public interface Cut {
        void repair();
    }

    private final Scheduler scheduler;
    private final Map<String, Port> ports = new HashMap<>();
    private final Map<String, String> machines = new HashMap<>();
    private final Set<Connection> connections = new LinkedHashSet<>();
    private final List<BiPredicate<String, String>> cuts = new ArrayList<>();
    private final List<Runnable> repairActions = new ArrayList<>();
    private Duration longestDelay = USUAL_DELAY;

    public SimulatedNetwork(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Serves calls at this address until the host is killed. */
    public void listen(Host host, String address, HandlerRegistry services) {
        if (port(address).isPresent()) {
            throw new IllegalStateException(address + " is in use (expected: the earlier process was killed)");
        }
        ports.put(address, new Port(host, services));
        machines.put(address, host.name());
    }

    /** Creates a channel. It connects on first use. */
    public ManagedChannel connect(Host from, String address, ClientInterceptor... interceptors) {
        return new SimulatedChannel(this, from, address, List.of(interceptors));
    }

    /** The machine with this address, by which cuts know it. An address at which nobody has ever listened is its own machine. */
    public String machine(String address) {
        return machines.getOrDefault(address, address);
    }

    /** Returns whether packets get from one machine to the other. */
    public boolean reaches(String from, String to) {
        for (BiPredicate<String, String> cut : cuts) {
            if (cut.test(from, to) && !from.equals(to)) {
                return false;
            }
        }
        return true;
    }

    /** Draws the time that a packet takes. */
    public Duration delay() {
        return scheduler.between(LEAST_DELAY, longestDelay);
    }

    /** Drops all packets from one machine to another for which the rule holds. */
    public Cut cut(BiPredicate<String, String> rule) {
        cuts.add(rule);
        return () -> {
            cuts.remove(rule);
            List<Runnable> actions = List.copyOf(repairActions);
            repairActions.clear();
            actions.forEach(Runnable::run);
        };
    }

    /** Drops all packets from and to this machine. */
    public Cut isolate(String machine) {
        return cut((from, to) -> from.equals(machine) || to.equals(machine));
    }

    /** Lets each packet take up to this time. */
    public Cut slowDown(Duration longest) {
        longestDelay = longest;
        return () -> longestDelay = USUAL_DELAY;
    }

    /** Resets all connections of this machine, and loses what is under way. Returns their number. */
    public int reset(String machine) {
        List<Connection> hit = connections.stream()
                .filter(connection -> connection.concerns(machine))
                .toList();
        hit.forEach(Connection::reset);
        return hit.size();
    }

    Scheduler scheduler() {
        return scheduler;
    }

    Optional<Port> port(String address) {
        return Optional.ofNullable(ports.get(address))
                .filter(port -> !port.host().isKilled());
    }

    /** Runs the action once, when the next cut is repaired. */
    void onNextRepair(Runnable action) {
        repairActions.add(action);
    }

    void opened(Connection connection) {
        connections.add(connection);
    }

    void closed(Connection connection) {
        connections.remove(connection);
    }
}
