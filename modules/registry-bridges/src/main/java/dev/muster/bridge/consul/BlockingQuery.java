// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import com.google.protobuf.ByteString;
import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.BridgeResponse;
import dev.muster.bridge.Changes;
import dev.muster.bridge.Renderer;
import dev.muster.bridge.View;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Answers a request for a list: at once, or when the list has another index than the client knows, or after the time that the
 * client wants to wait. Runs on the thread of the renderer.
 */
final class BlockingQuery {
    private final ConsulLists list;
    private final ConsulQuery query;
    private final String name;
    private final BridgeCaller caller;
    private final Changes changes;
    private final Renderer renderer;
    private final TextCache texts;
    private final CompletableFuture<BridgeResponse> response = new CompletableFuture<>();
    private final long started = System.nanoTime();

    BlockingQuery(
            ConsulLists list,
            ConsulQuery query,
            String name,
            BridgeCaller caller,
            Changes changes,
            Renderer renderer,
            TextCache texts) {
        this.list = list;
        this.query = query;
        this.name = name;
        this.caller = caller;
        this.changes = changes;
        this.renderer = renderer;
        this.texts = texts;
    }

    CompletableFuture<BridgeResponse> start() {
        // Only the first check counts as a request of the client.
        renderer.execute(() -> check(caller::view));
        return response;
    }

    private void check(Supplier<View> views) {
        if (response.isDone()) {
            return;
        }
        try {
            // Before the state is read, so that no change is missed.
            CompletableFuture<Void> change =
                    query.index() == 0 ? CompletableFuture.completedFuture(null) : changes.next();
            View view = views.get();
            long index = list.index(view, query, name);
            long left = query.maxWait().toNanos() - (System.nanoTime() - started);
            if (index != query.index() || left <= 0) {
                ByteString json = texts.get(
                        new TextCache.Key(list, query.withoutPosition(), name, view.roles()),
                        new TextCache.Version(index, view.state().access().fingerprint()),
                        () -> list.list(view, query, name));
                response.complete(ConsulBridge.response(json, index));
            } else {
                var unused = change.copy()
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
