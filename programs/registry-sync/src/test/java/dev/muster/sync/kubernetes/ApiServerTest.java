// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.kubernetes;

import static dev.muster.support.ScriptedKubernetes.event;
import static dev.muster.support.ScriptedKubernetes.page;
import static dev.muster.support.ScriptedKubernetes.slice;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.config.check.ServicePatterns;
import dev.muster.support.ScriptedKubernetes;
import dev.muster.support.ScriptedKubernetes.Answer;
import dev.muster.support.ScriptedKubernetes.Request;
import dev.muster.sync.probe.TargetCertificate;
import dev.muster.sync.sites.KubernetesSettings;
import dev.muster.sync.sites.MirrorSettings;
import dev.muster.sync.sites.Site;
import dev.muster.sync.sites.SiteFailure;
import dev.muster.tls.TlsCredentials;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The calls by HTTPS, against a scripted server. */
@Tag("system")
@Timeout(120)
final class ApiServerTest {
    private static final String SLICE = slice("a", "orders", List.of("p1"));

    private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final List<Slice> slices = new CopyOnWriteArrayList<>();
    private final AtomicReference<String> token = new AtomicReference<>("first");

    @TempDir
    private Path folder;

    @AutoClose
    private ScriptedKubernetes server;

    @AutoClose
    private ApiServer api;

    private Site site;

    @BeforeEach
    void start() throws IOException {
        TargetCertificate.create(folder.resolve("tls"), "127.0.0.1");
        TlsFiles files = TlsFiles.of(
                folder.resolve("tls/ca.pem"), folder.resolve("tls/target.pem"), folder.resolve("tls/target-key.pem"));
        server = new ScriptedKubernetes(TlsCredentials.load(files).context(), request -> {
            requests.add(request);
            return answers.remove();
        });
        site = new Site(
                "pods",
                List.of(),
                Optional.of(token::get),
                Optional.of(TlsFiles.of(Files.copy(files.authorities(), folder.resolve("ca.pem")))),
                new ServicePatterns(List.of("shop/*")),
                Optional.of(new KubernetesSettings(
                        server.address(), "a=b", KubernetesSettings.Family.IPV4, Duration.ofHours(1))));
        api = new ApiServer(site);
    }

    @Test
    void listEndsOnlyWithItsLastPage() {
        answers.addAll(List.of(
                Answer.of(page("x&y", List.of(SLICE))),
                Answer.of(page("z", List.of())),
                Answer.of(page("", List.of(SLICE)))));

        assertThat(api.list("shop", slices::add).join()).isEqualTo("7");
        assertThat(slices).hasSize(2);
        assertThat(requests)
                .map(Request::query)
                .containsExactly(
                        "limit=500&labelSelector=a=b",
                        "limit=500&labelSelector=a=b&continue=x&y",
                        "limit=500&labelSelector=a=b&continue=z");
    }

    @Test
    void expiredContinuationAndAPageOfAProxyFailTheList() {
        answers.addAll(List.of(
                Answer.of(page("x", List.of(SLICE))),
                new Answer(410, "{\"message\":\"expired\"}", false),
                new Answer(502, "<html>", false)));

        assertThatThrownBy(api.list("shop", slices::add)::join).hasMessageEndingWith("410: expired");
        assertThatThrownBy(api.list("shop", slices::add)::join).hasMessageEndingWith("502");
    }

    @Test
    void cancelledWatchFreesItsThreadAndItsConnection() {
        answers.add(new Answer(200, event("ADDED", SLICE), true));
        CompletableFuture<Thread> reader = new CompletableFuture<>();
        CompletableFuture<String> watch =
                api.watch("shop", "7", () -> {}, slice -> reader.complete(Thread.currentThread()));
        await().until(() -> reader.join().getState() == Thread.State.WAITING);

        watch.cancel(false);
        api.close();

        await().until(() -> !reader.join().isAlive());
        await().until(() -> {
            server.send(" ");
            return server.openAnswers() == 0;
        });
        assertThat(requests.get(0).query()).contains("resourceVersion=7", "timeoutSeconds=30");
    }

    @Test
    void dryRunGivesUpOnASilentBody() {
        answers.add(new Answer(200, "{", true));
        List<SiteFailure> failures = new ArrayList<>();
        MirrorSettings sites = new MirrorSettings(List.of(site), Duration.ZERO, Duration.ZERO, List.of());

        assertThat(new KubernetesDryRun(site, api, Duration.ofSeconds(1), warning -> {})
                        .run(sites, SliceBudget.ofHeap(), failures::add))
                .isEmpty();
        assertThat(failures)
                .containsExactly(
                        new SiteFailure("no answer from the API server " + server.address() + " within 1s", false));
    }

    @Test
    void newAuthorityAndTokenNeedNoRestart() throws IOException {
        TargetCertificate.create(folder.resolve("former"), "127.0.0.1");
        Files.writeString(folder.resolve("ca.pem"), Files.readString(folder.resolve("former/ca.pem")));
        answers.add(Answer.of(page("", List.of(SLICE))));
        try (ApiServer early = new ApiServer(site)) {
            assertThatThrownBy(early.probe("shop")::join).hasMessageContaining("check 'cacert'");

            Files.writeString(folder.resolve("ca.pem"), Files.readString(folder.resolve("tls/ca.pem")));
            token.set("second");

            await().pollInterval(Duration.ofMillis(500))
                    .until(() ->
                            early.probe("shop").exceptionally(refused -> false).join());
            assertThat(requests.get(0).authorization()).containsExactly("Bearer second");
        }
    }
}
