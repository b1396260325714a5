// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.BridgeInstances;
import dev.muster.bridge.consul.CheckStatus;
import dev.muster.bridge.consul.ConsulEntry;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.validation.Validation;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.GrantLeaseResponse;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.KeepAliveResponse;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.Metadata;
import dev.muster.v1.Reason;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.RevokeLeaseRequest;
import dev.muster.v1.Status;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Changes instances for one client of Consul. Thread-safe.
 *
 * <p>An instance with a TTL check has two leases, and a heartbeat renews both with one keep-alive. The instance is registered under the
 * long lease, and is removed when that lease expires. The short lease has the TTL of the check and no instance. When the short lease has
 * expired, the leader marks the instance as down, and the next heartbeat obtains a new short lease. So no node needs a timer for checks,
 * and checks have all guarantees of leases.
 *
 * <p>An instance without a TTL has no lease, see {@link ProbedRegistration}.
 *
 * <p>The maintenance mode of Consul is the stored status DRAINING, whoever has set it. Heartbeats and registrations leave it as it is. The
 * maintenance of this registry is separate, and no client of Consul ends it.
 *
 * <p>Clients retry a call that takes too long. To keep retries from adding to an overload, no lease is granted for a call whose client
 * has closed the connection, and a registration that changes nothing only renews the leases.
 *
 * <p>A registration of a known id replaces the instance, and keeps its status. Only a heartbeat that changes the status is written to the
 * Raft log. While there is no leader, no call is answered with 404 or an empty list.
 *
 * <p>The time until an instance is removed counts from the last heartbeat that was not critical. Without
 * {@code DeregisterCriticalServiceAfter}, it is an hour from the last heartbeat of any kind.
 */
final class AgentWrites {
    /** The maximum number of attempts for a change that conflicts with concurrent changes of the same instance. */
    private static final int MAX_ATTEMPTS = 4;
    /** After these errors it is certain that a registration was not executed. */
    private static final Set<Reason> REFUSALS =
            Set.of(Reason.REASON_INVALID, Reason.REASON_LIMIT, Reason.REASON_PERMISSION_DENIED);

    private final Agent agent;
    private final BridgeCaller caller;
    private final BooleanSupplier isAbandoned;

    AgentWrites(Agent agent, BooleanSupplier isAbandoned) {
        this.agent = agent;
        this.isAbandoned = isAbandoned;
        this.caller = agent.caller();
    }

    /** Registers an instance, or replaces the one with the same id. As in Consul, the check of a replaced instance keeps its status. */
    CompletableFuture<?> register(PostedService posted) {
        RegisterRequest first = RegisterRequest.newBuilder()
                .setInstance(posted.with(Status.STATUS_STARTING, posted.entry()))
                .build();
        caller.authorize(first);
        return agent.newest().thenCompose(state -> {
            // Validate as much as possible before anything is written.
            Validation.forFeatureLevel(state.featureLevel()).register(first);
            checkUnique(state, posted.entry());
            Optional<AgentInstance> before =
                    agent.findService(state, posted.entry().id());
            if (!posted.entry().check().hasTtl()) {
                return ProbedRegistration.of(posted, before, state)
                        .map(request ->
                                before.isEmpty() ? send(request) : replace(before.get(), posted, () -> send(request)))
                        .orElseGet(AgentWrites::done);
            }
            if (before.isEmpty()) {
                return register(
                        posted, posted.firstStatus(), posted.entry().check().reported());
            }
            AgentInstance current = before.get();
            Supplier<CompletableFuture<Void>> register =
                    () -> register(posted, current.record().storedStatus(), current.checkStatus(state));
            boolean isSame = posted.equalsRegistered(current, state) && Agent.owns(state, caller.identity(), current);
            return (isSame ? renew(current) : CompletableFuture.completedFuture(false))
                    .thenCompose(renewed -> renewed ? done() : replace(current, posted, register));
        });
    }

    /** Renews both leases of the instance. Completes with whether both still exist. */
    private CompletableFuture<Boolean> renew(AgentInstance instance) {
        KeepAliveRequest leases = KeepAliveRequest.newBuilder()
                .addLeases(instance.entry().check().lease())
                .addLeases(instance.record().lease())
                .build();
        return caller.call(LeasesGrpc.getKeepAliveMethod(), leases)
                .thenApply(renewed -> renewed.getUnknownCount() == 0);
    }

