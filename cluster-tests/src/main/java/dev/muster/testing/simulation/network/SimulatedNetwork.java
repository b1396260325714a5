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
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The network between the hosts of a simulation. It behaves like gRPC over TCP: a connection keeps the order of its messages, holds them
 * while the way is cut, and is reset when a process ends. An address at which nobody listens refuses connections, unless its machine is
 * cut off. Not thread-safe.
 */
public final class SimulatedNetwork {
    private static final Duration LEAST_DELAY = Duration.ofNanos(50_000);
    private static final Duration USUAL_DELAY = Duration.ofMillis(2);

    /** A process that listens, with its services. */
    record Port(Host host, String address, HandlerRegistry services) {}

    /** A fault of the network, which lasts until it is repaired. */
    public interface Cut {
        void repair();
    }

    private final Scheduler scheduler;
    private final Map<String, Port> ports = new HashMap<>();
    private final Map<String, String> machines = new HashMap<>();
    private final Set<Connection> connections = new LinkedHashSet<>();
    private final List<BiPredicate<String, String>> cuts = new ArrayList<>();
    /** Rules about a calling machine and an address. */
    private final List<BiPredicate<String, String>> blockedPorts = new ArrayList<>();

    private final Map<String, Supplier<String>> balancers = new HashMap<>();
    private final List<String> refused = new ArrayList<>();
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
        ports.put(address, new Port(host, address, services));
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
        return repairedBy(() -> cuts.remove(rule));
    }

    /** Drops the packets between these machines and one port, as a firewall does. */
    public Cut blockPort(String address, Predicate<String> callers) {
        BiPredicate<String, String> rule = (from, to) -> to.equals(address) && callers.test(from);
        blockedPorts.add(rule);
        return repairedBy(() -> blockedPorts.remove(rule));
    }

    /** Refuses the new connections of this machine, as a proxy does that restarts. */
    public Cut refuse(String machine) {
        refused.add(machine);
        return () -> refused.remove(machine);
    }

    boolean isRefused(String machine) {
        return refused.contains(machine);
    }

    /** Drops the packets of one connection that this machine has opened, preferably one in use. New connections work. */
    public Cut silenceConnection(String machine) {
        List<Connection> used =
                openedBy(machine).stream().filter(Connection::isUsed).toList();
        List<Connection> opened = used.isEmpty() ? openedBy(machine) : used;
        if (opened.isEmpty()) {
            return () -> {};
        }
        Connection dead = opened.get(scheduler.random().nextInt(opened.size()));
        dead.setDead(true);
        return repairedBy(() -> dead.setDead(false));
    }

    /** Returns the addresses at which the connections of this machine end, of those that carry a call. */
    public List<String> usedAddresses(String machine) {
        return openedBy(machine).stream()
                .filter(Connection::isUsed)
                .map(connection -> connection.port().address())
                .toList();
    }

    private List<Connection> openedBy(String machine) {
        return connections.stream()
                .filter(connection -> connection.client().name().equals(machine))
                .toList();
    }

    /** Passes each new connection to this address on to the one that {@code backend} selects. */
    public void balance(String address, Supplier<String> backend) {
        balancers.put(address, backend);
    }

    String resolve(String address) {
        return balancers.getOrDefault(address, () -> address).get();
    }

    /** Returns whether the machine can open a connection to the address, or learns that nobody listens there. */
    public boolean connects(String from, String address) {
        return reaches(from, machine(address)) && reaches(machine(address), from) && !isBlocked(from, address);
    }

    boolean isBlocked(String from, String address) {
        return !blockedPorts.isEmpty() && blockedPorts.stream().anyMatch(rule -> rule.test(from, address));
    }

    private Cut repairedBy(Runnable repair) {
        return () -> {
            repair.run();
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
