// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.memory.BudgetCategory;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.Hang;
import dev.muster.server.memory.FullHeap;
import dev.muster.server.rpc.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** HTTP requests count in the budget until they are answered. */
final class WaitingRequestsTest {
    private static final String ACQUIRE = "/v1/locks/nightly/acquire";
    private static final String WAITER = "{\"owner\":\"waiter\",\"ttlMillis\":30000,\"waitMillis\":300000}";
    private static final String PADDING = " ".repeat(900_000);

    private BridgedPort node;
    private MemoryBudget budget;

    @BeforeEach
    void start() throws IOException {
        node = new BridgedPort(TestNode.config().withHeap(4 << 20));
        budget = node.budget();
        assertThat(node.status("POST", ACQUIRE, "{\"owner\":\"holder\",\"ttlMillis\":600000}"))
                .isEqualTo(200);
    }

    @AfterEach
    void allMemoryReturns() {
        try {
            await().until(() -> budget.used(BudgetCategory.REQUESTS) == 0);
        } finally {
            node.close();
        }
    }

    @Test
    void aWaitingBodyKeepsFurtherLargeOnesOut() throws IOException {
        Socket waiter = waiter("", PADDING);
        try (waiter) {
            assertThat(node.status("GET", "/v1/services/a", "{}" + PADDING)).isEqualTo(429);
            node.register("a/1", ",\"metadata\":{\"k\":\"" + "x".repeat(4_000) + "\"}");
        }
        await().until(() -> node.status("GET", "/v1/services/a", "{}" + PADDING) == 200);
    }

    @Test
    void headersCountWithTheirObjects() throws IOException {
        Socket waiter = waiter("a: b\r\n".repeat(2_000), "");
        try (waiter) {
            assertThat(budget.used(BudgetCategory.REQUESTS)).isGreaterThan(200_000);
        }
    }

    @Test
    void aShortBodyWithManyObjectsCountsAsItIsParsed() {
        String batch = "{\"changes\":[" + "{\"register\":{\"endpoints\":[{},{},{},{},{},{}]}},".repeat(120) + "{}]}";
        assertThat(node.status("POST", "/v1/batch", batch)).isEqualTo(400);

        FullHeap.openBreaker(budget);

        assertThat(node.send("POST", "/v1/batch", batch).body()).contains("when it is parsed");
    }

    @Test
    void theCircuitBreakerClosesALargeWaiterAndLeavesTheLock() throws IOException {
        try (Socket waiter = waiter("", PADDING)) {
            FullHeap.openBreaker(budget);

            assertThat(waiter.getInputStream().read()).isEqualTo(-1);
            assertThat(node.json("/v1/locks").toString()).contains("\"holder\"");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/services/a", "/v1/health/service/a", "/eureka/apps/A", "/metrics/services"})
    void aShortReadPassesAnOpenCircuitBreaker(String path) {
        FullHeap.openBreaker(budget);
        node.register("a/1", "");

        assertThat(node.compressed(path).statusCode()).isEqualTo(200);
    }

    private Socket waiter(String headers, String padding) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port());
        socket.setSoTimeout((int) Hang.LIMIT.toMillis());
        String body = WAITER + padding;
        String request = "POST " + ACQUIRE + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "Content-Length: "
                + body.length() + "\r\n\r\n" + body;
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        await().until(() -> node.json("/v1/locks").toString().contains("\"waiters\":1"));
        return socket;
    }
}
