// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.kubernetes;

import dev.muster.core.name.ServiceName;
import dev.muster.sync.sites.Site;
import dev.muster.sync.sites.SiteFailure;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists and watches the slices of one namespace, or of all. Only a whole list or an event changes what it knows; after a failure it lists again.
 * Confined to the thread that calls {@link #poll}, which never blocks.
 *
 * <p>It keeps one watch open, and asks for one slice every 5 s. A list that breaks off, takes over a minute, or is too
 * large is not used at all; the next attempts follow with pauses of up to 10 s. It lists everything about every five
 * minutes, which corrects the copies after a restore of etcd.
 */
final class NamespaceFollower {
    static final long LIST_TIMEOUT_MILLIS = 60_000;

    private static final long WATCH_TIMEOUT_MILLIS = (KubernetesApi.WATCH_SECONDS + 5) * 1_000L;
    private static final long PROBE_MILLIS = 5_000;
    private static final long PROBE_TIMEOUT_MILLIS = 8_000;

    /**
     * The time between full lists. They are needed because, after a restore of etcd, a watch from a later version is
     * accepted but delivers nothing.
     */
    private static final long RELIST_MILLIS = 300_000;

    /** A watch that ends sooner than this counts as failed: a server can refuse a version by closing each watch at once. */
    private static final long MIN_WATCH_MILLIS = 2_000;

    private static final long MIN_PAUSE_MILLIS = 250;
    private static final long MAX_PAUSE_MILLIS = 10_000;

    /** A running call. */
    private record Call<T>(String name, CompletableFuture<T> future, long start, long timeout) {
        /** Returns the result, or empty while the call runs. Throws if it has failed or timed out. */
        Optional<T> result(long now) {
            if (now - start >= timeout && future.cancel(false)) {
                throw KubernetesException.outage(
                        "the API server has not finished a " + name + " within " + timeout / 1000 + " s");
            }
            try {
                return future.isDone() ? Optional.of(future.join()) : Optional.empty();
            } catch (CompletionException e) {
                throw e.getCause() instanceof KubernetesException failure ? failure : e;
            }
        }
    }

    private final Site site;
    private final String namespace;
    private final KubernetesApi api;
    private final SliceBudget budget;
    private final Map<ServiceName, ServicePods> services = new TreeMap<>();

    private SliceTable table;
    private @Nullable Call<String> list;
    private @Nullable Call<String> watch;
    private @Nullable Call<Boolean> probe;
    private AtomicBoolean isWatchAccepted = new AtomicBoolean();
    private long nextList;
    private long nextProbe;
    private long pause = MIN_PAUSE_MILLIS;
    private OptionalLong confirmedAt = OptionalLong.empty();
    private Optional<SiteFailure> failure = Optional.empty();
    private boolean hasLastWatchFailed;
    private Optional<SiteFailure> lastingWatchFailure = Optional.empty();

    NamespaceFollower(Site site, String namespace, KubernetesApi api, SliceBudget budget) {
        this.site = site;
        this.namespace = namespace;
        this.api = api;
        this.budget = budget;
        this.table = new SliceTable(site::selects, budget);
    }

    /** Advances the list, watch and probe, and reports each changed Service to {@code changed}. The time begins at 0. */
    void poll(long now, Consumer<ServiceName> changed) {
        if (list != null) {
            pollList(list, now, changed);
        } else if (watch != null) {
            pollWatch(watch, now, changed);
        } else if (now >= nextList) {
            table.close();
            table = new SliceTable(site::selects, budget);
            list = new Call<>("list", api.list(namespace, table::put), now, LIST_TIMEOUT_MILLIS);
        }
        pollProbe(now);
    }

    private void pollList(Call<String> call, long now, Consumer<ServiceName> changed) {
        try {
            call.result(now).ifPresent(version -> {
                list = null;
                Map<ServiceName, List<Slice>> all = table.takeChanges();
                services.keySet().forEach(known -> all.putIfAbsent(known, List.of()));
                publish(all, changed);
                confirm(call.start());
                nextList = now + RELIST_MILLIS;
                nextProbe = call.start() + PROBE_MILLIS;
                beginWatch(version, now);
            });
        } catch (KubernetesException e) {
            list = null;
            // The list has failed too, so the fault is not specific to watches.
            forgetWatchFailures();
            listLater(e, now);
        }
    }

    private void beginWatch(String version, long now) {
        AtomicBoolean isAccepted = new AtomicBoolean();
        isWatchAccepted = isAccepted;
        watch = new Call<>(
                "watch",
                api.watch(namespace, version, () -> isAccepted.set(true), table::put),
                now,
                WATCH_TIMEOUT_MILLIS);
    }

    private void pollWatch(Call<String> call, long now, Consumer<ServiceName> changed) {
        publish(table.takeChanges(), changed);
        boolean hasLasted = now - call.start() >= MIN_WATCH_MILLIS;
        if (now - call.start() >= MAX_PAUSE_MILLIS) {
            pause = MIN_PAUSE_MILLIS;
        }
        try {
            call.result(now).ifPresent(version -> {
                if (!hasLasted) {
                    throw KubernetesException.outage("the API server or a proxy ends watches at once");
                }
                watch = null;
                forgetWatchFailures();
                if (now < nextList) {
                    beginWatch(version, now);
                }
            });
        } catch (KubernetesException e) {
            watch = null;
            // Report only repeated failures. A single one is normal: the version of an idle namespace expires.
            lastingWatchFailure = hasLastWatchFailed ? Optional.of(e.failure()) : Optional.empty();
            hasLastWatchFailed = true;
            listLater(e, now);
        }
    }

    private void forgetWatchFailures() {
        hasLastWatchFailed = false;
        lastingWatchFailure = Optional.empty();
    }

    private void listLater(KubernetesException cause, long now) {
        table.close();
        failure = Optional.of(cause.failure());
        nextList = now + pause;
        pause = Math.min(2 * pause, MAX_PAUSE_MILLIS);
    }

    /**
     * Periodically confirms that the server can still read its store. A quiet watch proves nothing, because it also
     * works while the server has lost its store. A failed probe leaves the watch open, to spare the server a list.
     */
    private void pollProbe(long now) {
        boolean isWatching = watch != null && isWatchAccepted.get();
        Call<Boolean> call = probe;
        if (call == null) {
            if (isWatching && now >= nextProbe) {
                nextProbe = now + PROBE_MILLIS;
                probe = new Call<>("list", api.probe(namespace), now, PROBE_TIMEOUT_MILLIS);
            }
            return;
        }
        try {
            if (call.result(now).isPresent()) {
                probe = null;
                if (isWatching) {
                    confirm(now);
                }
            }
        } catch (KubernetesException e) {
            probe = null;
            failure = Optional.of(e.failure());
        }
    }

    private void confirm(long time) {
        confirmedAt = OptionalLong.of(time);
        failure = Optional.empty();
    }

    private void publish(Map<ServiceName, List<Slice>> changes, Consumer<ServiceName> changed) {
        changes.forEach((service, slices) -> {
            ServicePods pods = ServicePods.of(
                    service, slices, site.kubernetes().orElseThrow().family());
            ServicePods former = slices.isEmpty() ? services.remove(service) : services.put(service, pods);
            if (!pods.equals(former)) {
                changed.accept(service);
            }
        });
    }

    /** Returns the Services as they were last seen. */
    Map<ServiceName, ServicePods> services() {
        return Collections.unmodifiableMap(services);
    }

    OptionalLong confirmedAt() {
        return confirmedAt;
    }

    /** Returns the last failure since the pods were last confirmed to be current. */
    Optional<SiteFailure> failure() {
        return failure;
    }

    /** Returns why the pods are out of date: they were not confirmed after {@code due}, or watches keep failing. */
    Optional<String> delay(long due) {
        if (confirmedAt.orElse(0) <= due || (confirmedAt.isEmpty() && failure.isPresent())) {
            return Optional.of(describe(namespace) + " cannot be read, so its pods stay as last seen: "
                    + failure.map(SiteFailure::text).orElse("no answer"));
        }
        return lastingWatchFailure.map(
                cause -> describe(namespace) + " cannot be watched, so changes arrive late: " + cause.text());
    }

    static String describe(String namespace) {
        return namespace.equals(KubernetesApi.EVERYWHERE) ? "the cluster" : "the namespace " + namespace;
    }
}
