// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.server.rpc.TestNode;
import dev.muster.server.rpc.access.LocalCaller;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.LeasesGrpc;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class BridgesTest {
    @Test
    void theNodeAppliesItsLogAlthoughABridgeFails() {
        try (TestNode node = TestNode.leader()) {
            AtomicInteger changes = new AtomicInteger();
            Bridges.follow(node.replica, () -> {
                changes.incrementAndGet();
                throw new StackOverflowError("thrown by a test");
            });

            GrantLeaseRequest write =
                    GrantLeaseRequest.newBuilder().setTtlMillis(60_000).build();
            LocalCaller caller = new LocalCaller("127.0.0.1", "", null, null);
            for (int i = 0; i < 2; i++) {
                assertThat(node.server.localCalls().unary(LeasesGrpc.getGrantMethod(), write, caller))
                        .succeedsWithin(Hang.LIMIT);
            }
            await().until(() -> changes.get() >= 2);
        }
    }
}
