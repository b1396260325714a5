// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A host whose instances share a lease. It renews the lease until it dies. Not thread-safe. */
public final class MortalHost implements AutoCloseable {
    private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor();
    private final TestNode node;
    private final String address;
    private final String lease;

    public MortalHost(TestNode node, String address, Duration ttl) throws IOException, InterruptedException {
        this.node = node;
        this.address = address;
        String granted = ConsoleTest.send(node, "POST", "/v1/leases", "{\"ttlMillis\":" + ttl.toMillis() + "}");
        lease = JsonParser.parseString(granted).getAsJsonObject().get("lease").getAsString();
        var _ = renewals.scheduleWithFixedDelay(this::renew, 0, ttl.toMillis() / 8, TimeUnit.MILLISECONDS);
    }

    public void register(String namespace, String service, String id, String zone, String version)
            throws IOException, InterruptedException {
        ConsoleTest.send(node, "PUT", "/v1/services/" + service + "/" + id, """
            {"namespace":"%s","lease":%s,"zone":"%s","version":"%s",
             "endpoints":[{"name":"http","protocol":"http","host":"%s","port":8080}]}\
            """.formatted(
                        namespace, lease, zone, version, address));
    }

    /** Stops the renewals, and waits until the registry has noticed it. */
    public void die() {
        close();
        String events = "/v1/events?types=lease-expired,lease-held&lease=" + lease;
        await("the lease has ended")
                .atMost(Duration.ofSeconds(60))
                .until(() -> ConsoleTest.send(node, "GET", events, "").contains("lease-"));
    }

    private void renew() {
        try {
            ConsoleTest.send(node, "POST", "/v1/leases/" + lease + "/keep-alive", "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        renewals.shutdownNow();
    }
}
