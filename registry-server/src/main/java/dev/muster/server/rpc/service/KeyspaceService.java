// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.internal.v1.ChangeKeyspace;
import dev.muster.internal.v1.Command;
import dev.muster.server.rpc.access.Caller;
import dev.muster.v1.AdvanceKeyspaceRequest;
import dev.muster.v1.AllowNewKeyspacesRequest;
import dev.muster.v1.ChangeKeyspaceResponse;
import dev.muster.v1.CreateKeyspaceRequest;
import dev.muster.v1.CreateKeyspaceResponse;
import dev.muster.v1.KeyspacesGrpc;
import dev.muster.v1.LedgerRequest;
import dev.muster.v1.LedgerResponse;
import dev.muster.v1.ListKeyspacesRequest;
import dev.muster.v1.ListKeyspacesResponse;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.NextKeySetResponse;
import dev.muster.v1.Request;
import dev.muster.v1.Result;
import dev.muster.v1.ResumeKeyspaceRequest;
import dev.muster.v1.ResumeKeyspaceResponse;
import dev.muster.v1.RetireKeyspaceRequest;
import dev.muster.v1.ReturnKeysRequest;
import dev.muster.v1.ReturnKeysResponse;
import dev.muster.v1.UpdateKeyspaceRequest;
import io.grpc.stub.StreamObserver;
import java.util.function.LongSupplier;

/** The gRPC service for keyspaces, for calls outside sessions. Thread-safe. */
public final class KeyspaceService extends KeyspacesGrpc.KeyspacesImplBase {
    private final Reads reads;
    private final Writes writes;
    private final UnaryCallCompleter unary;
    private final LongSupplier clock;

    /**
     * Creates the service. The ceiling of a keyspace with a rate, the limit for its numbers that rises with time, is
     * computed for the wall clock {@code clock}, because the replicated clock of an idle registry does not advance.
     */
    public KeyspaceService(Reads reads, Writes writes, UnaryCallCompleter unary, LongSupplier clock) {
        this.reads = reads;
        this.writes = writes;
        this.unary = unary;
        this.clock = clock;
    }

    @Override
    public void create(CreateKeyspaceRequest request, StreamObserver<CreateKeyspaceResponse> observer) {
        writes.execute(observer, Request.newBuilder().setCreateKeyspace(request), Result::getCreateKeyspace);
    }

    @Override
    public void nextKeySet(NextKeySetRequest request, StreamObserver<NextKeySetResponse> observer) {
        writes.execute(observer, Request.newBuilder().setNextKeySet(request), Result::getNextKeySet);
    }

    @Override
    public void return_(ReturnKeysRequest request, StreamObserver<ReturnKeysResponse> observer) {
        writes.execute(observer, Request.newBuilder().setReturnKeys(request), Result::getReturnKeys);
    }

    /**
     * Resumes a keyspace. Like {@code advance}, {@code update}, {@code retire} and {@code allowNew}, it is not
     * available in sessions.
     */
    @Override
    public void resume(ResumeKeyspaceRequest request, StreamObserver<ResumeKeyspaceResponse> observer) {
        writes.execute(
                observer,
                rules -> rules.keyspaces().resume(request),
                Command.newBuilder().setResumeKeyspace(request),
                Result::getResumeKeyspace);
    }

    @Override
    public void advance(AdvanceKeyspaceRequest request, StreamObserver<ChangeKeyspaceResponse> observer) {
        change(ChangeKeyspace.newBuilder().setAdvance(request).build(), observer);
    }

    @Override
    public void update(UpdateKeyspaceRequest request, StreamObserver<ChangeKeyspaceResponse> observer) {
        change(ChangeKeyspace.newBuilder().setUpdate(request).build(), observer);
    }

    @Override
    public void retire(RetireKeyspaceRequest request, StreamObserver<ChangeKeyspaceResponse> observer) {
        change(ChangeKeyspace.newBuilder().setRetire(request).build(), observer);
    }

    @Override
    public void allowNew(AllowNewKeyspacesRequest request, StreamObserver<ChangeKeyspaceResponse> observer) {
        change(ChangeKeyspace.newBuilder().setAllowNew(request).build(), observer);
    }

    private void change(ChangeKeyspace change, StreamObserver<ChangeKeyspaceResponse> observer) {
        writes.execute(
                observer,
                rules -> rules.keyspaces().change(change),
                Command.newBuilder().setChangeKeyspace(change),
                Result::getChangeKeyspace);
    }

    @Override
    public void list(ListKeyspacesRequest request, StreamObserver<ListKeyspacesResponse> observer) {
        unary.read(observer, () -> reads.keyspaces(request, Caller.current(), clock));
    }

    @Override
    public void ledger(LedgerRequest request, StreamObserver<LedgerResponse> observer) {
        unary.read(observer, () -> reads.ledger(request, Caller.current(), clock));
    }
}
