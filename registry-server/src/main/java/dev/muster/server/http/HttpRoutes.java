// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.common.base.Suppliers;
import dev.muster.bridge.BridgeCaller;
import dev.muster.server.metrics.MetricsPage;
import dev.muster.server.metrics.Probes;
import dev.muster.server.metrics.ServicesPage;
import dev.muster.server.replica.CatchUpTracker;
import dev.muster.server.rpc.BridgeCallerFactory;
import dev.muster.server.rpc.LocalCalls;
import dev.muster.server.rpc.access.LocalCaller;
import dev.muster.v1.StatusResponse;
import io.netty.handler.codec.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Creates the routers of the HTTP ports. */
public final class HttpRoutes {
    private HttpRoutes() {}

    /**
     * Returns everything that a node serves over HTTP.
     *
     * @param calls executes the calls of the API
     * @param version the version of this release
     * @param status asks the node at this address for its status
     * @param census counts the services that this principal may read
     * @param otherPaths answers requests for paths that are not in the API
     */
    public static Router all(
            LocalCalls calls,
            String version,
            Function<String, CompletableFuture<StatusResponse>> status,
            MetricsPage metrics,
            Function<String, CompletableFuture<ServicesPage.Content>> census,
            Probes probes,
            BridgeCallerFactory clients,
            Router.Handler otherPaths) {
        List<ApiRoute> api = api(new RegistryCalls(calls), status, clients.catchUp(), clients::client);
        // Created lazily, because it would delay the start of the node.
        Supplier<Response> openApi = Suppliers.memoize(() -> Response.json(OpenApi.document(api, version)));
        List<Router.Route> routes = new ArrayList<>(MonitoringRoutes.create(metrics, probes));
        routes.add(MonitoringRoutes.services(clients, census));
        routes.add(Router.Route.of(
                HttpMethod.GET, "/v1/openapi.json", (exchange, variables) -> exchange.respond(openApi.get())));
        api.forEach(route -> routes.add(route.route()));
        routes.addAll(WebFiles.routes());
        return new Router(routes, otherPaths);
    }

    /** Returns the OpenAPI document. Needs no running node. */
    public static String openApi(String version) {
        try (LocalCalls none = LocalCalls.toNowhere()) {
            return OpenApi.document(
                    api(
                            new RegistryCalls(none),
                            address -> CompletableFuture.failedFuture(new IllegalStateException("no node")),
                            new CatchUpTracker(),
                            caller -> {
                                throw new IllegalStateException("no node");
                            }),
                    version);
        }
    }

    private static List<ApiRoute> api(
            RegistryCalls registry,
            Function<String, CompletableFuture<StatusResponse>> status,
            CatchUpTracker catchUp,
            Function<LocalCaller, BridgeCaller> clients) {
        List<ApiRoute> api = new ArrayList<>(ApiRoutes.create(registry));
        api.add(ApiRoute.plain(
                "/v1/cluster",
                "Returns the status of all nodes, as this node sees them.",
                Map.of(),
                ClusterRoute::schema,
                new ClusterRoute(registry, status)));
        api.addAll(PrometheusTargets.routes(registry, catchUp, clients));
        return api;
    }

    /** Returns only the paths for monitoring systems. */
    public static Router monitoring(MetricsPage metrics, Probes probes) {
        return new Router(MonitoringRoutes.create(metrics, probes), Router.NOT_FOUND);
    }
}
