// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import dev.muster.client.Key;
import dev.muster.client.internal.FakeSession;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.Error;
import dev.muster.v1.Header;
import dev.muster.v1.Keyspace;
import dev.muster.v1.KeyspacesGrpc;
import dev.muster.v1.LedgerRequest;
import dev.muster.v1.LedgerResponse;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.NextKeySetResponse;
import dev.muster.v1.Number;
import dev.muster.v1.NumberRange;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** One keyspace of a scripted node. It grants all that is asked for. */
final class FakeKeyspace extends KeyspacesGrpc.KeyspacesImplBase {
    final List<NextKeySetRequest> requests = new CopyOnWriteArrayList<>();
    final AtomicLong mark = new AtomicLong(1);
    volatile long epoch = FakeSession.EPOCH;
    volatile long rate;
    volatile int width = 63;
    volatile long max = Long.MAX_VALUE;
    volatile @Nullable Error refusal;
    /** Whether requests for key sets get no answer. */
    volatile boolean stalls;

    @Override
    public void nextKeySet(NextKeySetRequest request, StreamObserver<NextKeySetResponse> out) {
        Error error = refusal;
        requests.add(request);
        if (stalls) {
            return;
        }
        if (error != null) {
            out.onError(ErrorStatus.of(error));
            return;
        }
        out.onNext(issue(request));
        out.onCompleted();
    }

    @Override
    public void ledger(LedgerRequest request, StreamObserver<LedgerResponse> out) {
        out.onNext(LedgerResponse.newBuilder()
                .setHeader(header())
                .setKeyspace(Keyspace.newBuilder()
                        .setName(request.getKeyspace())
                        .setWidth(width)
                        .setMax(number(max))
                        .setNext(number(mark.get())))
                .build());
        out.onCompleted();
    }

    NextKeySetResponse issue(NextKeySetRequest request) {
        int size = Math.max(request.getSize(), request.getUpTo());
        long first = mark.getAndAdd(size);
        return NextKeySetResponse.newBuilder()
                .setHeader(header())
                .setRate(rate)
                .setKeys(NumberRange.newBuilder().setFirst(number(first)).setLast(number(first + size - 1)))
                .build();
    }

    Header header() {
        return Header.newBuilder().setEpochId(epoch).setEpochOrdinal(1).build();
    }

    /** Continues in another epoch with this number. */
    void replace(long next) {
        epoch = FakeSession.EPOCH + 1;
        mark.set(next);
    }

    private Number number(long low) {
        return KeyspaceMapper.number(new Key(width >= 96 ? 1_000 - epoch : 0, low));
    }
}
