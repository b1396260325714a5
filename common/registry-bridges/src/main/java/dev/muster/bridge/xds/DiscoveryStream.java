// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.xds;

import com.google.common.base.Utf8;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.ClientView;
import dev.muster.bridge.xds.v3.DiscoveryRequest;
import dev.muster.bridge.xds.v3.DiscoveryResponse;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stream of one client. It takes the next request when the last one is done, and sends only while the client reads, so nothing
 * queues up: a slow client receives fewer responses, each with the newest lists. Confined to one thread.
 */
final class DiscoveryStream {
    private static final Logger LOG = LoggerFactory.getLogger(DiscoveryStream.class);

    /** The maximum number of names in a request. That many listeners with the longest names fit into a message of 4 MB. */
    static final int MAX_NAMES = 2_000;

    private static final int MAX_LOGGED_CHARS = 1_000;

    private final BridgeCaller caller;
    private final ServerCallStreamObserver<DiscoveryResponse> client;
    private final AssignmentCache resources;
    private final Map<ResourceType, ResourceSubscription> subscriptions = new EnumMap<>(ResourceType.class);
    private String namespace = "";
    private ClientKind kind = ClientKind.GRPC;
    private long responses;
    private boolean hasRejected;

    DiscoveryStream(
            BridgeCaller caller, ServerCallStreamObserver<DiscoveryResponse> client, AssignmentCache resources) {
        this.caller = caller;
        this.client = client;
        this.resources = resources;
    }

    /** The newest state of the node. */
    RegistryState state() {
        return caller.state();
    }

    /** The number of names that the client follows. */
    int names() {
        return subscriptions.values().stream()
                .mapToInt(ResourceSubscription::size)
                .sum();
    }

    /** An estimate of the memory that these names need. */
    long bytes() {
        return subscriptions.values().stream()
                .mapToLong(ResourceSubscription::bytes)
                .sum();
    }

    /**
     * Processes a request: names to follow, the acknowledgement of a response, or both. Returns whether the client needs a response.
     *
     * @throws RuntimeException with an error of the registry if the client may not follow the names
     */
    boolean take(DiscoveryRequest request) {
        if (request.hasNode()) {
            checkLength("node.cluster", request.getNode().getCluster(), Limits.MAX_NAME_CHARS);
            namespace = request.getNode().getCluster();
            kind = ClientKind.of(request.getNode());
        }
        if (request.hasErrorDetail() && !hasRejected) {
            hasRejected = true;
            LOG.warn(
                    "an xDS client rejects a response and keeps what it had before: {}",
                    printable(request.getErrorDetail().getMessage()));
        }
        if (request.getResourceNamesCount() > MAX_NAMES) {
            throw Rejection.limit("names that an xDS client follows", MAX_NAMES);
        }
        ResourceType type = ResourceType.of(request.getTypeUrl());
        if (type == null) {
            return false;
        }
        request.getResourceNamesList()
                .forEach(name -> checkLength("resource_names", name, AssignmentCache.MAX_NAME_BYTES));
        checkNotOlder(request.getVersionInfo());
        ResourceSubscription subscription = subscriptions.computeIfAbsent(type, ResourceSubscription::new);
        if (!subscription.follow(request, kind)) {
            return false;
        }
        // Counts as a request of the client.
        var _ = caller.view();
        return true;
    }

    /** Accepts the next request. */
    void takeNext() {
        client.request(1);
    }

    /** Sends what has changed since the last response, for as long as flow control lets the stream accept messages. */
    void update() {
        if (client.isReady() && !subscriptions.isEmpty()) {
            update(caller.currentView());
        }
    }

    /** Ends the stream. */
    void fail(Throwable error) {
        client.onError(error);
    }

    /**
     * Refuses a client that has seen a newer revision than this node has, if this node is cut off from the majority. While there is no
     * majority, a client tries one node after the other, and must not replace its lists with older ones. A node that is not cut off
     * serves such a client: the node is about to catch up, or its revisions belong to a new epoch.
     */
    private void checkNotOlder(String clientVersion) {
        Long revision = Longs.tryParse(clientVersion);
        if (revision != null && revision > caller.state().revision()) {
            caller.contact().check();
        }
    }

    private static void checkLength(String field, String name, int maxBytes) {
        if (Utf8.encodedLength(name) > maxBytes) {
            throw Rejection.invalid(field, name, "at most " + maxBytes + " bytes");
        }
    }

    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), MAX_LOGGED_CHARS)).replaceAll("[^ -~]", "?");
    }

    private void update(ClientView view) {
        boolean hasSent = true;
        while (hasSent) {
            hasSent = false;
            for (Map.Entry<ResourceType, ResourceSubscription> entry : subscriptions.entrySet()) {
                hasSent |= client.isReady() && respond(entry.getKey(), entry.getValue(), view);
            }
        }
    }

    private boolean respond(ResourceType type, ResourceSubscription subscription, ClientView view) {
        List<ByteString> next = subscription.next(name -> resources.endpoints(namespace, name, kind, view));
        if (next == null) {
            return false;
        }
        responses++;
        String nonce = Long.toString(responses);
        subscription.sent(nonce);
        client.onNext(DiscoveryResponse.newBuilder()
                .setVersionInfo(Long.toString(resources.revision()))
                .addAllResources(next)
                .setTypeUrl(type.url())
                .setNonce(nonce)
                .build());
        return true;
    }
}
