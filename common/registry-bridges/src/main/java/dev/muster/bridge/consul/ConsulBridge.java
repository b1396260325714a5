// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import com.google.gson.JsonElement;
import com.google.protobuf.ByteString;
import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.BridgeRequest;
import dev.muster.bridge.BridgeResponse;
import dev.muster.bridge.ChangeNotifier;
import dev.muster.bridge.HttpBridge;
import dev.muster.bridge.QuorumContact;
import dev.muster.bridge.Renderer;
import dev.muster.core.Rejection;
import dev.muster.memory.BoundedCache;
import dev.muster.response.Body;
import dev.muster.v1.Reason;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Serves the catalog and health API of Consul for reading. Refuses all other calls of that API, so that no program mistakes the bridge
 * for a complete Consul. Thread-safe.
 *
 * <p>If a read of the key-value store got an empty answer instead of an error, for example, applications would start without their
 * configuration.
 */
public final class ConsulBridge implements HttpBridge {
    private static final String BASE = "/v1/";
    /** The first path segments of the Consul API. The registry's own API uses none of them. */
    private static final Set<String> PARTS = Set.of(
            "acl",
            "agent",
            "catalog",
            "config",
            "connect",
            "coordinate",
            "discovery-chain",
            "event",
            "exported-services",
            "health",
            "imported-services",
            "internal",
            "kv",
            "namespace",
            "namespaces",
            "operator",
            "partition",
            "partitions",
            "peering",
            "peerings",
            "query",
            "session",
            "snapshot",
            "status",
            "txn");

    private static final int TOO_MANY_REQUESTS = 429;

    private final String datacenter;
    private final ChangeNotifier changes;
    private final Renderer renderer = new Renderer();
    private final TextCache texts;
    private final AccessRevision accessRevision = new AccessRevision();

    /**
     * Creates the bridge. {@code datacenter} is the data center name that clients see. {@code changes} has to be notified of each change
     * of the state.
     */
    public ConsulBridge(String datacenter, ChangeNotifier changes, BoundedCache cache) {
        this.texts = new TextCache(cache);
        this.datacenter = datacenter;
        this.changes = changes;
    }

    @Override
    public boolean covers(String path) {
        return path.startsWith(BASE)
                && PARTS.contains(path.substring(BASE.length()).split("/", 2)[0]);
    }

    @Override
    public CompletableFuture<BridgeResponse> answer(BridgeRequest request) {
        BridgeCaller caller = request.caller(token(request));
        String path = request.path().substring(BASE.length()).replaceFirst("/$", "");
        int slash = path.lastIndexOf('/');
        String name = URLDecoder.decode(path.substring(slash + 1).replace("+", "%2B"), StandardCharsets.UTF_8);
        if (request.method().equals("GET")) {
            switch (path) {
                case "agent/self" -> {
                    return CompletableFuture.completedFuture(response(ConsulCluster.agent(datacenter), caller));
                }
                case "status/leader" -> {
                    return ConsulCluster.leader(caller).thenApply(json -> response(json, caller));
                }
                case "status/peers" -> {
                    return ConsulCluster.peers(caller).thenApply(json -> response(json, caller));
                }
                case "catalog/datacenters" -> {
                    return CompletableFuture.completedFuture(
                            response(ConsulInstance.array(Set.of(datacenter)), caller));
                }
                case "catalog/nodes" -> {
                    return list(ConsulLists.NODES, request, caller, "");
                }
                case "catalog/services" -> {
                    return list(ConsulLists.SERVICES, request, caller, "");
                }
                default -> {
                    // The next switch handles the paths that end with a name.
                }
            }
            switch (path.substring(0, Math.max(0, slash))) {
                case "health/state" -> {
                    return list(ConsulLists.CHECKS, request, caller, name);
                }
                case "health/checks" -> {
                    return list(ConsulLists.SERVICE_CHECKS, request, caller, name);
                }
                case "health/service" -> {
                    return list(ConsulLists.HEALTH, request, caller, name);
                }
                case "catalog/service" -> {
                    return list(ConsulLists.INSTANCES, request, caller, name);
                }
                default -> {
                    // All other paths are refused.
                }
            }
        }
        throw Rejection.of(
                Reason.REASON_UNSUPPORTED,
                request.method() + " " + request.path()
                        + " is a call of Consul that this registry does not support; programs can only read and"
                        + " register services here");
    }

    /**
     * Returns the error in plain text, as Consul does. The response has the lowest blocking-query index, so that a client that sends this
     * index in its next query reads the list again. A response with status 429 has no index: the Python client does not know that status,
     * and would take an error with an index for a list.
     */
    @Override
    public BridgeResponse error(BridgeRequest request, int status, String reason) {
        return new BridgeResponse(
                status,
                BridgeResponse.TEXT,
                ByteString.copyFromUtf8(reason),
                status == TOO_MANY_REQUESTS
                        ? Map.of()
                        : headers(
                                ConsulLists.LOWEST_INDEX,
                                request.caller(Optional.empty()).contact()));
    }

    /** Returns the token of a request. Clients without a token may send an empty one. */
    public static Optional<String> token(BridgeRequest request) {
        return Stream.of(request.parameter("token"), request.header("x-consul-token"))
                .flatMap(Optional::stream)
                .filter(token -> !token.isEmpty())
                .findFirst();
    }

    private CompletableFuture<BridgeResponse> list(
            ConsulLists list, BridgeRequest request, BridgeCaller caller, String name) {
        ConsulQuery query = ConsulQuery.of(request, datacenter);
        return new BlockingQuery(list, query, name, caller, changes, renderer, texts, accessRevision, System::nanoTime)
                .start();
    }

    private static BridgeResponse response(JsonElement json, BridgeCaller caller) {
        return response(Body.of(json.toString()), ConsulLists.LOWEST_INDEX, caller.contact());
    }

    static BridgeResponse response(Body json, long index, QuorumContact contact) {
        return new BridgeResponse(200, BridgeResponse.JSON, json, headers(index, contact));
    }

    private static Map<String, String> headers(long index, QuorumContact contact) {
        return Map.of(
                "x-consul-index", Long.toString(index),
                "x-consul-knownleader", Boolean.toString(contact.silence().isZero()),
                "x-consul-lastcontact", Long.toString(contact.silence().toMillis()));
    }
}
