// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.etcd;

import com.google.protobuf.ByteString;
import dev.muster.bench.etcd.api.LeaseGrantRequest;
import dev.muster.bench.etcd.api.LeaseGrpc;
import dev.muster.bench.etcd.api.LockGrpc;
import dev.muster.bench.etcd.api.LockRequest;
import dev.muster.bench.etcd.api.LockResponse;
import dev.muster.bench.etcd.api.UnlockRequest;
import dev.muster.bench.system.LockClient;
import io.grpc.ManagedChannel;
import java.util.concurrent.TimeUnit;

/**
 * The lock service of etcd. Each contender has one lease for all its acquisitions, because etcd tells contenders apart by their
 * leases. The token is the revision at the grant.
 */
final class EtcdLockClient implements LockClient {
    private static final int LEASE_SECONDS = 3600;
    private static final int GRANT_TIMEOUT_SECONDS = 20;

    private final ManagedChannel channel;

    EtcdLockClient(int port) {
        channel = Etcd.channel(port);
    }

    @Override
    public Contender contender(String lock) {
        long lease = LeaseGrpc.newBlockingStub(channel)
                .withDeadlineAfter(GRANT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build())
                .getID();
        LockRequest request = LockRequest.newBuilder()
                .setName(ByteString.copyFromUtf8("/locks/" + lock))
                .setLease(lease)
                .build();
        LockGrpc.LockBlockingStub locks = LockGrpc.newBlockingStub(channel);
        return () -> {
            LockResponse held = locks.lock(request);
            return new Grant(held.getHeader().getRevision(), () -> {
                var _ = locks.unlock(
                        UnlockRequest.newBuilder().setKey(held.getKey()).build());
            });
        };
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
