// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.upgrade;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Any;
import dev.muster.bridge.xds.v3.AggregatedDiscoveryServiceGrpc;
import dev.muster.bridge.xds.v3.ClusterLoadAssignment;
import dev.muster.bridge.xds.v3.DiscoveryRequest;
import dev.muster.testing.TestNode;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/** Asks a node by each protocol at which ports it serves a service. The service has to have a serving instance. Thread-safe. */
final class ServedPorts {
    static final int HTTP_OFFSET = 2;

    private static final int DNS_OFFSET = 3;
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private ServedPorts() {}

    static Map<String, Set<Integer>> of(TestNode node, String service) throws Exception {
        JsonObject application =
                get(node, "/eureka/apps/" + service).getAsJsonObject().getAsJsonObject("application");
        return Map.of(
                "HTTP",
                ports(objects(get(node, "/v1/services/" + service)
                                .getAsJsonObject()
                                .get("instances"))
                        .flatMap(instance -> objects(instance.get("endpoints")))
                        .map(endpoint -> endpoint.get("port"))),
                "Consul",
                ports(objects(get(node, "/v1/health/service/" + service + "?passing"))
                        .map(entry -> entry.getAsJsonObject("Service").get("Port"))),
                "Eureka",
                ports(objects(application.get("instance"))
                        .filter(instance -> instance.get("status").getAsString().equals("UP"))
                        .map(instance -> instance.getAsJsonObject("port").get("$"))),
                "DNS",
                byDns(node, service),
                "xDS",
                byXds(node, service));
    }

    static String send(TestNode node, String method, String target, String body)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + (node.port() + HTTP_OFFSET) + target))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("Accept", "application/json")
                .header("Content-Type", "application/json")
                .timeout(Duration.ofSeconds(20))
                .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= 300) {
            throw new IOException(target + ": " + response.statusCode() + " " + response.body());
        }
        return response.body();
    }

    private static JsonElement get(TestNode node, String target) throws IOException, InterruptedException {
        return JsonParser.parseString(send(node, "GET", target, ""));
    }

    private static Stream<JsonObject> objects(JsonElement array) {
        return array.getAsJsonArray().asList().stream().map(JsonElement::getAsJsonObject);
    }

    private static Set<Integer> ports(Stream<JsonElement> numbers) {
        return numbers.map(JsonElement::getAsInt).collect(Collectors.toSet());
    }

    @SuppressWarnings("BanJNDI") // Justification: reads DNS records of a node of the test, and no objects.
    private static Set<Integer> byDns(TestNode node, String service) throws NamingException {
        Properties settings = new Properties();
        settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        settings.put(Context.PROVIDER_URL, "dns://127.0.0.1:" + (node.port() + DNS_OFFSET));
        DirContext dns = new InitialDirContext(settings);
        try {
            List<?> records = Collections.list(dns.getAttributes(service + ".service.muster", new String[] {"SRV"})
                    .get("SRV")
                    .getAll());
            return records.stream()
                    .map(record -> Integer.valueOf(record.toString().split(" ", -1)[2]))
                    .collect(Collectors.toSet());
        } finally {
            dns.close();
        }
    }

    private static Set<Integer> byXds(TestNode node, String service) throws Exception {
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(node.endpoint()).usePlaintext().build();
        try {
            var stream = AggregatedDiscoveryServiceGrpc.newBlockingV2Stub(channel)
                    .withDeadlineAfter(20, TimeUnit.SECONDS)
                    .streamAggregatedResources();
            stream.write(DiscoveryRequest.newBuilder()
                    .setTypeUrl("type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment")
                    .addResourceNames(service)
                    .build());
            return ClusterLoadAssignment.parseFrom(
                            Any.parseFrom(stream.read().getResources(0)).getValue())
                    .getEndpointsList()
                    .stream()
                    .flatMap(locality -> locality.getLbEndpointsList().stream())
                    .map(each ->
                            each.getEndpoint().getAddress().getSocketAddress().getPortValue())
                    .collect(Collectors.toSet());
        } finally {
            channel.shutdownNow();
        }
    }
}
