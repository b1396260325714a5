// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import dev.muster.config.node.SettingKeys;
import dev.muster.server.backup.EntryTail;
import dev.muster.server.fleet.Fleet;
import dev.muster.server.history.EventHistory;
import dev.muster.server.lease.ConsulTtlCheckMonitor;
import dev.muster.server.lease.CrashDetector;
import dev.muster.server.lease.InterruptedWaitCounter;
import dev.muster.server.lease.KeepAlives;
import dev.muster.server.lease.LeaseReaper;
import dev.muster.server.lease.Sweeper;
import dev.muster.server.lock.LockTable;
import dev.muster.server.membership.FeatureLevelUpgrade;
import dev.muster.server.membership.MemberChanges;
import dev.muster.server.metrics.ServiceMetrics;
import dev.muster.server.peer.LeaderLink;
import dev.muster.server.peer.LeaderLocator;
import dev.muster.server.peer.PeerCalls;
import dev.muster.server.peer.UnreachableLeaderDetector;
import dev.muster.server.replica.Freshness;
import dev.muster.server.replica.Replica;
import dev.muster.server.rpc.DisconnectReporter;
import dev.muster.server.rpc.RpcServices;
import dev.muster.server.rpc.service.FleetGrpcService;
import dev.muster.server.rpc.service.LockService;
import dev.muster.server.rpc.service.Reads;
import dev.muster.server.rpc.service.ServiceDependencies;
import dev.muster.server.task.EventLoop;
import dev.muster.server.task.Platform;
import dev.muster.server.watch.WatchHub;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The components that work on the replica of a node: lease expiry, locks, watches, event history, backups and membership changes.
 * {@link #start} also makes them available on the client port. Thread-safe.
 */
public final class RegistryServices implements AutoCloseable {
    private final EventLoop leaseLoop;
    private final EventLoop watchLoop;
    private final EventLoop eventLoop;
    private final EventLoop fleetLoop;
    private final LeaderLink leaderLink;
    private final UnreachableLeaderDetector unreachable;
    private final EventHistory events;

    private RegistryServices(
            Replica replica,
            RpcServices rpc,
            PeerCalls calls,
            EventHistory.Options options,
            Duration crashGrace,
            Optional<Path> restartsFile) {
        Platform platform = rpc.platform();
        this.leaseLoop = platform.newLoop("lease");
        this.watchLoop = platform.newLoop("watch");
        this.eventLoop = platform.newLoop("events");
        this.fleetLoop = platform.newLoop("fleet");
        LeaderLocator leader = LeaderLocator.start(replica, platform);
        this.leaderLink = new LeaderLink(replica, leader, rpc.connector(), platform);
        replica.addListener(leaderLink);
        calls.checkConnections(platform);
        this.unreachable = new UnreachableLeaderDetector(replica, rpc.connector(), platform);
        replica.addListener(unreachable);
        Freshness freshness = new Freshness(replica, leaderLink, platform::nanos);
        ServiceMetrics metrics = rpc.metrics().services();
        LeaseReaper reaper = LeaseReaper.start(
                replica,
                leaseLoop,
                metrics::onLeasesExpired,
                () -> clientPortProblem().isPresent(),
                restartsFile
                        .map(file -> InterruptedWaitCounter.in(file, eventLoop))
                        .orElseGet(InterruptedWaitCounter::inMemory),
                options.reports());
        KeepAlives keepAlives = KeepAlives.start(replica, reaper, leaseLoop);
        CrashDetector crashes =
                new CrashDetector(replica, reaper, platform, leaseLoop, crashGrace, metrics::onFalseSuspicion);
        replica.addListener(crashes);
        Sweeper.start(replica, leaseLoop, platform::epochMillis);
        ConsulTtlCheckMonitor.start(replica, leaseLoop);
        WatchHub watches = WatchHub.start(
                replica, freshness, watchLoop, rpc.node().groupId(), metrics::onWatchesUpdated, rpc.budget());
        LockTable locks = LockTable.start(replica, leaseLoop, platform::epochMillis);
        this.events = EventHistory.start(replica, options, eventLoop);
        Fleet fleet = new Fleet(replica::state, events, fleetLoop, platform::epochMillis, rpc.budget());
        rpc.metrics().followFleet(fleet);
        Reads reads = new Reads(replica, freshness, events, platform::withTimeout, rpc.budget());
        rpc.serve(
                new ServiceDependencies(
                        replica,
                        freshness,
                        keepAlives,
                        crashes,
                        new DisconnectReporter(replica, crashes, calls::reportDisconnect),
                        new LockService(replica, locks),
                        new FleetGrpcService(replica, fleet, reads, platform),
                        fleet,
                        watches,
                        events,
                        EntryTail.start(replica),
                        new MemberChanges(replica, platform::nanos),
                        new FeatureLevelUpgrade(replica, calls::status),
                        calls::listExpiring,
                        calls::listProblems,
                        options.reports()),
                leader,
                leaderLink,
                watchLoop);
    }

    /** Starts the components. Must be called once for each replica. */
    public static RegistryServices start(
            Replica replica, RpcServices rpc, PeerCalls calls, EventHistory.Options events) {
        return start(replica, rpc, calls, events, SettingKeys.DEFAULT_CRASH_GRACE, Optional.empty());
    }

    /** Starts the components with the given grace period for crash detection; zero disables crash detection. */
    static RegistryServices start(
            Replica replica,
            RpcServices rpc,
            PeerCalls calls,
            EventHistory.Options events,
            Duration crashGrace,
            Optional<Path> restartsFile) {
        return new RegistryServices(replica, rpc, calls, events, crashGrace, restartsFile);
    }

    /** Describes the failed links and their likely cause if this node leads and no majority reaches its client port; otherwise empty. */
    Optional<String> clientPortProblem() {
        return unreachable.problem();
    }

    /** Connects to the members that may become the leader. Called periodically. */
    void prepareFailover(Replica replica) {
        String leader = replica.leadership().leader();
        replica.members().stream()
                .filter(member -> !leader.isEmpty()
                        && !member.node().equals(leader)
                        && !member.node().equals(replica.node()))
                .forEach(member -> leaderLink.prepareFor(member.clientAddress()));
    }

    /** Stops the components. The client port must not accept calls any more. */
    @Override
    public void close() {
        fleetLoop.close();
        events.close();
        eventLoop.close();
        leaderLink.close();
        watchLoop.close();
        leaseLoop.close();
    }
}
