// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.config.HostPort;
import dev.muster.config.node.Ports;
import dev.muster.server.http.json.JsonSchema;
import dev.muster.server.replica.CatchUp;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.Consistency;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.ListServicesRequest;
import dev.muster.v1.ListServicesResponse;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.Member;
import dev.muster.v1.MembersRequest;
import dev.muster.v1.ReadOptions;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.ServiceSummary;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Answers the HTTP service discovery of Prometheus with one target for each instance that has an endpoint for metrics. Reads
 * the state of this node, however old it is, so that the targets do not disappear with the leader. After a start it waits until
 * the node has caught up, because Prometheus keeps its targets after an error, but not after an empty list. Confined to the
 * thread of the connection.
 */
final class PrometheusTargets {
    private static final String DEFAULT_ENDPOINT = "metrics";
    private static final int PAGE_SIZE = 1_000;
    private static final ReadOptions LOCAL = ReadOptions.newBuilder()
            .setConsistency(Consistency.CONSISTENCY_LOCAL)
            .build();

    private final RegistryCalls calls;
    private final Exchange exchange;
    private final String endpoint;
    private final String namespace;
    private final Queue<ServiceSummary> services = new ArrayDeque<>();
    private final JsonArray targets = new JsonArray();

    private PrometheusTargets(RegistryCalls calls, Exchange exchange) {
        this.calls = calls;
        this.exchange = exchange;
        this.endpoint = parameter(exchange, "endpoint", DEFAULT_ENDPOINT);
        this.namespace = parameter(exchange, "namespace", "");
    }

    static List<ApiRoute> routes(RegistryCalls calls, CatchUp catchUp) {
        return List.of(
                ApiRoute.plain(
                        "/v1/prometheus/services",
                        "Lists the instances with an endpoint for metrics, for http_sd_configs of Prometheus.",
                        Map.of(
                                "endpoint",
                                "the name of the endpoint, " + DEFAULT_ENDPOINT + " by default",
                                "namespace",
                                "only services of this namespace"),
                        PrometheusTargets::schema,
                        new AfterCatchUp(
                                catchUp,
                                (exchange, variables) -> new PrometheusTargets(calls, exchange).readServices(""))),
                ApiRoute.plain(
                        "/v1/prometheus/nodes",
                        "Lists the nodes of this cluster, for http_sd_configs of Prometheus.",
                        Map.of(),
                        PrometheusTargets::schema,
                        new AfterCatchUp(
                                catchUp,
                                (exchange, variables) -> calls.unary(
                                        ClusterGrpc.getMembersMethod(),
                                        MembersRequest.getDefaultInstance(),
                                        exchange,
                                        members -> respond(exchange, nodes(members.getMembersList()))))));
    }

    private static JsonObject schema(JsonSchema types) {
        return JsonParser.parseString("""
            {"type": "array", "items": {"type": "object", "required": ["targets", "labels"], "properties": {
              "targets": {"type": "array", "items": {"type": "string"}},
              "labels": {"type": "object", "additionalProperties": {"type": "string"}}}}}
            """).getAsJsonObject();
    }

    private static String parameter(Exchange exchange, String name, String fallback) {
        return exchange.parameters().getOrDefault(name, List.of(fallback)).get(0);
    }

    private void readServices(String pageToken) {
        ListServicesRequest request = ListServicesRequest.newBuilder()
                .setNamespace(namespace)
                .setPageSize(PAGE_SIZE)
                .setPageToken(pageToken)
                .setRead(LOCAL)
                .build();
        calls.unary(RegistryGrpc.getListServicesMethod(), request, exchange, this::onPage);
    }

    private void onPage(ListServicesResponse page) {
        services.addAll(page.getServicesList());
        if (page.getNextPageToken().isEmpty()) {
            readNextService();
        } else {
            exchange.later(() -> readServices(page.getNextPageToken()));
        }
    }

    private void readNextService() {
        ServiceSummary service = services.poll();
        if (service == null) {
            respond(exchange, targets);
            return;
        }
        LookupRequest request = LookupRequest.newBuilder()
                .setNamespace(service.getNamespace())
                .setService(service.getService())
                .setAll(true)
                .setRead(LOCAL)
                .build();
        calls.unary(RegistryGrpc.getLookupMethod(), request, exchange, response -> {
            response.getInstancesList().forEach(this::add);
            exchange.later(this::readNextService);
        });
    }

    private void add(Instance instance) {
        for (Endpoint each : instance.getEndpointsList()) {
            if (each.getName().equals(endpoint)) {
                JsonObject labels = new JsonObject();
                labels.addProperty("__meta_muster_namespace", instance.getKey().getNamespace());
                labels.addProperty("__meta_muster_service", instance.getKey().getService());
                labels.addProperty("__meta_muster_id", instance.getKey().getId());
                labels.addProperty("__meta_muster_zone", instance.getZone());
                labels.addProperty("__meta_muster_version", instance.getVersion());
                instance.getMetadataMap()
                        .forEach((name, value) -> labels.addProperty(
                                "__meta_muster_metadata_" + name.replaceAll("[^a-zA-Z0-9_]", "_"), value));
                targets.add(target(address(each.getHost(), each.getPort()), labels));
            }
        }
    }

    private static JsonArray nodes(List<Member> members) {
        JsonArray nodes = new JsonArray();
        for (Member member : members) {
            JsonObject labels = new JsonObject();
            labels.addProperty("__meta_muster_node", member.getNode());
            HostPort clients = HostPort.parse(member.getAddress());
            nodes.add(target(clients.plus(Ports.HTTP_OFFSET).toString(), labels));
        }
        return nodes;
    }

    private static JsonObject target(String address, JsonObject labels) {
        JsonArray addresses = new JsonArray();
        addresses.add(address);
        JsonObject target = new JsonObject();
        target.add("targets", addresses);
        target.add("labels", labels);
        return target;
    }

    private static String address(String host, int port) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    private static void respond(Exchange exchange, JsonArray targets) {
        exchange.respond(Response.json(targets.toString()));
    }
}
