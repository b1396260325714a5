// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.view;

import dev.muster.client.MusterException;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.v1.Consistency;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.ReadOptions;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The views whose services the client may not read. They are subscribed again when a lookup succeeds. A subscription could not find that out,
 * because a stream keeps the access token with which it was opened. One lookup runs at a time. Confined to the event loop.
 */
final class DeniedViews {
    private static final Logger LOG = LoggerFactory.getLogger(DeniedViews.class);

    private final EventLoop loop;
    private final Duration pause;
    private final Function<LookupRequest, CompletableFuture<LookupResponse>> lookup;
    private final Runnable onPermitted;
    private final Set<LiveView> views = new LinkedHashSet<>();
    private boolean isAsking;

    /**
     * Creates an empty set.
     *
     * @param pause the time before each round of lookups
     * @param onPermitted runs after a round in which views have left this set
     */
    DeniedViews(
            EventLoop loop,
            Duration pause,
            Function<LookupRequest, CompletableFuture<LookupResponse>> lookup,
            Runnable onPermitted) {
        this.loop = loop;
        this.pause = pause;
        this.lookup = lookup;
        this.onPermitted = onPermitted;
    }

    void add(LiveView view, MusterException denial) {
        LOG.warn("the view of {} is not updated until it is permitted: {}", view.service(), denial.detail());
        views.add(view);
        scheduleRound();
        view.setProblem(denial);
        view.loadFromDisk();
    }

    void remove(LiveView view) {
        views.remove(view);
    }

    boolean contains(LiveView view) {
        return views.contains(view);
    }

    private void scheduleRound() {
        if (!isAsking && !views.isEmpty()) {
            isAsking = true;
            loop.schedule(pause, () -> askNext(List.copyOf(views).iterator(), false));
        }
    }

    private void askNext(Iterator<LiveView> round, boolean anyPermitted) {
        while (round.hasNext()) {
            LiveView view = round.next();
            if (views.contains(view)) {
                loop.whenDone(
                        lookup.apply(request(view)),
                        (answer, failure) -> loop.execute(() -> {
                            boolean isPermitted = failure == null && views.remove(view);
                            askNext(round, anyPermitted || isPermitted);
                        }));
                return;
            }
        }
        isAsking = false;
        scheduleRound();
        if (anyPermitted) {
            onPermitted.run();
        }
    }

    private static LookupRequest request(LiveView view) {
        return LookupRequest.newBuilder()
                .setNamespace(view.namespace())
                .setService(view.service())
                .setRead(ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_LOCAL))
                .build();
    }
}