    private void checkUnique(RegistryState state, ConsulEntry entry) {
        Optional<String> owner = agent.findCheck(state, entry.check().id())
                .map(other -> other.entry().id());
        if (owner.isPresent() && !owner.get().equals(entry.id())) {
            throw Rejection.invalid(
                    "CheckID", entry.check().id(), "an id that no other service from " + agent.address() + " has");
        }
    }

    private CompletableFuture<Void> replace(
            AgentInstance before, PostedService posted, Supplier<CompletableFuture<Void>> register) {
        return before.record().key().equals(posted.name())
                ? register.get().thenRun(() -> revokeLeases(before))
                : deregister(before).thenCompose(removed -> register.get());
    }

    private CompletableFuture<Void> register(PostedService posted, Status status, CheckStatus check) {
        // The long lease comes last, so that it does not remain if the short one is not granted.
        return grant(posted.entry().check().ttlMillis())
                .thenCompose(checkLease -> grant(posted.removalMillis())
                        .thenCompose(lease -> caller.call(
                                        RegistryGrpc.getRegisterMethod(),
                                        RegisterRequest.newBuilder()
                                                .setInstance(posted.with(
                                                        status, posted.entry().with(checkLease, check)))
                                                .setLease(lease)
                                                .build())
                                .whenComplete((registered, failure) -> {
                                    // Revoke the unused lease, or a client that keeps retrying would accumulate leases
                                    // for an hour.
                                    if (failure != null
                                            && reason(failure)
                                                    .filter(REFUSALS::contains)
                                                    .isPresent()) {
                                        revoke(lease);
                                    }
                                })))
                .thenAccept(registered -> {});
    }

    private CompletableFuture<Void> send(RegisterRequest request) {
        checkNotAbandoned();
        return caller.call(RegistryGrpc.getRegisterMethod(), request).thenAccept(registered -> {});
    }

    /** Removes an instance. */
    CompletableFuture<?> deregister(String id) {
        return retry(() -> agent.newest().thenCompose(state -> deregister(agent.service(state, id))), MAX_ATTEMPTS);
    }

    private CompletableFuture<Void> deregister(AgentInstance instance) {
        return caller.call(
                        RegistryGrpc.getDeregisterMethod(),
                        DeregisterRequest.newBuilder()
                                .setKey(instance.record().key().toProto())
                                .setIncarnation(instance.record().incarnation())
                                .build())
                .thenRun(() -> revokeLeases(instance));
    }

    /** Starts or ends the maintenance of an instance. */
    CompletableFuture<?> maintain(String id, boolean enable) {
        return retry(
                () -> agent.newest().thenCompose(state -> {
                    AgentInstance instance = agent.service(state, id);
                    // After the maintenance, an instance without a TTL returns to STARTING. A check without a stored
                    // result has either passed or not run yet, and only a checker knows which.
                    Status afterwards =
                            instance.hasTtl() ? status(instance.checkStatus(state)) : Status.STATUS_STARTING;
                    Status status = enable ? Status.STATUS_DRAINING : afterwards;
                    return enable == instance.isInMaintenance() ? done() : update(instance, status, instance.entry());
                }),
                MAX_ATTEMPTS);
    }

    /** Processes a heartbeat. Writes to the Raft log only if the heartbeat changes the status of the check. */
    CompletableFuture<?> heartbeat(String checkId, CheckStatus reported) {
        return retry(
                () -> agent.findCheck(caller.state(), checkId)
                        .filter(AgentInstance::hasTtl)
                        .map(CompletableFuture::completedFuture)
                        .orElseGet(() -> agent.newest().thenApply(state -> agent.check(state, checkId)))
                        .thenCompose(instance -> heartbeat(instance, reported)),
                MAX_ATTEMPTS);
    }

