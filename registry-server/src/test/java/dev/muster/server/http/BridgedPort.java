// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.muster.bridge.ChangeNotifier;
import dev.muster.bridge.consul.ConsulBridge;
import dev.muster.bridge.consul.agent.AgentBridge;
import dev.muster.bridge.eureka.EurekaBridge;
import dev.muster.core.RegistryState;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.metrics.MetricsPage.Page;
import dev.muster.server.replica.CatchUpTracker;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.rpc.BridgeCallerFactory;
import dev.muster.server.rpc.FileDescriptorShare;
import dev.muster.server.rpc.RpcConfig;
import dev.muster.server.rpc.TestNode;
import dev.muster.server.task.FakeEventLoop;
import dev.muster.server.tls.NodeTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A node whose HTTP port has all bridges. */
final class BridgedPort implements AutoCloseable {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    /** Whether the node says that it is ready. */
    volatile boolean ready = true;

    private final TestNode node;
    private final HttpPort port;

    BridgedPort() throws IOException {
        this(TestNode.config());
    }

    BridgedPort(RpcConfig config) throws IOException {
        this(config, new AgentBridge.Options(false, "dc1", "127.0.0.1"));
    }

    BridgedPort(RpcConfig config, AgentBridge.Options agent) throws IOException {
        node = TestNode.leader(config);
        CatchUpTracker catchUp = new CatchUpTracker();
        catchUp.follow(node.replica, () -> ready, new FakeEventLoop());
        ChangeNotifier changes = new ChangeNotifier();
        node.replica.addListener(new ReplicaListener() {
            @Override
            public void onApplied(RegistryState state) {
                changes.onChange();
            }
        });
        ConsulBridge consul = new ConsulBridge("east", changes, budget().cache());
        port = HttpPort.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                FileDescriptorShare.HTTP_PORT,
                node.server.services().budget(),
                NodeTls.OFF,
                List.of(),
                HttpRoutes.all(
                        node.server.localCalls(),
                        "1.0",
                        address -> CompletableFuture.failedFuture(new IOException("no route to " + address)),
                        format -> new Page("text/plain", new byte[0]),
                        node.server.services().metrics()::census,
                        new NoProbes(),
                        new BridgeCallerFactory(node.server, catchUp),
                        new BridgeRoutes(
                                List.of(new EurekaBridge(budget().cache()), new AgentBridge(agent, consul), consul),
                                new BridgeCallerFactory(node.server, catchUp))));
    }

    MemoryBudget budget() {
        return node.server.services().budget();
    }

    int port() {
        return port.port();
    }

    Replica replica() {
        return node.replica;
    }

    /** Registers an instance through the API of this registry. */
    void register(String path, String fields) {
        String endpoint = "{\"name\":\"http\",\"protocol\":\"http\",\"host\":\"10.0.0.9\",\"port\":80}";
        HttpResponse<String> response =
                send("PUT", "/v1/services/" + path, "{\"endpoints\":[" + endpoint + "]" + fields + "}");
        if (response.statusCode() != 200) {
            throw new IllegalArgumentException(response.body());
        }
    }

    /** Restricts access. "admin-token" is that of an operator, and "api-token" may read and register the service "orders". */
    void restrictAccess() {
        role("orders", "\"read\",\"register\"", "orders");
        principal("admin", "operator");
        principal("api", "orders");
        access("{\"setPrincipal\":{\"name\":\"anonymous\"}}");
    }

    /** Creates a role with permissions for one service. */
    void role(String name, String permissions, String service) {
        access("{\"setRole\":{\"name\":\"" + name + "\",\"rules\":[{\"permissions\":[" + permissions
                + "],\"namespace\":\"*\",\"name\":\"" + service + "\"}]}}");
    }

    /** Creates a principal whose token is its name followed by "-token". */
    void principal(String name, String role) {
        access("{\"setPrincipal\":{\"name\":\"" + name + "\",\"roles\":[\"" + role + "\"]}}");
        access("{\"addCredential\":{\"principal\":\"" + name + "\",\"credential\":{\"id\":\"t\",\"tokenHash\":\""
                + hash(name + "-token") + "\"}}}");
    }

    private void access(String change) {
        HttpResponse<String> response = send("POST", "/v1/access", change);
        if (response.statusCode() != 200) {
            throw new IllegalArgumentException(response.body());
        }
    }

    private static String hash(String token) {
        try {
            return Base64.getEncoder()
                    .encodeToString(
                            MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    JsonElement json(String path, String... headers) {
        HttpResponse<String> response = send("GET", path, "", headers);
        if (response.statusCode() != 200) {
            throw new IllegalStateException(path + ": " + response.statusCode() + " " + response.body());
        }
        return JsonParser.parseString(response.body());
    }

    int status(String method, String path, String body, String... headers) {
        return send(method, path, body, headers).statusCode();
    }

    /** Sends a request that accepts JSON, unless the headers say otherwise. */
    HttpResponse<String> send(String method, String path, String body, String... headers) {
        return send(method, path, body, BodyHandlers.ofString(), headers);
    }

    /** Returns a compressed response as it arrives. */
    HttpResponse<byte[]> compressed(String path) {
        return send("GET", path, "", BodyHandlers.ofByteArray(), "Accept-Encoding", "gzip");
    }

    private <T> HttpResponse<T> send(
            String method, String path, String body, HttpResponse.BodyHandler<T> handler, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port.port() + path))
                .timeout(Duration.ofSeconds(20))
                .setHeader("Accept", "application/json")
                .method(method, BodyPublishers.ofString(body));
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        try {
            return CLIENT.send(request.build(), handler);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        port.close();
        node.close();
    }
}
