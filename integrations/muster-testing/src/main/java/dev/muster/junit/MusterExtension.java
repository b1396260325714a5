// SPDX-License-Identifier: Apache-2.0
package dev.muster.junit;

import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A registry for the tests of a class. It runs in the process of the test, listens on a free loopback port and behaves like a
 * cluster.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final MusterExtension muster = new MusterExtension();
 *
 * @Test
 * void findsPayments() {
 *     muster.client().register(ServiceInstance.of("payments", "p1").endpoint("http", "127.0.0.1", 8080));
 *     ...
 * }
 * }</pre>
 *
 * <p>After each test, the {@link #client} is closed, which ends its registrations. The registry exists until the end of the
 * class. In a field that is not static, each test has its own registry.
 *
 * <p>To test an outage of all nodes, call {@link #stop} and then {@link #restart}, which keeps the data. To test a
 * killed process, use a client with {@code sessionTtl(Duration.ofSeconds(1))} in a process that the test kills. To test
 * a replaced process, let a second client register the same id.
 *
 * <p>The registry uses its own copies of Netty, gRPC and all other libraries. The versions of the test do not matter.
 * Thread-safe.
 */
public final class MusterExtension implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    private static final long MAX_WAIT_SECONDS = 10;

    private final IsolatedServer server = new IsolatedServer();
    private boolean isStatic;
    private @Nullable MusterClient client;

    /** Starts the registry. */
    public MusterExtension() {}

    /** Returns the address of the registry for clients, as host:port. */
    public String endpoint() {
        return server.endpoint();
    }

    /** Returns the client of the current test. */
    public synchronized MusterClient client() {
        if (client == null) {
            client = MusterClient.builder()
                    .endpoints(endpoint())
                    .clientName("test")
                    .connect();
        }
        return client;
    }

    /**
     * Waits until a service has this number of serving instances, and returns them.
     *
     * @throws AssertionError if it has another number for 10 s
     */
    public List<ServiceInstance> await(String service, int count) {
        CompletableFuture<List<ServiceInstance>> reached = new CompletableFuture<>();
        try (ServiceView view = client().view(service)) {
            var _ = view.onChange(snapshot -> {
                if (snapshot.serving().size() == count) {
                    reached.complete(snapshot.serving());
                }
            });
            return reached.get(MAX_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new AssertionError(
                    "serving instances of " + service + ": "
                            + client().lookup(service).instances() + " (expected: " + count + " within "
                            + MAX_WAIT_SECONDS + " s)",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting for " + service, e);
        } catch (ExecutionException e) {
            throw new AssertionError(e);
        }
    }

    /** Begins an outage of the registry. Clients lose their connections, and the data stays. */
    public void stop() {
        server.stop();
    }

    /** Ends the outage. The registry has the same address and the same data. */
    public void restart() {
        server.restart();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        isStatic = true;
    }

    @Override
    public synchronized void afterEach(ExtensionContext context) {
        restart();
        if (client != null) {
            client.close();
            client = null;
        }
        if (!isStatic) {
            server.close();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        server.close();
    }
}
