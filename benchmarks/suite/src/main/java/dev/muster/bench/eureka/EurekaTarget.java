// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.eureka;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.bench.system.Target;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/** A client of Eureka's HTTP protocol: one request for each operation, one connection for each concurrent request. */
final class EurekaTarget implements Target {
    private static final String INSTANCE = """
            {"instance": {"instanceId": "%s", "app": "%s", "vipAddress": "%s", "hostName": "10.0.0.1",
             "ipAddr": "10.0.0.1", "status": "UP", "port": {"$": 8080, "@enabled": "true"},
             "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"},
             "metadata": {"payload": "%s"}}}
            """;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final URI apps;

    EurekaTarget(URI apps) {
        this.apps = apps;
    }

    @Override
    public CompletableFuture<?> register(String service, String id, byte[] payload) {
        String text = new String(payload, StandardCharsets.US_ASCII);
        return send(request(service, "")
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(INSTANCE.formatted(id, service, service, text))));
    }

    /** Registers the instance again, as the client of Eureka does after a change of its data. */
    @Override
    public CompletableFuture<?> update(String service, String id, byte[] payload) {
        return register(service, id, payload);
    }

    @Override
    public CompletableFuture<?> lookupOne(String service, String id) {
        return send(request(service, "/" + id));
    }

    @Override
    public CompletableFuture<Integer> lookupService(String service) {
        return send(request(service, "")).thenApply(body -> {
            JsonObject application =
                    JsonParser.parseString(body).getAsJsonObject().getAsJsonObject("application");
            return application.getAsJsonArray("instance").size();
        });
    }

    /** Eureka stores names of services in upper case. */
    private HttpRequest.Builder request(String service, String rest) {
        return HttpRequest.newBuilder(apps.resolve(service.toUpperCase(Locale.ROOT) + rest))
                .header("Accept", "application/json");
    }

    private CompletableFuture<String> send(HttpRequest.Builder request) {
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> {
                    if (response.statusCode() / 100 != 2) {
                        throw new IllegalStateException(response.uri() + " answered " + response.statusCode());
                    }
                    return response.body();
                });
    }

    /** The HTTP client ends its threads when it is garbage collected. */
    @Override
    public void close() {
        // Nothing to do.
    }
}
