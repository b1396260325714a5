// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.KeyspaceSpec;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.server.testing.MusterTestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls all methods of the client API with null arguments, and while the client and the registry are closed. */
@Tag("integration")
final class ClientCallsTest {
    private static final int THREADS = 4;
    private static final int CALLS = 400;

    private final MusterTestServer registry = MusterTestServer.start();
    private final MusterTestServer otherRegistry = MusterTestServer.start();
    private final MusterClient muster = MusterClient.builder()
            .endpoints(registry.endpoint())
            .requestTimeout(Duration.ofMillis(300))
            .connect();
    private final MusterClient otherClient = MusterClient.connect(otherRegistry.endpoint());

    @AfterEach
    void close() {
        muster.close();
        otherClient.close();
        registry.close();
        otherRegistry.close();
    }

    @Test
    void nullIsRefusedWithTheNameOfTheArgument() {
        List<String> wrong = new ArrayList<>();
        for (ClientCall call : new ClientApi(muster, registry.endpoint()).calls()) {
            for (int i = 0; i < call.arguments().size(); i++) {
                if (call.isObject(i)) {
                    String name = call.method().getParameters()[i].getName();
                    Throwable failure = call.withNull(i).execute();
                    if (!(failure instanceof NullPointerException)
                            || !String.valueOf(failure.getMessage()).contains(name)) {
                        wrong.add(call.withNull(i) + " for " + name + ": " + failure);
                    }
                }
            }
        }

        assertThat(wrong).isEmpty();
    }

    /** Closes the registry after half of the calls and the client a little later, or in the reverse order. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    void everyCallReturnsWhenTheClientOrTheRegistryIsClosed(long seed) {
        ClientApi api = new ClientApi(muster, registry.endpoint());
        AtomicInteger calls = new AtomicInteger();
        Runnable first = seed % 2 == 0 ? registry::close : muster::close;
        Runnable second = seed % 2 == 0 ? muster::close : registry::close;
        List<CompletableFuture<Void>> threads = IntStream.range(0, THREADS)
                .mapToObj(thread -> new SplittableRandom(seed * THREADS + thread))
                .map(random -> CompletableFuture.runAsync(
                        () -> {
                            for (int call = calls.incrementAndGet(); call <= CALLS; call = calls.incrementAndGet()) {
                                if (call == CALLS / 2) {
                                    first.run();
                                } else if (call == CALLS * 5 / 8) {
                                    second.run();
                                }
                                assertReturns(api.randomCall(random));
                            }
                        },
                        task -> new Thread(task, "calls").start()))
                .toList();
        threads.forEach(CompletableFuture::join);

        assertWorks(otherClient);
    }

    private static void assertReturns(ClientCall call) {
        Throwable failure = call.execute();
        boolean refusesNull = failure instanceof NullPointerException && call.hasNull();
        if (failure != null && !refusesNull) {
            assertThat(failure)
                    .as("%s", call)
                    .isInstanceOfAny(
                            MusterException.class, IllegalStateException.class, IllegalArgumentException.class);
        }
    }

    private static void assertWorks(MusterClient client) {
        client.register(ServiceInstance.of("billing", "b-1").endpoint("http", "127.0.0.1", 80));
        client.keyspaces().create(KeyspaceSpec.of("invoice"));

        assertThat(client.lookup("billing").instances()).hasSize(1);
        assertThat(client.view("billing").instances()).hasSize(1);
        assertThat(client.keyspace("invoice").nextLong()).isPositive();
    }
}
