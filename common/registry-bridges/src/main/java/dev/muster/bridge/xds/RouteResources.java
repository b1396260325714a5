// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.xds;

import com.google.protobuf.ByteString;
import dev.muster.bridge.xds.v3.AggregatedConfigSource;
import dev.muster.bridge.xds.v3.ApiListener;
import dev.muster.bridge.xds.v3.ApiVersion;
import dev.muster.bridge.xds.v3.Cluster;
import dev.muster.bridge.xds.v3.ConfigSource;
import dev.muster.bridge.xds.v3.DiscoveryType;
import dev.muster.bridge.xds.v3.EdsClusterConfig;
import dev.muster.bridge.xds.v3.HttpConnectionManager;
import dev.muster.bridge.xds.v3.HttpFilter;
import dev.muster.bridge.xds.v3.Listener;
import dev.muster.bridge.xds.v3.Route;
import dev.muster.bridge.xds.v3.RouteAction;
import dev.muster.bridge.xds.v3.RouteConfiguration;
import dev.muster.bridge.xds.v3.RouteMatch;
import dev.muster.bridge.xds.v3.TypedMessage;
import dev.muster.bridge.xds.v3.VirtualHost;

/**
 * Builds the xDS listener and cluster that lead from a name to its assignment. Both depend only on the name, and are returned for every
 * name, even an unknown or invalid one. Stateless.
 *
 * <p>Without them, a client would wait for 15 s, which is longer than most deadlines, instead of reporting that the service has no
 * instances. An error for an invalid name would end the stream, which also carries all other services of the client.
 */
final class RouteResources {
    /** The last filter of each chain. It has no settings, so the message is empty. */
    private static final HttpFilter ROUTER = HttpFilter.newBuilder()
            .setName("router")
            .setTypedConfig(ResourceType.nested(
                    "envoy.extensions.filters.http.router.v3.Router", TypedMessage.getDefaultInstance()))
            .build();

    private static final EdsClusterConfig SAME_STREAM = EdsClusterConfig.newBuilder()
            .setEdsConfig(ConfigSource.newBuilder()
                    .setAds(AggregatedConfigSource.getDefaultInstance())
                    .setResourceApiVersion(ApiVersion.V3))
            .build();

    private RouteResources() {}

    static ByteString listener(String name) {
        HttpConnectionManager manager = HttpConnectionManager.newBuilder()
                .setRouteConfig(RouteConfiguration.newBuilder()
                        .setName(name)
                        .addVirtualHosts(VirtualHost.newBuilder()
                                .setName(name)
                                .addDomains("*")
                                .addRoutes(Route.newBuilder()
                                        .setMatch(RouteMatch.newBuilder().setPrefix(""))
                                        .setRoute(RouteAction.newBuilder().setCluster(name)))))
                .addHttpFilters(ROUTER)
                .build();
        return ResourceType.LISTENER.encode(Listener.newBuilder()
                .setName(name)
                .setApiListener(ApiListener.newBuilder()
                        .setApiListener(ResourceType.nested(
                                "envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager",
                                manager)))
                .build());
    }

    static ByteString cluster(String name) {
        return ResourceType.CLUSTER.encode(Cluster.newBuilder()
                .setName(name)
                .setType(DiscoveryType.EDS)
                .setEdsClusterConfig(SAME_STREAM)
                .build());
    }
}
