// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import dev.muster.server.backup.EntryTail;
import dev.muster.server.history.EventHistory;
import dev.muster.server.lease.KeepAlives;
import dev.muster.server.lease.LeaseReaper;
import dev.muster.server.lease.LeaseSweeper;
import dev.muster.server.membership.FeatureLevelUpgrade;
import dev.muster.server.membership.MemberChanges;
import dev.muster.server.metrics.ServiceMetrics;
import dev.muster.server.peer.LeaderLink;
import dev.muster.server.peer.LeaderLocator;
import dev.muster.server.peer.PeerCalls;
import dev.muster.server.replica.Freshness;
import dev.muster.server.replica.Replica;
import dev.muster.server.rpc.RpcServer;
import dev.muster.server.rpc.service.Backend;
import dev.muster.server.task.TaskFailureListener;
import dev.muster.server.task.ThreadEventLoop;
import dev.muster.server.watch.WatchHub;

/**
 * The components that work on the replica of a node: lease expiry, watches, event history, backups and membership changes.
 * {@link #start} also makes them available on the client port. Thread-safe.
 */
public final class RegistryServices implements AutoCloseable {
    private final ThreadEventLoop leaseLoop;
    private final ThreadEventLoop watchLoop;
    private final ThreadEventLoop eventLoop;
    private final LeaderLink leaderLink;
    private final EventHistory events;

    private RegistryServices(
            Replica replica,
            RpcServer rpc,
            PeerCalls calls,
            EventHistory.Options options,
            TaskFailureListener failures) {
        this.leaseLoop = new ThreadEventLoop("lease", failures);
        this.watchLoop = new ThreadEventLoop("watch", failures);
        this.eventLoop = new ThreadEventLoop("events", failures);
        LeaderLocator leader = LeaderLocator.start(replica, rpc.executor());
        this.leaderLink = new LeaderLink(leader, rpc::connect);
        replica.addListener(leaderLink);
        Freshness freshness = new Freshness(replica, leaderLink, System::nanoTime);
        ServiceMetrics metrics = rpc.metrics().services();
        LeaseReaper reaper = LeaseReaper.start(replica, leaseLoop, metrics::onLeasesExpired);
        KeepAlives keepAlives = KeepAlives.start(replica, reaper, leaseLoop);
        LeaseSweeper.start(replica, leaseLoop);
        WatchHub watches =
                WatchHub.start(replica, freshness, watchLoop, rpc.node().groupId(), metrics::onWatchesUpdated);
        this.events = EventHistory.start(replica, options, eventLoop);
        rpc.serve(
                new Backend(
                        replica,
                        freshness,
                        keepAlives,
                        watches,
                        events,
                        EntryTail.start(replica),
                        new MemberChanges(replica, System::nanoTime),
                        new FeatureLevelUpgrade(replica, calls::status),
                        options.reports()),
                leader,
                leaderLink,
                watchLoop);
    }

    /** Starts the components. Must be called once for each replica. */
    public static RegistryServices start(
            Replica replica,
            RpcServer rpc,
            PeerCalls calls,
            EventHistory.Options events,
            TaskFailureListener failures) {
        return new RegistryServices(replica, rpc, calls, events, failures);
    }

    /** Stops the components. The client port must not accept calls any more. */
    @Override
    public void close() {
        events.close();
        eventLoop.close();
        leaderLink.close();
        watchLoop.close();
        leaseLoop.close();
    }
}
