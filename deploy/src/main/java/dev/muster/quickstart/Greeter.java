// SPDX-License-Identifier: Apache-2.0
package dev.muster.quickstart;

import com.sun.net.httpserver.HttpServer;
import dev.muster.client.Consistency;
import dev.muster.client.Endpoint;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** An HTTP service in this process. Its port is arbitrary, so clients have to find it in the registry. */
final class Greeter implements AutoCloseable {
    private static final String SERVICE = "greeter";

    private final HttpServer server;

    private Greeter(HttpServer server) {
        this.server = server;
    }

    /** Starts the service on a free port. */
    static Greeter start() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            byte[] hello = "hello from greeter-1".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, hello.length);
            try (var body = exchange.getResponseBody()) {
                body.write(hello);
            }
        });
        server.start();
        return new Greeter(server);
    }

    Endpoint endpoint() {
        return new Endpoint("web", "http", "127.0.0.1", server.getAddress().getPort());
    }

    /** Registers the service. The client then renews the registration. */
    void register(MusterClient client) {
        int port = endpoint().port();
        Registration registration =
                client.register(ServiceInstance.of(SERVICE, "greeter-1").endpoint(endpoint()));
        System.err.printf(
                "  greeter-1 serves on port %d and is registered, incarnation %d%n", port, registration.incarnation());
    }

    /** Looks up the service with a new client that uses only this node, and calls it at the returned address. */
    void findAndCallThrough(String node) throws IOException, InterruptedException {
        LookupResult found;
        try (MusterClient other = QuickStart.connect(List.of(node))) {
            found = other.lookup(SERVICE, Consistency.LINEARIZABLE);
        }
        Endpoint endpoint = found.instances().get(0).endpoints().get(0);
        URI address = URI.create("http://" + endpoint.host() + ":" + endpoint.port());
        String answer = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString())
                .body();
        System.err.printf(
                "  found through %s at revision %d, it says: %s%n",
                node, found.position().revision(), answer);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