    /**
     * Renews the leases of {@code seen}, a possibly outdated version of the instance. Then reads the instance again, at the revision that
     * the leader has returned for the renewal, and updates it if the heartbeat changes it.
     */
    private CompletableFuture<Void> heartbeat(AgentInstance seen, CheckStatus reported) {
        ConsulEntry.Check check = seen.entry().check();
        if (!check.hasTtl()) {
            throw Rejection.invalid("CheckID", check.id(), "a check with a TTL; checkers set the status of this one");
        }
        KeepAliveRequest.Builder leases = KeepAliveRequest.newBuilder().addLeases(check.lease());
        if (reported != CheckStatus.CRITICAL || !check.removes()) {
            leases.addLeases(seen.record().lease());
        }
        return caller.call(LeasesGrpc.getKeepAliveMethod(), leases.build())
                .thenCompose(renewed -> caller.stateAt(renewed.getHeader().getRevision())
                        .thenCompose(state -> report(seen, agent.check(state, check.id()), renewed, reported)));
    }

    private CompletableFuture<Void> report(
            AgentInstance seen, AgentInstance current, KeepAliveResponse renewed, CheckStatus reported) {
        ConsulEntry entry = current.entry();
        ConsulEntry.Check check = entry.check();
        if (check.lease() != seen.entry().check().lease()) {
            throw Rejection.of(Reason.REASON_CONFLICT, "the instance has changed during the heartbeat; send it again");
        }
        List<Long> ended = renewed.getUnknownList();
        if (ended.contains(current.record().lease())) {
            throw agent.unknown("check", check.id());
        }
        Status status = current.isInMaintenance() ? Status.STATUS_DRAINING : status(reported);
        if (ended.contains(check.lease())) {
            return grant(check.ttlMillis()).thenCompose(lease -> update(current, status, entry.with(lease, reported)));
        }
        return status == current.record().storedStatus() && reported == check.reported()
                ? done()
                : update(current, status, entry.with(check.lease(), reported));
    }

    private static Status status(CheckStatus check) {
        return check == CheckStatus.CRITICAL ? Status.STATUS_DOWN : Status.STATUS_UP;
    }

    private CompletableFuture<Void> update(AgentInstance instance, Status status, ConsulEntry entry) {
        return caller.call(
                        RegistryGrpc.getUpdateMethod(),
                        BridgeInstances.update(instance.record(), status)
                                .setMetadata(Metadata.newBuilder()
                                        .putAllEntries(
                                                instance.record().toInstance().getMetadataMap())
                                        .putEntries(ConsulEntry.METADATA_NAME, entry.toMetadata()))
                                .build())
                .thenAccept(updated -> {});
    }

    private void checkNotAbandoned() {
        if (isAbandoned.getAsBoolean()) {
            throw Rejection.of(Reason.REASON_UNAVAILABLE, "the client has closed its connection");
        }
    }

    private CompletableFuture<Long> grant(int ttlMillis) {
        checkNotAbandoned();
        return caller.call(
                        LeasesGrpc.getGrantMethod(),
                        GrantLeaseRequest.newBuilder().setTtlMillis(ttlMillis).build())
                .thenApply(GrantLeaseResponse::getLease);
    }

    /**
     * Revokes the leases of a removed or replaced instance, unless other instances are registered under them. That has to be checked
     * because the lease ids come from the instance, which other clients can write.
     */
    private void revokeLeases(AgentInstance former) {
        RegistryState state = caller.state();
        for (long lease :
                List.of(former.record().lease(), former.entry().check().lease())) {
            if (state.leases().get(lease) != null
                    && state.catalog().underLease(lease, 2).stream()
                            .allMatch(former.record().key()::equals)) {
                revoke(lease);
            }
        }
    }

    /**
     * Revokes a lease without waiting. If the call fails, for example because another principal owns the lease, the lease expires
     * later.
     */
    private void revoke(long lease) {
        var _ = caller.call(
                LeasesGrpc.getRevokeMethod(),
                RevokeLeaseRequest.newBuilder().setLease(lease).build());
    }

    private static CompletableFuture<Void> retry(Supplier<CompletableFuture<Void>> change, int attempts) {
        return change.get()
                .exceptionallyCompose(
                        failure -> attempts > 1 && reason(failure).equals(Optional.of(Reason.REASON_CONFLICT))
                                ? retry(change, attempts - 1)
                                : CompletableFuture.failedFuture(failure));
    }

    private static Optional<Reason> reason(Throwable failure) {
        return (failure.getCause() instanceof Rejection own ? Optional.of(own.error()) : ErrorStatus.error(failure))
                .map(dev.muster.v1.Error::getReason);
    }

    private static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }
}
