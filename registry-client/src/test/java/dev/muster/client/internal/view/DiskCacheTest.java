// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.view;

import static dev.muster.client.internal.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.InstanceKey;
import dev.muster.client.Position;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.FakeWatch;
import dev.muster.client.internal.TestClient;
import dev.muster.client.internal.routing.RoutingTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class DiskCacheTest {
    /** The list of service payments at revision 10, with one instance. */
    private static final String OF_RELEASE_0_1_0 = "TVNUTElTVAEizGOIAAABi8/laAASDQlNAAAAAAAAABABGAoaNgoWCgdkZWZhdWx0"
            + "EghwYXltZW50cxoBYRIYCgRodHRwEgRodHRwGggxMC4wLjAuNSBQIGQ4Ag==";

    @TempDir
    Path folder;

    private final FakeNode node = new FakeNode();
    private final FakeNode other = new FakeNode();

    @AfterEach
    void close() {
        node.close();
        other.close();
    }

    @Test
    void viewWithoutANodeBeginsWithTheLastKnownListAndItsAge() {
        storeList("a", "b");
        node.kill();
        other.kill();
        try (TestClient next = client()) {
            next.loop.skip(Duration.ofSeconds(60));
            ServiceView view = done(next.client.view("payments").ready());

            assertThat(ids(view)).containsExactly("a", "b");
            assertThat(view.isFromDisk()).isTrue();
            assertThat(view.age()).isBetween(Duration.ofSeconds(60), Duration.ofSeconds(61));
            assertThat(view.revision()).isEqualTo(10);
            assertThat(view.snapshot().all().get(0).listing().registeredAt()).isNotNull();
        }
    }

    @Test
    void firstListOfANodeReplacesTheOneFromTheDisk() {
        storeList("a");
        node.kill();
        other.kill();
        try (TestClient next = client()) {
            ServiceView view = done(next.client.view("payments").ready());
            node.restart();
            FakeWatch stream = node.nextWatch();
            stream.answerHello();
            // Another history with a lower revision. The list from the node still replaces the stored one.
            stream.epoch(5, 7).snapshot(stream.subscription().getWatch(), 3, "c");
            await().until(() -> !view.isFromDisk());

            assertThat(ids(view)).containsExactly("c");
            assertThat(view.age()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void olderListOfARestartedNodeDoesNotReplaceTheStoredOne(boolean nodeAnswersFirst) {
        storeList("a");
        try (TestClient next = client()) {
            ServiceView view = next.client.view("payments");
            List<List<String>> shown = new CopyOnWriteArrayList<>();
            view.onChange(list ->
                    shown.add(list.all().stream().map(ServiceInstance::id).toList()));
            FakeWatch stream = node.nextWatch().age(-1);
            if (!nodeAnswersFirst) {
                next.loop.run(((LiveView) view)::loadFromDisk);
                done(view.ready());
            }
            stream.answerHello();
            long watch = stream.subscription().getWatch();
            stream.snapshot(watch, 3);
            done(view.ready());
            stream.delta(watch, 3, 9, List.of("b"), List.of());
            await().until(() -> CompletableFuture.supplyAsync(((LiveView) view).copy()::revision, next.loop::execute)
                            .join()
                    == 9);
            assertThat(ids(view)).containsExactly("a");

            stream.age(0).progress(10);
            await().until(() -> shown.contains(List.of("b")));
            assertThat(view.isFromDisk()).isFalse();
            assertThat(shown).doesNotContain(List.of());
        }
    }

    @Test
    void lowerRevisionReplacesTheStoredListOnceItIsConfirmedAfterTheRead() {
        storeList("a");
        try (TestClient next = client()) {
            ServiceView view = next.client.view("payments");
            FakeWatch stream = node.nextWatch();
            next.loop.run(((LiveView) view)::loadFromDisk);
            done(view.ready());
            next.loop.advance(Duration.ofMillis(100));
            stream.answerHello();

            stream.age(200).snapshot(stream.subscription().getWatch(), 3, "b");
            await().until(() -> CompletableFuture.supplyAsync(((LiveView) view).copy()::revision, next.loop::execute)
                            .join()
                    == 3);
            assertThat(ids(view)).as("the list beside a follower that may lag").containsExactly("a");

            stream.age(50).progress(4);
            await().until(() -> ids(view).equals(List.of("b")));
            assertThat(view.isFromDisk()).isFalse();
        }
    }

    @Test
    void listOfANodeWithoutAMajorityIsUsedIfNoneIsStored() {
        try (TestClient next = client()) {
            ServiceView view = next.client.view("payments");
            FakeWatch stream = node.nextWatch().age(-1);
            stream.answerHello();
            stream.snapshot(stream.subscription().getWatch(), 3, "c");

            assertThat(ids(done(view.ready()))).containsExactly("c");
        }
    }

    @Test
    void oneNodeThatFailsIsNoReasonToLookAtTheDisk() {
        storeList("old");
        node.kill();
        try (TestClient next = client()) {
            ServiceView view = next.client.view("payments");
            FakeWatch stream = other.nextWatch();
            stream.answerHello();
            long watch = stream.subscription().getWatch();
            assertThat(view.current()).isEmpty();
            stream.snapshot(watch, 11, "new");

            assertThat(ids(done(view.ready()))).containsExactly("new");
        }
    }

    @Test
    void silentNodesAreWaitedForOnlyUntilTheHelloTimeout() {
        storeList("a");
        try (TestClient next = client()) {
            ServiceView view = next.client.view("payments");
            node.nextWatch();
            next.loop.advance(RoutingTimeouts.HELLO_TIMEOUT);

            assertThat(ids(done(view.ready()))).containsExactly("a");
        }
    }

    @Test
    void fileWithAnyChangedByteIsIgnored() throws IOException {
        storeList("a");
        Path file = file();
        byte[] good = Files.readAllBytes(file);
        DiskCache cache = new DiskCache(folder.resolve("cache"), Runnable::run);
        assertThat(done(cache.read("default", "payments"))).isPresent();
        for (int i = 0; i < good.length; i++) {
            byte[] damaged = good.clone();
            damaged[i] ^= 0x10;
            Files.write(file, damaged);

            assertThat(done(cache.read("default", "payments"))).as("byte " + i).isEmpty();
        }
        Files.write(file, java.util.Arrays.copyOf(good, good.length / 2));
        assertThat(done(cache.read("default", "payments"))).isEmpty();
    }

    @Test
    void fileOfAnotherServiceIsNotUsed() throws IOException {
        storeList("a");
        Files.copy(file(), file().resolveSibling("default@orders.list"));

        assertThat(done(new DiskCache(folder.resolve("cache"), Runnable::run).read("default", "orders")))
                .isEmpty();
    }

    @Test
    void noNameLeadsOutOfTheFolderAndOnlyTheOwnerHasAccess() throws IOException {
        storeList("a");
        DiskCache cache = new DiskCache(folder.resolve("cache/inner"), Runnable::run);

        assertThat(done(cache.read("..", "../default@payments"))).isEmpty();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("cache"))))
                .isEqualTo("rwx------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("rw-------");
    }

    @Test
    void firstListIsWrittenAtOnceAndAgainWhenItsAgeIsKnown() {
        try (TestClient first = client()) {
            ServiceView view = first.client.view("payments");
            FakeWatch stream = node.nextWatch();
            stream.answerHello();
            stream.age(-1).snapshot(stream.subscription().getWatch(), 10, "a");
            await().until(() -> storedIds().equals(List.of("a")));
            assertThat(storedConfirmationTime()).isEqualTo(DiskCache.UNKNOWN_TIME);
            stream.age(0).progress(11);
            await().until(() -> view.revision() == 11);

            await().until(() -> storedConfirmationTime() == first.loop.epochMillis());
        }
    }

    @Test
    void listWithoutAKnownAgeComesFromTheDiskWithoutOne() {
        try (TestClient first = client()) {
            ServiceView view = first.client.view("payments");
            FakeWatch stream = node.nextWatch();
            stream.answerHello();
            stream.age(-1).snapshot(stream.subscription().getWatch(), 10, "a");
            done(view.ready());
        }
        node.kill();
        other.kill();
        try (TestClient next = client()) {
            ServiceView view = done(next.client.view("payments").ready());

            assertThat(ids(view)).containsExactly("a");
            assertThat(view.age()).isEqualTo(ChronoUnit.FOREVER.getDuration());
        }
    }

    @Test
    void closedClientLeavesItsLastListOnTheDisk() {
        try (TestClient job = client()) {
            ServiceView view = job.client.view("payments");
            FakeWatch stream = node.nextWatch();
            stream.answerHello();
            long watch = stream.subscription().getWatch();
            stream.snapshot(watch, 10, "a");
            stream.delta(watch, 10, 11, List.of("b"), List.of("a"));
            await().until(() -> view.revision() == 11);
            // Closed before a second has passed, after which the list would be written anyway.
            job.client.close();

            assertThat(storedIds()).containsExactly("b");
        }
    }

    @Test
    void nothingIsWrittenAfterCloseHasReturned() {
        long atClose;
        try (TestClient job = client()) {
            ServiceView view = job.client.view("payments");
            FakeWatch stream = node.nextWatch();
            stream.answerHello();
            stream.snapshot(stream.subscription().getWatch(), 10, "a");
            done(view.ready());
            // The node does not answer, so closing takes its whole time.
            job.startWrite("unanswered");
            CompletableFuture<Void> closing = CompletableFuture.runAsync(job.client::close);
            await().until(() -> job.loop.hasEnded("muster-client-disk"));
            atClose = storedConfirmationTime();
            assertThat(closing).isNotDone();
            job.loop.advance(TestClient.TIMEOUT);
        }

        assertThat(storedConfirmationTime()).isEqualTo(atClose);
    }

    @Test
    void longNamesAreKeptToo() {
        String namespace = "n".repeat(128);
        String service = "s".repeat(128);
        DiskCache cache = new DiskCache(folder.resolve("cache"), Runnable::run);
        ServiceInstance instance = ServiceInstance.of(InstanceKey.of(namespace, service, "a"));
        Position position = new Position(77, 1, 10);
        cache.write(new DiskCache.CachedList(LiveView.snapshot(namespace, service, position, List.of(instance)), 5));
        cache.write(new DiskCache.CachedList(LiveView.snapshot(namespace, "orders", position, List.of()), 6));

        assertThat(done(cache.read(namespace, service)).orElseThrow().list().all())
                .containsExactly(instance);
        assertThat(done(cache.read(namespace, "orders")).orElseThrow().confirmedAtMillis())
                .isEqualTo(6);
        assertThat(done(cache.read("default", service))).isEmpty();
    }

    @Test
    void slowDiskGetsOnlyTheNewestListOfEachService() {
        List<Runnable> waiting = new ArrayList<>();
        DiskCache cache = new DiskCache(folder.resolve("cache"), waiting::add);
        for (int time = 1; time <= 3; time++) {
            cache.write(new DiskCache.CachedList(
                    LiveView.snapshot("default", "payments", new Position(77, 1, 10), List.of()), time));
        }

        assertThat(waiting).hasSize(1);
        waiting.get(0).run();
        assertThat(storedConfirmationTime()).isEqualTo(3);
    }

    @Test
    void letterCaseOfAServiceDoesNotMatter() {
        DiskCache cache = new DiskCache(folder.resolve("cache"), Runnable::run);
        List<ServiceInstance> all = List.of(ServiceInstance.of(InstanceKey.of("default", "orders", "a")));
        cache.write(new DiskCache.CachedList(LiveView.snapshot("default", "Orders", new Position(77, 1, 10), all), 5));

        assertThat(done(cache.read("default", "ORDERS")).orElseThrow().list().all())
                .isEqualTo(all);
    }

    @Test
    void fileOfRelease010IsReadable() throws IOException {
        Files.write(folder.resolve("default@payments.list"), Base64.getDecoder().decode(OF_RELEASE_0_1_0));
        DiskCache.CachedList cached = done(new DiskCache(folder, Runnable::run).read("default", "payments"))
                .orElseThrow();

        assertThat(cached.confirmedAtMillis()).isEqualTo(1_700_000_000_000L);
        assertThat(cached.list().position()).isEqualTo(new Position(77, 1, 10));
        assertThat(cached.list().serving().get(0).endpoint("http").address()).isEqualTo("10.0.0.5:80");
    }

    @Test
    void latestOfManyChangesIsWrittenWithinASecond() {
        try (TestClient first = client()) {
            ServiceView view = first.client.view("payments");
            FakeWatch stream = node.nextWatch();
            stream.answerHello();
            long watch = stream.subscription().getWatch();
            stream.snapshot(watch, 10, "a");
            stream.delta(watch, 10, 11, List.of("b"), List.of());
            stream.delta(watch, 11, 12, List.of("c"), List.of("a"));
            await().until(() -> view.revision() == 12);
            first.loop.advance(LiveView.WRITE_INTERVAL);

            await().until(() -> storedIds().equals(List.of("b", "c")));
        }
    }

    @Test
    void unchangedListIsWrittenAgainForItsAge() {
        try (TestClient first = client()) {
            ServiceView view = first.client.view("payments");
            FakeWatch stream = node.nextWatch();
            stream.answerHello();
            stream.snapshot(stream.subscription().getWatch(), 10, "a");
            await().until(() -> storedIds().equals(List.of("a")));
            long before = storedConfirmationTime();
            first.loop.skip(LiveView.REFRESH_INTERVAL);
            stream.progress(20);
            await().until(() -> view.revision() == 20);

            await().until(() -> storedConfirmationTime() - before >= LiveView.REFRESH_INTERVAL.toMillis());
        }
    }

    @Test
    void withoutAFolderNothingIsKept() {
        node.kill();
        other.kill();
        try (TestClient plain = new TestClient(node, other)) {
            ServiceView view = plain.client.view("payments");
            plain.loop.advance(RoutingTimeouts.HELLO_TIMEOUT);

            assertThat(view.current()).isEmpty();
            assertThat(view.isFromDisk()).isFalse();
        }
    }

    /** Runs a client that stores this list at revision 10 and closes. */
    private void storeList(String... ids) {
        try (TestClient first = client()) {
            ServiceView view = first.client.view("payments");
            FakeWatch stream = node.nextWatch();
            stream.answerHello();
            stream.snapshot(stream.subscription().getWatch(), 10, ids);
            done(view.ready());
            await().until(() -> storedIds().equals(List.of(ids)));
        }
    }

    private TestClient client() {
        return new TestClient(Optional.of(folder.resolve("cache")), node, other);
    }

    private Path file() throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("cache"))) {
            return files.filter(path -> path.toString().endsWith(".list"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private List<String> storedIds() {
        return storedList()
                .map(cached ->
                        cached.list().all().stream().map(ServiceInstance::id).toList())
                .orElse(List.of());
    }

    private long storedConfirmationTime() {
        return storedList().orElseThrow().confirmedAtMillis();
    }

    private Optional<DiskCache.CachedList> storedList() {
        return done(new DiskCache(folder.resolve("cache"), Runnable::run).read("default", "payments"));
    }

    private static List<String> ids(ServiceView view) {
        return view.instances().stream().map(ServiceInstance::id).toList();
    }
}
