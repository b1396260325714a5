// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.node;

import dev.muster.server.replica.Peer;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.log.SimulatedLog;
import dev.muster.testing.simulation.log.SimulatedReplica;
import dev.muster.testing.simulation.network.SimulatedNetwork;

/** A member of a simulated cluster: a machine with a disk, on which one process runs after the other. Not thread-safe. */
public final class SimulatedNode {
    private final Scheduler scheduler;
    private final SimulatedNetwork network;
    private final SimulatedLog log;
    private final Peer self;

    private NodeProcess process;

    SimulatedNode(Scheduler scheduler, SimulatedNetwork network, SimulatedLog log, Peer self) {
        this.scheduler = scheduler;
        this.network = network;
        this.log = log;
        this.self = self;
        this.process = new NodeProcess(self, scheduler.newHost(self.node()), network, log);
    }

    /** The name of the node, and of its machine in the network. */
    public String name() {
        return self.node();
    }

    /** The client port, as host:port. */
    public String address() {
        return self.clientAddress();
    }

    /** The newest process, which may have ended. */
    public Host host() {
        return process.host();
    }

    /** The replica of the newest process. */
    public SimulatedReplica replica() {
        return process.replica();
    }

    /** Whether the process runs and tells load balancers that it serves. */
    public boolean isReady() {
        return process.isReady();
    }

    /** Ends the process as a crash does. Has no effect if it has ended. */
    public void kill() {
        host().kill();
    }

    /** Begins an orderly stop. The process ends within about two seconds, unless it is paused. */
    public void stop() {
        process.stop();
    }

    /** Starts a new process with the disk of the earlier one. If that has not ended, it is killed first. */
    public void start() {
        kill();
        log.checkStateHash(replica());
        scheduler.count("node restart");
        process = new NodeProcess(self, scheduler.newHost(self.node()), network, log);
    }

    /** Lets the process take a snapshot and delete its log up to there. */
    public void takeSnapshot() {
        SimulatedReplica replica = replica();
        host().execute(() -> {
            var _ = replica.takeSnapshot();
        });
    }

    @Override
    public String toString() {
        return name();
    }
}
