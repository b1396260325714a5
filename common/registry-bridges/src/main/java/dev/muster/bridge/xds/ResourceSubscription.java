// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.xds;

import com.google.common.base.Utf8;
import com.google.protobuf.ByteString;
import dev.muster.bridge.xds.v3.DiscoveryRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The names of one {@link ResourceType} that a client follows, and what it has received for each. Confined to one thread.
 *
 * <p>A response with listeners or clusters has to contain all names, because a missing one counts as removed. Listeners and clusters
 * depend only on the name, so they need to be sent only when names are added. A response with assignments contains those that have
 * changed. A client that repeats a request gets everything again.
 */
final class ResourceSubscription {
    /** The size at which a response with assignments is split. Clients accept messages of 4 MB. */
    private static final int MAX_RESPONSE_BYTES = 1024 * 1024;
    /** Estimated heap bytes per name, here and in {@link AssignmentCache}, without its characters. */
    private static final int NAME_BYTES = 400;
    /** How many times the characters of a name are counted: {@link AssignmentCache} can keep two further names for each subscribed one. */
    private static final int COPIES_OF_NAME = 3;
    /** The marker for a resource that the client has not received yet. It differs from all encoded endpoints. */
    private static final ByteString NOTHING = ByteString.copyFromUtf8("nothing");
    /** The marker for a received resource that never changes. */
    private static final ByteString RECEIVED = ByteString.copyFromUtf8("received");

    private final ResourceType type;
    private final Map<String, ByteString> received = new LinkedHashMap<>();
    /** Identifies the last response. A client repeats it in the requests that it sends afterwards. */
    private String nonce = "";
    /** The nonce in the last request; null before the first one. */
    private @Nullable String acknowledged;

    private long bytes;

    ResourceSubscription(ResourceType type) {
        this.type = type;
    }

    /**
     * Whether the client had received the last response when it sent a request with this nonce. If not, the client will send another
     * request. Before the first response any nonce is accepted, because some clients send one from an earlier stream.
     */
    boolean isCurrent(String requestNonce) {
        return nonce.isEmpty() || requestNonce.isEmpty() || requestNonce.equals(nonce);
    }

    int size() {
        return received.size();
    }

    /** An estimate of the memory that the names need. */
    long bytes() {
        return bytes;
    }

    /**
     * Updates the subscription to the names in a request. Returns whether the client needs a response: it lacks a resource, or it has no
     * names and has not had a response yet. A request with an outdated nonce adds no names. It does remove names, because the client has
     * already discarded their resources.
     */
    boolean follow(DiscoveryRequest request, ClientKind client) {
        Set<String> names = new LinkedHashSet<>(request.getResourceNamesList());
        if (asksAgain(request, names, client)) {
            received.replaceAll((name, resource) -> NOTHING);
        }
        acknowledged = request.getResponseNonce();
        received.keySet().retainAll(names);
        boolean isCurrent = isCurrent(request.getResponseNonce());
        if (isCurrent) {
            names.forEach(name -> received.putIfAbsent(name, NOTHING));
        }
        bytes = received.keySet().stream()
                .mapToLong(name -> NAME_BYTES + (long) COPIES_OF_NAME * Utf8.encodedLength(name))
                .sum();
        return isCurrent && isUnanswered();
    }

    /**
     * Whether the client requests its resources again. The first request with a nonce acknowledges a response. A further one with the
     * same names can only mean that the client waits for their resources, as Envoy does after a cluster has changed. Envoy may add or
     * remove other clusters in the same request.
     */
    private boolean asksAgain(DiscoveryRequest request, Set<String> names, ClientKind client) {
        return request.getResponseNonce().equals(acknowledged)
                && !request.hasErrorDetail()
                && (client == ClientKind.ENVOY || names.equals(received.keySet()));
    }

    /**
     * Whether the client still waits for a response. A client whose first request has no names has made a wildcard request, and waits for
     * a response even though that contains no resources.
     */
    private boolean isUnanswered() {
        return received.isEmpty() ? nonce.isEmpty() : received.containsValue(NOTHING);
    }

    /**
     * Returns the resources of the next response, and counts them as received; null if the client needs none.
     *
     * @param endpoints returns the current {@link AssignmentEncoder#endpoints} for a name
     */
    @Nullable
    List<ByteString> next(Function<String, ByteString> endpoints) {
        return switch (type) {
            case LISTENER -> all(RouteResources::listener);
            case CLUSTER -> all(RouteResources::cluster);
            case ASSIGNMENT -> changed(endpoints);
        };
    }

    /** Records the nonce of the response that has been sent. */
    void sent(String responseNonce) {
        nonce = responseNonce;
    }

    private @Nullable List<ByteString> all(Function<String, ByteString> resources) {
        if (!isUnanswered()) {
            return null;
        }
        List<ByteString> all = new ArrayList<>(received.size());
        for (Map.Entry<String, ByteString> entry : received.entrySet()) {
            all.add(resources.apply(entry.getKey()));
            entry.setValue(RECEIVED);
        }
        return all;
    }

    private @Nullable List<ByteString> changed(Function<String, ByteString> endpoints) {
        List<ByteString> changed = new ArrayList<>();
        int responseBytes = 0;
        for (Map.Entry<String, ByteString> entry : received.entrySet()) {
            ByteString current = endpoints.apply(entry.getKey());
            if (!current.equals(entry.getValue())) {
                ByteString resource = AssignmentEncoder.named(entry.getKey(), current);
                if (!changed.isEmpty() && responseBytes + resource.size() > MAX_RESPONSE_BYTES) {
                    break;
                }
                responseBytes += resource.size();
                changed.add(resource);
            }
            // Store it even if it is equal, so that all clients share one copy.
            entry.setValue(current);
        }
        return changed.isEmpty() ? null : changed;
    }
}
