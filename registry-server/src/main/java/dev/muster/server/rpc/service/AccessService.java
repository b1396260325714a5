// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.RegistryState;
import dev.muster.core.access.AccessControl;
import dev.muster.core.access.BuiltInRoles;
import dev.muster.internal.v1.Command;
import dev.muster.server.replica.Freshness;
import dev.muster.server.replica.Replica;
import dev.muster.server.rpc.access.AccessDryRun;
import dev.muster.server.rpc.access.Caller;
import dev.muster.v1.AccessGrpc;
import dev.muster.v1.ChangeAccessRequest;
import dev.muster.v1.ChangeAccessResponse;
import dev.muster.v1.Credential;
import dev.muster.v1.ListAccessRequest;
import dev.muster.v1.ListAccessResponse;
import dev.muster.v1.ListExpiringRequest;
import dev.muster.v1.ListExpiringResponse;
import dev.muster.v1.Principal;
import dev.muster.v1.Result;
import io.grpc.stub.StreamObserver;

/** The gRPC service for roles, principals and credentials. Thread-safe. */
public final class AccessService extends AccessGrpc.AccessImplBase {
    private final Replica replica;
    private final Freshness freshness;
    private final Writes writes;
    private final AccessDryRun dryRun;
    private final ExpiringCredentialsHandler expiry;
    private final UnaryCallCompleter unary;

    public AccessService(
            Replica replica,
            Freshness freshness,
            Writes writes,
            AccessDryRun dryRun,
            ExpiringCredentialsHandler expiry,
            UnaryCallCompleter unary) {
        this.expiry = expiry;
        this.replica = replica;
        this.freshness = freshness;
        this.writes = writes;
        this.dryRun = dryRun;
        this.unary = unary;
    }

    @Override
    public void change(ChangeAccessRequest request, StreamObserver<ChangeAccessResponse> observer) {
        writes.execute(
                observer,
                rules -> rules.access().change(request),
                Command.newBuilder().setChangeAccess(request),
                Result::getChangeAccess);
    }

    @Override
    public void list(ListAccessRequest request, StreamObserver<ListAccessResponse> observer) {
        unary.read(observer, () -> freshness.linearize().thenApply(nothing -> list(replica.state())));
    }

    @Override
    public void listExpiring(ListExpiringRequest request, StreamObserver<ListExpiringResponse> observer) {
        unary.read(observer, () -> expiry.list(request, Caller.current()));
    }

    private ListAccessResponse list(RegistryState state) {
        AccessControl access = state.access();
        ListAccessResponse.Builder list =
                ListAccessResponse.newBuilder().setHeader(state.header(0)).setOpen(access.isOpen());
        BuiltInRoles.all().forEach(list::addRoles);
        access.roles().forEach(list::addRoles);
        access.principals().forEach(principal -> list.addPrincipals(withoutHashes(principal)));
        return list.addAllExpectedDenials(dryRun.denials()).build();
    }

    private static Principal withoutHashes(Principal principal) {
        Principal.Builder shown = principal.toBuilder();
        for (Credential.Builder credential : shown.getCredentialsBuilderList()) {
            credential.clearTokenHash();
        }
        return shown.build();
    }
}
