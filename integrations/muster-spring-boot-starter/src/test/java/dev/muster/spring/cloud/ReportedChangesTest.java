// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.InstanceSelector;
import dev.muster.client.InstanceStatus;
import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks which changes of the registry lead to a heartbeat event. */
@Tag("system")
final class ReportedChangesTest {
    private static final int MAX_LISTS = 2;
    private static final Duration PAUSE = Duration.ofMillis(20);

    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    private final AtomicInteger changes = new AtomicInteger();
    private final MusterClient client = MusterClient.connect(muster.endpoint());
    private final ServiceLists lists = new ServiceLists(
            client, service -> InstanceSelector.ALL, MAX_LISTS, changes::incrementAndGet, service -> {});
    private final PreloadedLists preloaded =
            new PreloadedLists(lists, new RecentServices(Optional.empty(), "default", "shop", InstantSource.system()));
    private final ServiceNames names =
            new ServiceNames(client, "default", PAUSE, preloaded, lists::missesChanges, changes::incrementAndGet);

    @AfterEach
    void close() {
        names.close();
        lists.close();
        client.close();
    }

    @Test
    void firstListsAreNoChangeAndLaterOnesAreReportedOnce() {
        Registration orders = register("orders");
        register("payments");
        readAll();
        assertStaysAt(0);

        orders.status(InstanceStatus.DRAINING);
        assertStaysAt(1);
        assertThat(lists.instances("orders")).isEmpty();
    }

    @Test
    void aFirstListIsAChangeForACallerThatWentWithoutIt() {
        register("orders");
        muster.stop();
        assertThat(lists.current("orders")).isEmpty();
        assertThat(lists.isListed("payments")).isFalse();

        muster.restart();
        await().until(() -> lists.isReady("orders") && lists.isReady("payments"));
        assertStaysAt(1);
    }

    @Test
    void theFirstNamesAreAChangeForACallerThatWentWithoutThem() {
        register("orders");
        muster.stop();
        try (MusterClient impatient = MusterClient.builder()
                        .endpoints(muster.endpoint())
                        .requestTimeout(Duration.ofSeconds(1))
                        .connect();
                ServiceNames late = new ServiceNames(
                        impatient, "default", PAUSE, preloaded, () -> false, changes::incrementAndGet)) {
            assertThat(late.get()).isEmpty();

            muster.restart();
            assertStaysAt(1);
        }
    }

    @Test
    void withMoreServicesThanListsReadingIsNoChangeAndNoChangeIsMissed() {
        List<Registration> services =
                Stream.of("a", "b", "c", "d").map(ReportedChangesTest::register).toList();
        readAll();
        readAll();
        assertStaysAt(0);

        // This list was closed.
        services.get(0).status(InstanceStatus.DRAINING);
        assertStaysAt(1);
    }

    /** Reads as a gateway does after each event. */
    private void readAll() {
        names.get().forEach(service -> assertThat(lists.instances(service)).hasSize(1));
    }

    private void assertStaysAt(int count) {
        await().during(PAUSE.multipliedBy(15))
                .untilAsserted(() -> assertThat(changes).hasValue(count));
    }

    private static Registration register(String service) {
        return muster.client().register(ServiceInstance.of(service, "i1").endpoint("http", "127.0.0.1", 80));
    }
}
