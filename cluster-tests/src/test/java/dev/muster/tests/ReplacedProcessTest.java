// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.Registration;
import dev.muster.client.Registration.State;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Two processes register the same instance. The registry fences the older process and notifies it. */
@ClusterTest(embedded = true)
final class ReplacedProcessTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void olderProcessIsFencedAndMayRegisterAgainAfterTheNewerOneHasLeft(TestCluster cluster) {
        MusterClient first = cluster.client();
        MusterClient second = cluster.client();
        Registration older = first.register(instance("10.0.0.1"));
        Registration newer = second.register(instance("10.0.0.2"));

        await().atMost(TIMEOUT).until(() -> older.state() == State.FENCED);
        assertThat(older.problem())
                .hasValueSatisfying(problem -> assertThat(problem.reason()).isEqualTo(MusterException.Reason.FENCED));
        assertThat(newer.state()).isEqualTo(State.REGISTERED);

        newer.close();
        Registration again = first.register(instance("10.0.0.1"));
        assertThat(again.state()).isEqualTo(State.REGISTERED);
        assertThat(first.lookup("rolling").instances())
                .extracting(listed -> listed.endpoint("http").host())
                .containsExactly("10.0.0.1");
    }

    private static ServiceInstance instance(String host) {
        return ServiceInstance.of("rolling", "1").endpoint("http", host, 8080);
    }
}
