// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.BridgeRequest;
import dev.muster.bridge.BridgeResponse;
import dev.muster.bridge.ClientView;
import dev.muster.bridge.HttpBridge;
import dev.muster.bridge.QuorumContact;
import dev.muster.core.Rejection;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.memory.BoundedCache;
import dev.muster.response.Body;
import dev.muster.v1.Reason;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Registers and lists instances for clients of Eureka. An application is a service, and each of its instances has a lease that
 * the heartbeats renew. Thread-safe.
 *
 * <p>Eureka's list of changes ({@code apps/delta}) contains all instances here, because a queue of recent changes would differ between
 * nodes. A client adds or updates each of them. If the client still has a removed instance, the hash code of its instances differs from
 * that in the response, and it reads the whole list.
 *
 * <p>A node that is cut off from the majority refuses the list of changes. Only a client that already has a list asks for changes; after
 * an error it keeps its list and tries the other nodes. The status of the refusal is not 403 or 404, because Netflix's client would then
 * read the whole list from the same node. A client that starts asks for the whole list, and always receives it.
 *
 * <p>The service is named after the application and not after the VIP address, because heartbeats name only the application and the
 * instance.
 */
public final class EurekaBridge implements HttpBridge {
    /**
     * The status with which a node that is cut off refuses the list of changes. Not 503: Apache's HTTP client retries that at the same
     * node after a second, so a client with a short fetch interval runs out of time before it tries the next node.
     */
    private static final int CUT_OFF_STATUS = 502;

    private static final String BASE = "/eureka";
    private static final String REASON_HEADER = "x-muster-error";
    private static final int MAX_REASON_CHARS = 500;
    private static final String OMISSION = "...";

    private final EurekaLists lists;

    /** {@code cache} keeps the lists that clients share. */
    public EurekaBridge(BoundedCache cache) {
        this.lists = new EurekaLists(System::nanoTime, cache);
    }

    @Override
    public boolean covers(String path) {
        return path.equals(BASE) || path.startsWith(BASE + "/");
    }

    @Override
    public CompletableFuture<BridgeResponse> answer(BridgeRequest request) {
        EurekaPath path = EurekaPath.of(request.path().substring(BASE.length()));
        BridgeCaller caller = request.caller(BasicToken.of(request));
        return switch (request.method() + " " + path.form()) {
            case "GET apps" -> list(request, caller, path);
            case "GET apps/delta" -> changes(request, caller, path);
            case "GET apps/APP" -> CompletableFuture.completedFuture(application(request, caller, path.service()));
            case "GET apps/APP/ID" -> CompletableFuture.completedFuture(instance(request, caller, path.instance()));
            case "POST apps/APP" -> register(request, caller, path.service());
            case "PUT apps/APP/ID" ->
                new EurekaWrites(caller)
                        .renew(path.instance(), timestamp(request))
                        .thenApply(renewed -> BridgeResponse.empty(200));
            case "DELETE apps/APP/ID" ->
                new EurekaWrites(caller).cancel(path.instance()).thenApply(cancelled -> BridgeResponse.empty(200));
            case "PUT apps/APP/ID/status" ->
                new EurekaWrites(caller)
                        .override(path.instance(), EurekaStatus.parse(request.parameter("value")))
                        .thenApply(changed -> BridgeResponse.empty(200));
            case "DELETE apps/APP/ID/status" ->
                new EurekaWrites(caller)
                        .endOverride(path.instance(), request.parameter("value"))
                        .thenApply(changed -> BridgeResponse.empty(200));
            default ->
                throw Rejection.of(
                        Reason.REASON_UNSUPPORTED,
                        request.method() + " " + request.path()
                                + " is a call of Eureka that this registry does not support (expected: apps,"
                                + " apps/delta, apps/APP, apps/APP/ID or apps/APP/ID/status)");
        };
    }

    /**
     * Returns the error with its reason in a header. Only a refused registration has a body: Java clients parse the body of other
     * responses as an instance or a list before they look at the status, so with a body they would miss the 404 that tells them to
     * register again.
     */
    @Override
    public BridgeResponse error(BridgeRequest request, int status, String reason) {
        ByteString body = request.method().equals("POST") ? ByteString.copyFromUtf8(reason) : ByteString.EMPTY;
        return new BridgeResponse(status, BridgeResponse.TEXT, body, Map.of(REASON_HEADER, headerValue(reason)));
    }

    private CompletableFuture<BridgeResponse> changes(BridgeRequest request, BridgeCaller caller, EurekaPath path) {
        QuorumContact contact = caller.contact();
        return contact.isCutOff()
                ? CompletableFuture.completedFuture(error(request, CUT_OFF_STATUS, contact.problem()))
                : list(request, caller, path);
    }

    private static String headerValue(String text) {
        String ascii = text.replaceAll("[^ -~]", "?").strip();
        return ascii.length() <= MAX_REASON_CHARS
                ? ascii
                : ascii.substring(0, MAX_REASON_CHARS - OMISSION.length()) + OMISSION;
    }

    private CompletableFuture<BridgeResponse> list(BridgeRequest request, BridgeCaller caller, EurekaPath path) {
        EurekaFormat form = EurekaFormat.acceptedBy(request);
        boolean compressed = request.header("accept-encoding").orElse("").contains("gzip");
        return lists.get(caller.view(), path.namespace(), form, compressed);
    }

    private static BridgeResponse application(BridgeRequest request, BridgeCaller caller, ServiceName name) {
        ClientView view = caller.view();
        ServiceEntry service = view.service(name);
        if (service == null || service.size() == 0) {
            throw Rejection.of(Reason.REASON_NOT_FOUND, "service " + name + " has no instances");
        }
        EurekaFormat form = EurekaFormat.acceptedBy(request);
        return BridgeResponse.of(
                form.contentType(),
                Body.streamed(form.application(service, view.state().access()), 0));
    }

    private static BridgeResponse instance(BridgeRequest request, BridgeCaller caller, InstanceName name) {
        ClientView view = caller.view();
        ServiceEntry service = view.service(name.service());
        InstanceRecord instance = service == null ? null : service.instance(name.id());
        if (instance == null) {
            throw Rejection.notFound(name);
        }
        EurekaFormat form = EurekaFormat.acceptedBy(request);
        return BridgeResponse.of(
                form.contentType(),
                form.instance(instance.toInstance(), view.state().access()));
    }

    /** Answers with 204: clients take 200 for a failure. */
    private static CompletableFuture<BridgeResponse> register(
            BridgeRequest request, BridgeCaller caller, ServiceName service) {
        JsonObject posted = EurekaFormat.sentBy(request).read(request.body());
        return new EurekaWrites(caller).register(service, posted).thenApply(registered -> BridgeResponse.empty(204));
    }

    private static long timestamp(BridgeRequest request) {
        String text = request.parameter("lastDirtyTimestamp").orElse("0");
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw Rejection.invalid("lastDirtyTimestamp", text, "milliseconds since 1970");
        }
    }
}
