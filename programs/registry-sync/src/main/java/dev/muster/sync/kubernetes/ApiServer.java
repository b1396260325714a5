// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.kubernetes;

import com.google.common.io.Closeables;
import dev.muster.host.DaemonThreads;
import dev.muster.sync.sites.KubernetesSettings;
import dev.muster.sync.sites.Site;
import dev.muster.tls.ReloadingTls;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Calls an API server by HTTPS, with a thread for each running call. Follows changes of the token and of the TLS files. Thread-safe. */
public final class ApiServer implements KubernetesApi, AutoCloseable {
    private static final int PAGE_SIZE = 500;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** The timeout of a request. It is longer than a watch, because newer JDKs apply it to the body, too. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(WATCH_SECONDS + 10);

    private final KubernetesSettings settings;
    private final Optional<Supplier<String>> token;
    private final Optional<ReloadingTls> tls;
    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("muster-kubernetes"));
    private final Map<Call, CompletableFuture<?>> running = new ConcurrentHashMap<>();

    private @Nullable HttpClient http;

    private interface Work<T> {
        T run(Call call) throws IOException, InterruptedException;
    }

    /**
     * Creates the client for a Kubernetes site. Does not connect yet.
     *
     * @throws IOException if its TLS files cannot be used
     */
    public ApiServer(Site site) throws IOException {
        this.settings = site.kubernetes().orElseThrow();
        this.token = site.token();
        this.tls = site.tls().isPresent()
                ? Optional.of(ReloadingTls.ofClient(site.tls().get()))
                : Optional.empty();
    }

    /** Lists without a resource version: with one, the server may answer from a stale cache, and ignore the limit. */
    @Override
    public CompletableFuture<String> list(String namespace, Consumer<Slice> receiver) {
        return start(call -> {
            ApiResponseParser.Page page = new ApiResponseParser.Page("", "");
            do {
                String query = "limit=" + PAGE_SIZE + labels() + parameter("continue", page.continuation());
                page = ApiResponseParser.page(call.get(namespace, query), receiver);
            } while (!page.continuation().isEmpty());
            return page.version();
        });
    }

    @Override
    public CompletableFuture<String> watch(
            String namespace, String version, Runnable accepted, Consumer<Slice> receiver) {
        String query = "watch=true&allowWatchBookmarks=true&timeoutSeconds=" + WATCH_SECONDS + labels()
                + parameter("resourceVersion", version);
        return start(call -> {
            InputStream events = call.get(namespace, query);
            accepted.run();
            return ApiResponseParser.events(events, version, receiver);
        });
    }

    @Override
    public CompletableFuture<Boolean> probe(String namespace) {
        return start(call -> {
            AtomicBoolean hasSlice = new AtomicBoolean();
            var _ = ApiResponseParser.page(call.get(namespace, "limit=1"), slice -> hasSlice.set(true));
            return hasSlice.get();
        });
    }

    private String labels() {
        return parameter("labelSelector", settings.labels());
    }

    private static String parameter(String name, String value) {
        return value.isEmpty() ? "" : "&" + name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
    }

    private <T> CompletableFuture<T> start(Work<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Call call = new Call();
        running.put(call, result);
        Future<?> thread = threads.submit(() -> {
            try {
                result.complete(work.run(call));
            } catch (IOException | InterruptedException | IllegalArgumentException e) {
                // The JDK throws IllegalArgumentException for some malformed headers.
                result.completeExceptionally(KubernetesException.ofConnection(settings.address(), e));
            } catch (RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        });
        var _ = result.whenComplete((value, failure) -> {
            running.remove(call);
            // In JDK 17, ending a blocked read takes both closing the body and an interrupt, in this order.
            call.end();
            thread.cancel(result.isCancelled());
        });
        return result;
    }

    /**
     * Returns the HTTP client, rebuilt if the TLS files have changed. It uses HTTP/1.1, so that a cancelled call closes
     * its connection. With HTTP/2 the next call would reuse the dead connection.
     */
    private synchronized HttpClient client() {
        Optional<SSLContext> context = tls.map(files -> files.current().context());
        HttpClient client = http;
        if (client == null || (context.isPresent() && !context.get().equals(client.sslContext()))) {
            HttpClient.Builder builder =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT);
            context.ifPresent(builder::sslContext);
            client = builder.build();
            http = client;
        }
        return client;
    }

    /** Cancels all calls. */
    @Override
    public void close() {
        running.values().forEach(result -> result.cancel(false));
        threads.shutdown();
    }

    /** A series of requests that another thread can abort. */
    private final class Call {
        private InputStream body = InputStream.nullInputStream();
        private boolean hasEnded;

        InputStream get(String namespace, String query) throws IOException, InterruptedException {
            String scope = namespace.equals(EVERYWHERE) ? "" : "namespaces/" + namespace + "/";
            URI url = URI.create(settings.address() + "/apis/discovery.k8s.io/v1/" + scope + "endpointslices?" + query);
            HttpRequest.Builder request = HttpRequest.newBuilder(url)
                    .header("Accept", "application/json")
                    .header("User-Agent", "muster-mirror")
                    .timeout(REQUEST_TIMEOUT);
            token.ifPresent(current -> request.header("Authorization", "Bearer " + current.get()));
            HttpResponse<InputStream> response =
                    client().send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
            keep(response.body());
            if (response.statusCode() != HttpURLConnection.HTTP_OK) {
                throw KubernetesException.ofStatus(response.statusCode(), ApiResponseParser.message(response.body()));
            }
            return response.body();
        }

        private synchronized void keep(InputStream next) throws IOException {
            body.close();
            body = next;
            if (hasEnded) {
                next.close();
            }
        }

        synchronized void end() {
            hasEnded = true;
            Closeables.closeQuietly(body);
        }
    }
}
