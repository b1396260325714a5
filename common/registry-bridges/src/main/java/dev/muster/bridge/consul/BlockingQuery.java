// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.BridgeResponse;
import dev.muster.bridge.ChangeNotifier;
import dev.muster.bridge.ClientView;
import dev.muster.bridge.QuorumContact;
import dev.muster.bridge.Renderer;
import dev.muster.response.Body;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A Consul blocking query: answers at once, or when the index of the list differs from the client's, or when the client's wait time is
 * over. A node that is cut off from the majority ends the wait early, so that the client learns of the lost contact. Runs on the thread
 * of the renderer.
 *
 * <p>A Consul server without a leader answers with an error, unless the request has the parameter {@code stale}. Most clients do not send
 * it, and they know only one address, so only a load balancer can move them to another node. A node that is cut off therefore answers
 * them with its possibly outdated list.
 */
final class BlockingQuery {
    /**
     * The longest wait at a node that is cut off. It is not zero, because a client that has no other node would then poll in a tight
     * loop.
     */
    private static final Duration CUT_OFF_WAIT = Duration.ofSeconds(5);

    private final ConsulLists list;
    private final ConsulQuery query;
    private final String name;
    private final BridgeCaller caller;
    private final ChangeNotifier changes;
    private final Renderer renderer;
    private final TextCache texts;
    private final AccessRevision accessRevision;
    private final LongSupplier nanos;
    private final CompletableFuture<BridgeResponse> response = new CompletableFuture<>();
    private final long started;

    BlockingQuery(
            ConsulLists list,
            ConsulQuery query,
            String name,
            BridgeCaller caller,
            ChangeNotifier changes,
            Renderer renderer,
            TextCache texts,
            AccessRevision accessRevision,
            LongSupplier nanos) {
        this.list = list;
        this.query = query;
        this.name = name;
        this.caller = caller;
        this.changes = changes;
        this.renderer = renderer;
        this.texts = texts;
        this.accessRevision = accessRevision;
        this.nanos = nanos;
        this.started = nanos.getAsLong();
    }

    CompletableFuture<BridgeResponse> start() {
        // Only the first check counts as a request of the client.
        renderer.execute(() -> check(caller::view));
        return response;
    }

    private Duration maxWait(QuorumContact contact) {
        return contact.isCutOff() && query.maxWait().compareTo(CUT_OFF_WAIT) > 0 ? CUT_OFF_WAIT : query.maxWait();
    }

    private void check(Supplier<ClientView> views) {
        if (response.isDone()) {
            return;
        }
        try {
            // Subscribe before the state is read, so that no change is missed.
            CompletableFuture<Void> change =
                    query.index() == 0 ? CompletableFuture.completedFuture(null) : changes.next();
            ClientView view = views.get();
            QuorumContact contact = caller.contact();
            if (query.consistent()) {
                contact.check();
            }
            long index = list.index(view, query, name, accessRevision.of(view.state()));
            long left = maxWait(contact).toNanos() - (nanos.getAsLong() - started);
            if (index != query.index() || left <= 0) {
                Body json = texts.get(
                        new TextCache.Key(list, query.withoutPosition(), name, view.roles()),
                        new TextCache.Version(index, view.state().access().fingerprint()),
                        () -> list.list(view, query, name));
                response.complete(ConsulBridge.response(json, index, contact));
            } else {
                var _ = change.copy()
                        .completeOnTimeout(null, left, TimeUnit.NANOSECONDS)
                        .thenRunAsync(() -> check(caller::currentView), renderer)
                        .whenComplete((checked, failure) -> {
                            // The renderer refuses work when too many clients wait.
                            if (failure != null) {
                                response.completeExceptionally(failure);
                            }
                        });
            }
        } catch (RuntimeException | Error failure) {
            response.completeExceptionally(failure);
        }
    }
}
