// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.LockAdmin;
import dev.muster.client.LockRequest;
import dev.muster.client.LockStatus;
import dev.muster.client.internal.connection.ApplicationCalls;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.v1.ListLocksRequest;
import dev.muster.v1.ListLocksResponse;
import dev.muster.v1.Lock;
import dev.muster.v1.LocksGrpc;
import dev.muster.v1.RevokeLockRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Spliterator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Lists and revokes locks. Thread-safe. */
public final class GrpcLockAdmin implements LockAdmin {
    private final ApplicationCalls calls;
    private final BlockingCalls blocking;

    public GrpcLockAdmin(ApplicationCalls calls, BlockingCalls blocking) {
        this.calls = calls;
        this.blocking = blocking;
    }

    @Override
    public Stream<LockStatus> list() {
        return StreamSupport.stream(() -> pages().spliterator(), Spliterator.ORDERED, false);
    }

    private Stream<LockStatus> pages() {
        return Stream.iterate(Optional.of(page("")), Optional::isPresent, last -> last.flatMap(this::pageAfter))
                .flatMap(page -> page.orElseThrow().getLocksList().stream())
                .map(GrpcLockAdmin::status);
    }

    private Optional<ListLocksResponse> pageAfter(ListLocksResponse last) {
        return last.getNext().isEmpty() ? Optional.empty() : Optional.of(page(last.getNext()));
    }

    private ListLocksResponse page(String after) {
        return blocking.awaitRead(calls.read(
                LocksGrpc.getListMethod(),
                ListLocksRequest.newBuilder().setAfter(after).build()));
    }

    private static LockStatus status(Lock lock) {
        return new LockStatus(
                lock.getName(),
                lock.getOwner(),
                lock.getToken(),
                Instant.ofEpochMilli(lock.getAcquiredAtMillis()),
                lock.getRevoked(),
                lock.getKept(),
                lock.hasRemainingMillis()
                        ? Optional.of(Duration.ofMillis(lock.getRemainingMillis()))
                        : Optional.empty(),
                OptionalInt.of(lock.getWaiters()));
    }

    @Override
    public Duration revoke(String name, boolean now) {
        RevokeLockRequest request = RevokeLockRequest.newBuilder()
                .setName(LockRequest.of(name).name())
                .setNow(now)
                .build();
        return Duration.ofMillis(blocking.await(calls.write(LocksGrpc.getRevokeMethod(), request))
                .getDelayMillis());
    }
}
