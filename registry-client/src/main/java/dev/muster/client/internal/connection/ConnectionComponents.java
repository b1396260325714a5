// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.ClientOptions;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.v1.Member;
import io.grpc.ManagedChannel;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The components with which a client reaches the nodes. They are replaced when the client's event loop restarts after a failure. Confined
 * to the event loop.
 */
public final class ConnectionComponents {
    private final ClientOptions options;
    private final EventLoop loop;
    private final NodePool nodePool;
    private final UnaryCalls calls;
    private final ConnectionMonitor monitor;
    private final HomeCluster home;
    private final Discovery discovery;

    /** Creates the parts. They open no connection before they are used. */
    public ConnectionComponents(
            ClientOptions options, EventLoop loop, RandomGenerator random, Function<String, ManagedChannel> connector) {
        this.options = options;
        this.loop = loop;
        NodeProber probes = new NodeProber(loop, options.clientName(), this::home);
        nodePool = new NodePool(options.endpoints(), connector, loop, random, probes, this::refreshMembers);
        calls = new UnaryCalls(loop, nodePool, options.requestTimeout(), random, this::home);
        monitor = new ConnectionMonitor(loop);
        home = new HomeCluster(loop, nodePool, new ClusterSurvey(loop, calls), monitor::hasStreams);
        discovery = new Discovery(loop, nodePool, calls, random);
    }

    /** Copies from the components before a restart what they have learned: the members, and which cluster the client belongs to. */
    public void continueFrom(ConnectionComponents previous) {
        nodePool.router().nodes().continueFrom(previous.nodePool.router().nodes());
        home.continueFrom(previous.home);
    }

    /** Returns the loop of these connections, which drops its tasks after a restart. */
    public EventLoop loop() {
        return loop;
    }

    public NodePool nodePool() {
        return nodePool;
    }

    public UnaryCalls calls() {
        return calls;
    }

    public ConnectionMonitor monitor() {
        return monitor;
    }

    public HomeCluster home() {
        return home;
    }

    /** Updates the members from the list that a node has confirmed. The list is empty if the node sent none. */
    public void membersConfirmed(List<Member> members) {
        if (options.discovery()) {
            discovery.confirmed(members);
        } else if (!members.isEmpty()) {
            nodePool.router()
                    .membersReported(members.stream().map(Member::getAddress).toList());
        }
    }

    private void refreshMembers() {
        if (options.discovery()) {
            discovery.refreshSoon();
        }
    }

    /** Fails all calls, and closes all channels. */
    public void close() {
        discovery.close();
        calls.close();
        nodePool.close();
    }
}
