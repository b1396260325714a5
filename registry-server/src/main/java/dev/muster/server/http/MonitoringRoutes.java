// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.protobuf.UnsafeByteOperations;
import dev.muster.server.metrics.MetricsFormat;
import dev.muster.server.metrics.MetricsPage;
import dev.muster.server.metrics.Probes;
import dev.muster.server.metrics.Probes.Check;
import dev.muster.server.metrics.ServicesPage;
import dev.muster.server.replica.Failures;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.rpc.BridgeCallerFactory;
import dev.muster.v1.Reason;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The paths for monitoring systems: {@code /metrics}, {@code /livez} and {@code /readyz}. They need no permission, unlike {@link #services}. */
final class MonitoringRoutes {
    private static final int MAX_WAITING = 100;

    /**
     * The thread that renders metrics pages, one at a time. Rendering takes milliseconds, and longer the first time, which would block
     * an I/O thread.
     */
    private static final Executor RENDERER = new ThreadPoolExecutor(
            0,
            1,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_WAITING),
            new DefaultThreadFactory("muster-metrics", true));

    private static final Set<String> PROBES = Set.of("/livez", "/readyz");

    private static final String NO_SELECTOR = "this page counts whole services; remove the parameter";

    private MonitoringRoutes() {}

    /** Whether the path is that of a probe. Probes skip the origin check, because load balancers send any host name, or none. */
    static boolean isProbe(String path) {
        return PROBES.contains(path);
    }

    static List<Router.Route> create(MetricsPage metrics, Probes probes) {
        ScrapeCoalescer scrapes = new ScrapeCoalescer(metrics, RENDERER);
        Router.Route page =
                Router.Route.of(HttpMethod.GET, "/metrics", (exchange, variables) -> respond(exchange, scrapes));
        return Stream.concat(Stream.of(page), probes(probes).stream()).toList();
    }

    /**
     * The metrics of each service that the client may read. They come from the state of this node, however old it is, but not before the node
     * has caught up after its start.
     */
    static Router.Route services(
            BridgeCallerFactory clients, Function<String, CompletableFuture<ServicesPage.Content>> census) {
        SelectorWarningLogger selector = new SelectorWarningLogger("/metrics/services");
        return Router.Route.of(HttpMethod.GET, "/metrics/services", (exchange, variables) -> {
            String identity = clients.client(exchange.caller()).view().identity();
            boolean hasSelector = exchange.parameters().containsKey("selector");
            if (hasSelector) {
                selector.warn(NO_SELECTOR);
            }
            List<String> comments = hasSelector ? List.of("The selector is not applied: " + NO_SELECTOR) : List.of();
            CompletableFuture<ServicesPage.Content> count = census.apply(identity);
            exchange.whenCancelled(() -> count.cancel(false));
            var _ = count.whenComplete((counted, failure) -> {
                if (failure == null) {
                    exchange.respond(new Response(
                            HttpResponseStatus.OK,
                            ServicesPage.CONTENT_TYPE,
                            ServicesPage.of(counted, comments),
                            Map.of()));
                } else {
                    exchange.fail(failure);
                }
            });
        });
    }

    static List<Router.Route> probes(Probes probes) {
        return List.of(probe("/livez", probes::live), probe("/readyz", probes::ready));
    }

    private static void respond(Exchange exchange, ScrapeCoalescer scrapes) {
        try {
            CompletableFuture<MetricsPage.Page> next = scrapes.next(MetricsFormat.accepted(
                    exchange.header(HttpHeaderNames.ACCEPT).orElse("")));
            exchange.whenCancelled(() -> next.cancel(false));
            var _ = next.whenComplete((page, failure) -> {
                if (failure == null) {
                    exchange.respondAlways(response(page));
                } else {
                    exchange.fail(Failures.unwrap(failure));
                }
            });
        } catch (RejectedExecutionException busy) {
            exchange.fail(ReplicaException.of(
                    Reason.REASON_LIMIT, MAX_WAITING + " requests for metrics are waiting; try again later"));
        }
    }

    private static Response response(MetricsPage.Page page) {
        return new Response(
                HttpResponseStatus.OK, page.contentType(), UnsafeByteOperations.unsafeWrap(page.body()), Map.of());
    }

    private static Router.Route probe(String path, Supplier<List<Check>> checks) {
        return Router.Route.of(HttpMethod.GET, path, (exchange, variables) -> respond(exchange, checks.get()));
    }

    /**
     * Responds to a probe with 200 if all checks pass, and otherwise with 503. The body lists the checks if one fails, or if the
     * query contains "verbose".
     */
    private static void respond(Exchange exchange, List<Check> checks) {
        boolean passed = checks.stream().allMatch(Check::passed);
        boolean verbose = !passed || exchange.parameters().containsKey("verbose");
        exchange.respond(Response.text(
                passed ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                verbose ? checks.stream().map(MonitoringRoutes::line).collect(Collectors.joining()) : "ok\n"));
    }

    private static String line(Check check) {
        return (check.passed() ? "[+]" : "[-]") + check.name() + ": " + check.text() + "\n";
    }
}
