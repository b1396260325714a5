// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.AcquireLockResponse;
import dev.muster.v1.Header;
import dev.muster.v1.ListLocksRequest;
import dev.muster.v1.ListLocksResponse;
import dev.muster.v1.LocksGrpc;
import dev.muster.v1.Reason;
import dev.muster.v1.ReleaseLockRequest;
import dev.muster.v1.ReleaseLockResponse;
import dev.muster.v1.RenewLockRequest;
import dev.muster.v1.RenewLockResponse;
import dev.muster.v1.RevokeLockRequest;
import dev.muster.v1.RevokeLockResponse;
import dev.muster.v1.StatusResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** A node with the service for locks. The test takes each call and answers it. Thread-safe. */
final class ScriptedNode extends LocksGrpc.LocksImplBase {
    static final String HANDLE = "a-7";
    static final long TOKEN = 7;

    /** A call that has arrived. */
    record Call<Q, R>(Q request, StreamObserver<R> out, CompletableFuture<Void> cancelled) {
        void answer(R response) {
            out.onNext(response);
            out.onCompleted();
        }

        void refuse(Reason reason) {
            out.onError(ErrorStatus.of(ErrorMapper.error(reason, "refused as " + reason)));
        }
    }

    final BlockingQueue<Call<AcquireLockRequest, AcquireLockResponse>> acquires = new LinkedBlockingQueue<>();
    final BlockingQueue<Call<RenewLockRequest, RenewLockResponse>> renewals = new LinkedBlockingQueue<>();
    final BlockingQueue<Call<ReleaseLockRequest, ReleaseLockResponse>> releases = new LinkedBlockingQueue<>();
    final BlockingQueue<Call<RevokeLockRequest, RevokeLockResponse>> revocations = new LinkedBlockingQueue<>();
    final BlockingQueue<Call<ListLocksRequest, ListLocksResponse>> lists = new LinkedBlockingQueue<>();
    final FakeNode fake = new FakeNode(this);

    /** The leader that its grants name. */
    volatile String leader = fake.address();

    private volatile Header epoch;

    ScriptedNode() {
        belongTo(1, 1);
    }

    void belongTo(long epochId, long ordinal) {
        epoch = Header.newBuilder().setEpochId(epochId).setEpochOrdinal(ordinal).build();
        fake.status = request -> StatusResponse.newBuilder().setHeader(epoch).build();
    }

    Call<AcquireLockRequest, AcquireLockResponse> nextAcquire() {
        return FakeNode.take(acquires, "Acquire");
    }

    Call<RenewLockRequest, RenewLockResponse> nextRenewal() {
        return FakeNode.take(renewals, "Renew");
    }

    void grant(Call<AcquireLockRequest, AcquireLockResponse> call, Duration valid) {
        call.answer(AcquireLockResponse.newBuilder()
                .setHeader(epoch)
                .setToken(TOKEN)
                .setHandle(HANDLE)
                .setValidMillis((int) valid.toMillis())
                .setLeader(leader)
                .build());
    }

    void confirm(Call<RenewLockRequest, RenewLockResponse> call, Duration valid) {
        assertThat(call.request().getHandle()).isEqualTo(HANDLE);
        call.answer(RenewLockResponse.newBuilder()
                .setHeader(epoch)
                .setValidMillis((int) valid.toMillis())
                .build());
    }

    /** Answers the next release, and returns its request. */
    ReleaseLockRequest release() {
        var call = FakeNode.take(releases, "Release");
        call.answer(ReleaseLockResponse.newBuilder().setHeader(epoch).build());
        return call.request();
    }

    @Override
    public void acquire(AcquireLockRequest request, StreamObserver<AcquireLockResponse> out) {
        acquires.add(call(request, out));
    }

    @Override
    public void renew(RenewLockRequest request, StreamObserver<RenewLockResponse> out) {
        renewals.add(call(request, out));
    }

    @Override
    public void release(ReleaseLockRequest request, StreamObserver<ReleaseLockResponse> out) {
        releases.add(call(request, out));
    }

    @Override
    public void revoke(RevokeLockRequest request, StreamObserver<RevokeLockResponse> out) {
        revocations.add(call(request, out));
    }

    @Override
    public void list(ListLocksRequest request, StreamObserver<ListLocksResponse> out) {
        lists.add(call(request, out));
    }

    private static <Q, R> Call<Q, R> call(Q request, StreamObserver<R> out) {
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        ((ServerCallStreamObserver<R>) out).setOnCancelHandler(() -> cancelled.complete(null));
        return new Call<>(request, out, cancelled);
    }
}
