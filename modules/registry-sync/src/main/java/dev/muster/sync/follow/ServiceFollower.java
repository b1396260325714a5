// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.follow;

import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceSummary;
import dev.muster.client.ServiceView;
import dev.muster.config.check.ServicePatterns;
import dev.muster.core.Limits;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a view of each service that matches some patterns. The registry has no watch over all services, so this class lists them
 * regularly. A listing only adds views: what a service contains, and that it is empty, is known from its view alone. Confined to the
 * thread that calls {@link #poll}; it never blocks.
 */
public final class ServiceFollower {
    /** Leaves one watch of the client to the caller. */
    private static final int MAX_VIEWS = Limits.MAX_WATCHES_PER_STREAM - 1;

    private static final long MIN_PAUSE_MILLIS = 2_000;
    private static final long MAX_PAUSE_MILLIS = 10_000;
    /** Listings take a tenth of the time. */
    private static final int PAUSE_FACTOR = 9;

    private final MusterClient client;
    private final Supplier<CompletableFuture<List<ServiceSummary>>> lister;
    private final ServicePatterns patterns;
    private final Map<Name, Followed> followed = new LinkedHashMap<>();
    /** Has each view at most once. */
    private final Queue<Followed> changed = new ConcurrentLinkedQueue<>();

    private @Nullable CompletableFuture<List<ServiceSummary>> listing;
    /** When the running listing has begun, or when the next one begins. */
    private long listingMillis = Long.MIN_VALUE;

    private long lastTookMillis;
    private Optional<String> problem = Optional.empty();

    private record Name(String namespace, String service) {}

    private static final class Followed {
        final ServiceView view;
        final AtomicBoolean isChanged = new AtomicBoolean();
        boolean isReportedEmpty;
        boolean isClosed;
        long listedMillis;

        Followed(ServiceView view) {
            this.view = view;
        }
    }

    /** Creates a follower. {@code lister} starts a listing of all services. The views end with the client. */
    public ServiceFollower(
            MusterClient client, Supplier<CompletableFuture<List<ServiceSummary>>> lister, ServicePatterns patterns) {
        this.client = client;
        this.lister = lister;
        this.patterns = patterns;
    }

    /** Passes on the newest list of each service that has changed since the last call. The last list of a view is an empty one. */
    public void poll(long nowMillis, BiConsumer<ServiceView, ServiceSnapshot> receiver) {
        for (int left = changed.size(); left > 0; left--) {
            Followed service = changed.remove();
            service.isChanged.set(false);
            if (!service.isClosed) {
                ServiceSnapshot list = service.view.current().orElseThrow();
                service.isReportedEmpty = list.all().isEmpty();
                receiver.accept(service.view, list);
            }
        }
        if (listing == null && nowMillis >= listingMillis) {
            listingMillis = nowMillis;
            listing = lister.get();
        } else if (listing != null && listing.isDone()) {
            listingMillis = nowMillis + finish(listing, nowMillis);
            listing = null;
        }
    }

    /** Returns why some services may not be followed. */
    public Optional<String> problem() {
        return problem;
    }

    /** Returns the pause before the next listing. */
    private long finish(CompletableFuture<List<ServiceSummary>> done, long nowMillis) {
        try {
            follow(done.join(), nowMillis);
            // A single slow listing shows a cold start or a failed node, and no large registry.
            long took = Math.min(lastTookMillis, nowMillis - listingMillis);
            lastTookMillis = nowMillis - listingMillis;
            return Math.max(MIN_PAUSE_MILLIS, Math.min(MAX_PAUSE_MILLIS, PAUSE_FACTOR * took));
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof MusterException failure)) {
                throw e;
            }
            problem = Optional.of("the services cannot be listed: " + failure.detail());
            return MIN_PAUSE_MILLIS;
        }
    }

    private void follow(List<ServiceSummary> services, long nowMillis) {
        problem = Optional.empty();
        for (ServiceSummary summary : services) {
            if (summary.instances() > 0 && patterns.matches(summary.namespace(), summary.service())) {
                follow(new Name(summary.namespace(), summary.service()), nowMillis);
            }
        }
        for (Iterator<Followed> all = followed.values().iterator(); all.hasNext(); ) {
            Followed service = all.next();
            if (service.isReportedEmpty && service.listedMillis != nowMillis) {
                service.isClosed = true;
                service.view.close();
                all.remove();
            } else if (problem.isEmpty()) {
                ServiceView view = service.view;
                problem = view.problem()
                        .map(cause -> "no list of " + view.namespace() + "/" + view.service() + ": " + cause.detail());
            }
        }
    }

    private void follow(Name name, long nowMillis) {
        if (followed.size() < MAX_VIEWS || followed.containsKey(name)) {
            followed.computeIfAbsent(name, this::open).listedMillis = nowMillis;
        } else if (problem.isEmpty()) {
            problem = Optional.of(name.namespace() + "/" + name.service() + " is not followed (expected: at most "
                    + MAX_VIEWS + " services); select fewer services");
        }
    }

    private Followed open(Name name) {
        Followed service = new Followed(client.view(name.namespace(), name.service()));
        var unused = service.view.onChange(list -> {
            if (!service.isChanged.getAndSet(true)) {
                changed.add(service);
            }
        });
        return service;
    }
}
