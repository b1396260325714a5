// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.memory.MemoryBudget;
import dev.muster.server.peer.ClientPortTester.Outcome;
import dev.muster.server.rpc.TestNode;
import dev.muster.server.tls.NodeTls;
import org.junit.jupiter.api.Test;

final class ClientPortTesterTest {
    private final ClientPortTester probes =
            new ClientPortTester(address -> NodeTls.OFF.channelTo(address).build());

    @Test
    void aNodeWithoutMemoryIsReachableAndAClosedPortIsNot() {
        String address;
        try (TestNode node = TestNode.leader()) {
            address = node.address();
            assertThat(probes.on(node.channel).join()).isEqualTo(Outcome.ANSWERED);
            MemoryBudget budget = node.server.services().budget();
            await().until(() -> budget.forCall(budget.capacity() - budget.used()) != null);

            assertThat(probes.on(node.channel).join()).isEqualTo(Outcome.ANSWERED);
            assertThat(probes.onNewConnection(address).join()).isEqualTo(Outcome.CLOSED);
        }

        assertThat(probes.onNewConnection(address).join()).isEqualTo(Outcome.UNREACHABLE);
    }
}
