// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.etcd;

import com.google.protobuf.ByteString;
import dev.muster.bench.etcd.api.KVGrpc;
import dev.muster.bench.etcd.api.PutRequest;
import dev.muster.bench.system.RetryingWriter;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Sends a write to the next node after a short timeout. The timeout is short because a node without a leader delays a
 * write until the election, and a write that was forwarded to a dead leader gets its answer only after seconds. The
 * client of etcd waits longer, so this writer gives etcd an advantage.
 */
final class EtcdWriter implements RetryingWriter {
    private static final long ATTEMPT_TIMEOUT_MILLIS = 50;

    private final List<ManagedChannel> channels;
    private int node;

    EtcdWriter(List<Integer> ports) {
        channels = ports.stream().map(Etcd::channel).toList();
    }

    @Override
    public void write(byte[] payload) throws InterruptedException {
        PutRequest put = PutRequest.newBuilder()
                .setKey(Etcd.key("gap", "i-1"))
                .setValue(ByteString.copyFrom(payload))
                .build();
        while (true) {
            try {
                var _ = KVGrpc.newBlockingStub(channels.get(node))
                        .withDeadlineAfter(ATTEMPT_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .put(put);
                return;
            } catch (StatusRuntimeException e) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                node = (node + 1) % channels.size();
            }
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
