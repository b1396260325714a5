// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.common.collect.Lists;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.ClientView;
import dev.muster.config.HostPort;
import dev.muster.config.node.Ports;
import dev.muster.core.LockInstanceNames;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.response.Body;
import dev.muster.response.LazyTexts;
import dev.muster.selector.MetadataSelector;
import dev.muster.server.http.json.JsonSchema;
import dev.muster.server.replica.CatchUpTracker;
import dev.muster.server.rpc.access.LocalCaller;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.Consistency;
import dev.muster.v1.Instance;
import dev.muster.v1.ListServicesRequest;
import dev.muster.v1.Member;
import dev.muster.v1.MembersRequest;
import dev.muster.v1.ReadOptions;
import dev.muster.v1.RegistryGrpc;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Answers the HTTP service discovery of Prometheus with one target for each instance that has an endpoint for metrics. Reads
 * the state of this node, however old it is, so that the targets do not disappear with the leader. After a start it waits until
 * the node has caught up, because Prometheus keeps its targets after an error, but not after an empty list. Stateless.
 */
final class PrometheusTargets {
    private static final String DEFAULT_ENDPOINT = "metrics";
    private static final Pattern NOT_IN_LABELS = Pattern.compile("[^a-zA-Z0-9_]");
    private static final ReadOptions LOCAL = ReadOptions.newBuilder()
            .setConsistency(Consistency.CONSISTENCY_LOCAL)
            .build();

    private PrometheusTargets() {}

    /**
     * The filter of a request for targets.
     *
     * @param conditions the text of the selector
     * @param error why the selector of the request is invalid and not applied; empty if it is valid
     */
    private record Wanted(String endpoint, String conditions, MetadataSelector selector, String error) {
        static Wanted by(Exchange exchange) {
            String conditions = String.join(",", exchange.parameters().getOrDefault("selector", List.of()));
            String endpoint = parameter(exchange, "endpoint", DEFAULT_ENDPOINT);
            try {
                return new Wanted(endpoint, conditions, MetadataSelector.parse(conditions), "");
            } catch (MetadataSelector.InvalidException e) {
                return new Wanted(
                        endpoint, "", MetadataSelector.parse(""), "not applied (expected: " + e.expected() + ")");
            }
        }
    }

    static List<ApiRoute> routes(
            RegistryCalls calls, CatchUpTracker catchUp, Function<LocalCaller, BridgeCaller> clients) {
        SelectorWarningLogger warnings = new SelectorWarningLogger("/v1/prometheus/services");
        return List.of(
                ApiRoute.plain(
                        "/v1/prometheus/services",
                        "Lists the instances with an endpoint for metrics, for http_sd_configs of Prometheus.",
                        Map.of(
                                "endpoint",
                                "the name of the endpoint, " + DEFAULT_ENDPOINT + " by default",
                                "namespace",
                                "only services of this namespace",
                                "selector",
                                "only instances that meet these conditions, such as env=prod,!canary"),
                        PrometheusTargets::schema,
                        new CatchUpGuard(
                                catchUp,
                                (exchange, variables) ->
                                        services(calls, exchange, clients.apply(exchange.caller()), warnings))),
                ApiRoute.plain(
                        "/v1/prometheus/nodes",
                        "Lists the nodes of this cluster, for http_sd_configs of Prometheus.",
                        Map.of(),
                        PrometheusTargets::schema,
                        new CatchUpGuard(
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

    /**
     * Responds with the targets, all from one state. It first makes a ListServices call, which checks the request, the permission and
     * the rate limit as for any other call.
     */
    private static void services(
            RegistryCalls calls, Exchange exchange, BridgeCaller client, SelectorWarningLogger warnings) {
        Wanted wanted = Wanted.by(exchange);
        String namespace = parameter(exchange, "namespace", "");
        ListServicesRequest request = ListServicesRequest.newBuilder()
                .setNamespace(namespace)
                .setPageSize(1)
                .setRead(LOCAL)
                .build();
        calls.unary(RegistryGrpc.getListServicesMethod(), request, exchange, admitted -> {
            if (!wanted.error().isEmpty()) {
                warnings.warn("it is invalid; see the label __meta_muster_selector_error of the targets");
            }
            wanted.selector().warning().ifPresent(warnings::warnOfMeaning);
            ClientView view = client.currentView();
            Iterable<ServiceEntry> services =
                    namespace.isEmpty() ? view.state().catalog().services() : view.services(namespace);
            Iterable<String> targets = LazyTexts.each(
                    services,
                    service -> view.includes(service.name())
                                    && !(namespace.isEmpty() && LockInstanceNames.isLock(service))
                            ? Lists.transform(service.instances(), instance -> targets(instance.toInstance(), wanted))
                            : List.of(""));
            long heldBytes = namespace.isEmpty() ? 0 : (long) Body.REFERENCE_BYTES * admitted.getTotal();
            exchange.respond(Response.json(Body.streamed(LazyTexts.list("[", targets, ",", "]\n"), heldBytes)));
        });
    }

    private static String targets(Instance instance, Wanted wanted) {
        if (!wanted.selector().matches(instance)) {
            return "";
        }
        return instance.getEndpointsList().stream()
                .filter(each -> each.getName().equals(wanted.endpoint()))
                .map(each -> target(address(each.getHost(), each.getPort()), labels(instance, wanted))
                        .toString())
                .collect(Collectors.joining(","));
    }

    private static JsonObject labels(Instance instance, Wanted wanted) {
        JsonObject labels = new JsonObject();
        labels.addProperty("__meta_muster_namespace", instance.getKey().getNamespace());
        labels.addProperty("__meta_muster_service", instance.getKey().getService());
        labels.addProperty("__meta_muster_id", instance.getKey().getId());
        labels.addProperty("__meta_muster_zone", instance.getZone());
        labels.addProperty("__meta_muster_version", instance.getVersion());
        if (!wanted.conditions().isEmpty()) {
            labels.addProperty("__meta_muster_selector", wanted.conditions());
        }
        if (!wanted.error().isEmpty()) {
            labels.addProperty("__meta_muster_selector_error", wanted.error());
        }
        wanted.selector().warning().ifPresent(warning -> labels.addProperty("__meta_muster_selector_warning", warning));
        instance.getMetadataMap()
                .forEach((name, value) -> labels.addProperty(
                        "__meta_muster_metadata_" + NOT_IN_LABELS.matcher(name).replaceAll("_"), value));
        return labels;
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
