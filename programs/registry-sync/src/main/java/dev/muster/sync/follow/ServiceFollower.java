// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.follow;

import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceSummary;
import dev.muster.client.ServiceView;
import dev.muster.config.check.ServicePatterns;
import dev.muster.core.Limits;
import dev.muster.core.name.ServiceName;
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
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a view of each service that matches some patterns. The registry has no watch over all services, so this class lists them
 * regularly. A listing only adds views: what a service contains, and that it is empty, is known from its view alone. Confined to the
 * thread that calls {@link #poll}; it never blocks.
 */
public final class ServiceFollower {
    /** Maximum number of views, which leaves one watch of the client to the caller. */
    public static final int MAX_VIEWS = Limits.MAX_WATCHES_PER_STREAM - 1;

    private static final long DEFAULT_PAUSE_MILLIS = 2_000;
    private static final long MAX_PAUSE_MILLIS = 10_000;
    /** The pause between listings as a multiple of their duration, so that listings take a tenth of the time. */
    private static final int PAUSE_FACTOR = 9;

    private final MusterClient client;
    private final Supplier<CompletableFuture<List<ServiceSummary>>> lister;
    private final Predicate<ServiceName> selection;
    private final long minPauseMillis;
    private final Map<ServiceName, Followed> followed = new LinkedHashMap<>();
    /** The services whose views have changed since the last poll, each at most once. */
    private final Queue<Followed> changed = new ConcurrentLinkedQueue<>();

    private @Nullable CompletableFuture<List<ServiceSummary>> listing;
    /** When the running listing has begun, or when the next one begins. */
    private long listingMillis = Long.MIN_VALUE;

    private long lastTookMillis;
    private boolean hasListed;
    private Optional<String> problem = Optional.empty();

    private static final class Followed {
        final ServiceView view;
        final AtomicBoolean isChanged = new AtomicBoolean();
        boolean isPinned;
        boolean isReported;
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
        this(client, lister, name -> patterns.matches(name.namespace(), name.service()), DEFAULT_PAUSE_MILLIS);
    }

    /** Creates a follower of any selection, with this shortest pause between two listings. */
    public ServiceFollower(
            MusterClient client,
            Supplier<CompletableFuture<List<ServiceSummary>>> lister,
            Predicate<ServiceName> selection,
            long minPauseMillis) {
        this.client = client;
        this.lister = lister;
        this.selection = selection;
        this.minPauseMillis = minPauseMillis;
    }

    /**
     * Passes the newest instance list of each service that has changed since the last call to {@code receiver}. A view
     * is closed automatically only after its empty list has been passed on.
     */
    public void poll(long nowMillis, BiConsumer<ServiceView, ServiceSnapshot> receiver) {
        for (int left = changed.size(); left > 0; left--) {
            Followed service = changed.remove();
            service.isChanged.set(false);
            if (!service.isClosed) {
                ServiceSnapshot list = service.view.current().orElseThrow();
                service.isReported = true;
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

    /** Returns the services that are followed now. */
    public List<ServiceName> services() {
        return List.copyOf(followed.keySet());
    }

    /** Returns the view of a service, if it is followed. */
    public Optional<ServiceView> view(ServiceName name) {
        return Optional.ofNullable(followed.get(name)).map(service -> service.view);
    }

    /** Follows a service until {@link #unpin}, also if it is empty or not listed. Opens no view if this {@link #isFull}. */
    public void pin(ServiceName name) {
        if (!isFull() || followed.containsKey(name)) {
            followed.computeIfAbsent(name, this::open).isPinned = true;
        }
    }

    /** Lets the view end when its service is empty. */
    public void unpin(ServiceName name) {
        Followed service = followed.get(name);
        if (service != null) {
            service.isPinned = false;
        }
    }

    /**
     * Stops following a service at once, without first passing on an empty list. A later listing may open a new view of
     * it.
     */
    public void forget(ServiceName name) {
        Followed service = followed.remove(name);
        if (service != null) {
            service.isClosed = true;
            service.view.close();
        }
    }

    /** Whether no further service can be followed. */
    public boolean isFull() {
        return followed.size() >= MAX_VIEWS;
    }

    /** Whether a listing has succeeded, and a list of each view has been passed on, except for those that match {@code isExcused}. */
    public boolean hasReportedAll(Predicate<ServiceView> isExcused) {
        return hasListed && followed.values().stream().allMatch(each -> each.isReported || isExcused.test(each.view));
    }

    /** Processes a completed listing. Returns the pause before the next one. */
    private long finish(CompletableFuture<List<ServiceSummary>> done, long nowMillis) {
        try {
            follow(done.join(), nowMillis);
            // Use the faster of the last two listings: one slow listing indicates a cold start or a failed node, not a
            // large registry.
            long took = Math.min(lastTookMillis, nowMillis - listingMillis);
            lastTookMillis = nowMillis - listingMillis;
            return Math.max(minPauseMillis, Math.min(MAX_PAUSE_MILLIS, PAUSE_FACTOR * took));
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof MusterException failure)) {
                throw e;
            }
            problem = Optional.of("the services cannot be listed: " + failure.detail());
            return minPauseMillis;
        }
    }

    private void follow(List<ServiceSummary> services, long nowMillis) {
        problem = Optional.empty();
        hasListed = true;
        for (ServiceSummary summary : services) {
            ServiceName name = new ServiceName(summary.namespace(), summary.service());
            if (summary.instances() > 0 && selection.test(name)) {
                follow(name, nowMillis);
            }
        }
        for (Iterator<Followed> all = followed.values().iterator(); all.hasNext(); ) {
            Followed service = all.next();
            if (service.isReportedEmpty && !service.isPinned && service.listedMillis != nowMillis) {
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

    private void follow(ServiceName name, long nowMillis) {
        if (!isFull() || followed.containsKey(name)) {
            followed.computeIfAbsent(name, this::open).listedMillis = nowMillis;
        } else if (problem.isEmpty()) {
            problem = Optional.of(name.namespace() + "/" + name.service() + " is not followed (expected: at most "
                    + MAX_VIEWS + " services); select fewer services");
        }
    }

    private Followed open(ServiceName name) {
        Followed service = new Followed(client.view(name.namespace(), name.service()));
        var _ = service.view.onChange(list -> {
            if (!service.isChanged.getAndSet(true)) {
                changed.add(service);
            }
        });
        return service;
    }
}
