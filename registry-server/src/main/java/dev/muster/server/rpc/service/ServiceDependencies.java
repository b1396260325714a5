// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.server.backup.EntryTail;
import dev.muster.server.fleet.Fleet;
import dev.muster.server.history.EventHistory;
import dev.muster.server.lease.CrashDetector;
import dev.muster.server.lease.KeepAlives;
import dev.muster.server.membership.FeatureLevelUpgrade;
import dev.muster.server.membership.MemberChanges;
import dev.muster.server.replica.Freshness;
import dev.muster.server.replica.Replica;
import dev.muster.server.watch.WatchHub;
import dev.muster.v1.ListExpiringResponse;
import dev.muster.v1.ListProblemsResponse;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerInterceptor;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * The components of a node that the services of the client port use.
 *
 * @param disconnects reports closed connections of sessions to the leader
 * @param locks the service for locks
 * @param fleet the service for the overview of services, hosts and losses
 * @param overview computes the answers of the {@code fleet} service
 * @param expiringAt asks the node at an address for the expiring credentials of its clients, with these headers
 * @param problemsAt asks the node at an address for its own problems, with these headers
 * @param reports appends a text to the log of the node and to the event log
 */
public record ServiceDependencies(
        Replica replica,
        Freshness freshness,
        KeepAlives keepAlives,
        CrashDetector crashes,
        ServerInterceptor disconnects,
        BindableService locks,
        BindableService fleet,
        Fleet overview,
        WatchHub watches,
        EventHistory events,
        EntryTail entries,
        MemberChanges members,
        FeatureLevelUpgrade upgrade,
        BiFunction<String, Metadata, CompletableFuture<ListExpiringResponse>> expiringAt,
        BiFunction<String, Metadata, CompletableFuture<ListProblemsResponse>> problemsAt,
        Consumer<String> reports) {}
