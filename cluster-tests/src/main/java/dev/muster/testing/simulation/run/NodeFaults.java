// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.network.SimulatedNetwork;
import dev.muster.testing.simulation.network.SimulatedNetwork.Cut;
import dev.muster.testing.simulation.node.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/** Faults of nodes and of the network between them. Each method returns when its fault has ended. Not thread-safe. */
final class NodeFaults {
    private static final Duration LONGEST_STOP = Duration.ofSeconds(3);

    /** A leader whose client port is blocked has yielded after this time. */
    private static final Duration LONGEST_YIELD = Duration.ofSeconds(4);

    private final World world;
    private final SimulatedNetwork network;

    NodeFaults(World world) {
        this.world = world;
        this.network = world.network;
    }

    /** Returns the faults that leave a working majority. Progress is due while they last. */
    List<Runnable> ofMinority() {
        return List.of(
                ofNode(Fault.NODE_KILLED, this::kill),
                ofNode(Fault.NODE_STOPPED, this::stop),
                ofNode(Fault.NODE_HANGS, node -> hang(List.of(node))),
                ofNode(Fault.NODE_LOSES_POWER, this::losePower),
                ofNode(Fault.NODE_HOST_SILENT, node -> last(world.silence(node))),
                ofNode(Fault.NODE_PORT_BLOCKED, this::blockPort),
                ofNode(Fault.NODE_CANNOT_FORWARD, this::blockForwarding),
                ofNode(Fault.NODE_CONNECTION_DEAD, node -> last(network.silenceConnection(node.name()))),
                this::silenceConnection,
                ofNode(Fault.NODE_CUT_FROM_PEERS, node -> cut(bothWays((from, to) -> is(node, from) && isNode(to)))),
                ofNode(Fault.NODE_CUT_ONE_WAY, this::cutOneWay),
                ofNode(Fault.NODE_CUT_FROM_CLIENTS, node -> cut(bothWays((from, to) -> is(node, from) && !isNode(to)))),
                ofNode(Fault.NODE_CONNECTIONS_RESET, node -> network.reset(node.name())),
                this::moveLeadership);
    }

    /** Returns the faults during which no progress is due. */
    List<Runnable> ofMajority() {
        return List.of(
                ofAll(Fault.MAJORITY_KILLED, this::killMajority),
                ofAll(Fault.ALL_NODES_KILLED, () -> kill(nodes())),
                ofAll(Fault.ALL_NODES_HANG, () -> hang(nodes())),
                ofAll(Fault.ALL_NODES_CUT, () -> cut((from, to) -> isNode(from) && isNode(to))),
                ofAll(Fault.NETWORK_SLOW, this::slowDown));
    }

    private Runnable ofNode(Fault fault, Consumer<SimulatedNode> inject) {
        return () -> {
            SimulatedNode any = world.anyOf(nodes());
            SimulatedNode leader = world.cluster().leader().orElse(any);
            SimulatedNode node = world.chance(30) ? leader : any;
            fault.note(world.scheduler, node + (node.equals(leader) ? ", the leader" : ", a follower"));
            inject.accept(node);
        };
    }

    private Runnable ofAll(Fault fault, Runnable inject) {
        return () -> {
            fault.note(world.scheduler, nodes());
            world.applications.registryWorks(false);
            inject.run();
        };
    }

    private void kill(SimulatedNode node) {
        kill(List.of(node));
    }

    private void kill(List<SimulatedNode> nodes) {
        nodes.forEach(SimulatedNode::kill);
        last();
        nodes.forEach(SimulatedNode::start);
    }

    private void killMajority() {
        SimulatedNode spared = world.anyOf(nodes());
        kill(nodes().stream().filter(node -> !node.equals(spared)).toList());
    }

    private void stop(SimulatedNode node) {
        node.stop();
        world.scheduler.runFor(LONGEST_STOP);
        kill(node);
    }

    private void hang(List<SimulatedNode> nodes) {
        List<Host> hosts = nodes.stream().map(SimulatedNode::host).toList();
        hosts.forEach(Host::pause);
        last();
        hosts.forEach(Host::resume);
    }

    /** Nobody learns of the end of the process until its machine is back. */
    private void losePower(SimulatedNode node) {
        Cut cut = network.isolate(node.name());
        node.kill();
        last();
        cut.repair();
        node.start();
    }

    private void cutOneWay(SimulatedNode node) {
        cut(world.chance(50) ? (from, to) -> is(node, from) && isNode(to) : (from, to) -> isNode(from) && is(node, to));
    }

    private void cut(BiPredicate<String, String> rule) {
        last(network.cut(rule));
    }

    private void blockPort(SimulatedNode node) {
        Cut cut = network.blockPort(node.address(), from -> !is(node, from));
        if (node.replica().leadership().leads()) {
            world.applications.registryWorks(false);
            world.scheduler.runFor(LONGEST_YIELD);
            world.applications.registryWorks(true);
        }
        last(cut);
    }

    /** The node reaches the Raft ports of the others, but not the client port of one of them: of the leader, if it follows. */
    private void blockForwarding(SimulatedNode node) {
        SimulatedNode next = nodes().get((nodes().indexOf(node) + 1) % nodes().size());
        SimulatedNode target =
                world.cluster().leader().filter(leader -> !leader.equals(node)).orElse(next);
        last(network.blockPort(target.address(), from -> is(node, from)));
    }

    /** Among the faults of nodes, because no lock of 5 s is promised to outlast two faults at once. */
    private void silenceConnection() {
        if (world.applications.all().isEmpty()) {
            // The runs of checkers and mirrors have clients of their own.
            return;
        }
        String application = world.anyOf(world.applications.all()).name();
        Fault.APPLICATION_CONNECTION_DEAD.note(world.scheduler, application);
        last(network.silenceConnection(application));
    }

    private void last(Cut cut) {
        last();
        cut.repair();
    }

    private void moveLeadership() {
        Fault.LEADERSHIP_MOVED.note(world.scheduler, "by an operator");
        world.cluster().transferLeadership();
    }

    private void slowDown() {
        Duration longest = world.scheduler.between(Duration.ofMillis(20), Duration.ofMillis(800));
        Cut cut = network.slowDown(longest);
        last();
        cut.repair();
        // Packets that are under way are still slow.
        world.scheduler.runFor(longest.multipliedBy(2));
    }

    /** Lets a fault last. Sometimes the nodes delete their logs meanwhile, so that one that lags needs a snapshot. */
    private void last() {
        Duration half = world.faultTime().dividedBy(2);
        world.scheduler.runFor(half);
        if (world.chance(40)) {
            world.cluster().takeSnapshot();
        }
        world.scheduler.runFor(half);
        world.scheduler.trace("FAULT", "ends");
        world.applications.repaired();
    }

    private List<SimulatedNode> nodes() {
        return world.cluster().nodes();
    }

    private boolean isNode(String machine) {
        for (SimulatedNode node : nodes()) {
            if (is(node, machine)) {
                return true;
            }
        }
        return false;
    }

    private static boolean is(SimulatedNode node, String machine) {
        return node.name().equals(machine);
    }

    private static BiPredicate<String, String> bothWays(BiPredicate<String, String> rule) {
        return (from, to) -> rule.test(from, to) || rule.test(to, from);
    }
}
