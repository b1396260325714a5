// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import dev.muster.client.InstanceSelector;
import dev.muster.client.MusterClient;
import dev.muster.client.Position;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * The instance lists of the services that the application calls. The registry sends every change, so the lists are current
 * without a further cache. Changes of the lists that the application has read are reported. Thread-safe.
 */
public final class ServiceLists implements AutoCloseable {
    /**
     * The order of Muster's discovery clients: before those of other registries, whose default is 0. Spring Cloud asks those if
     * Muster has no instances.
     */
    static final int ORDER = -1;
    /**
     * The maximum number of open lists. It is high because a gateway that derives its routes from discovery reads the lists of all
     * services. A node sends at most 16,384 lists to one client.
     */
    static final int MAX_LISTS = 10_000;

    private static final long PATIENCE_SECONDS = 1;

    private final MusterClient client;
    private final Function<String, InstanceSelector> selectors;
    private final int maxLists;
    private final Runnable onChange;
    private final Consumer<String> onUse;
    private final Map<String, ServiceList> lists = new LinkedHashMap<>(16, 0.75F, true);

    private volatile boolean missesChanges;

    /**
     * Creates an empty cache of lists. Beyond {@code maxLists}, the least recently used list is closed.
     *
     * @param onUse receives the service at each use of a list that has arrived, and must not block
     */
    ServiceLists(
            MusterClient client,
            Function<String, InstanceSelector> selectors,
            int maxLists,
            Runnable onChange,
            Consumer<String> onUse) {
        this.onUse = onUse;
        this.client = client;
        this.selectors = selectors;
        this.maxLists = maxLists;
        this.onChange = onChange;
    }

    /**
     * Returns the serving instances that the selector matches. Blocks until the first list of this service has arrived.
     *
     * @throws dev.muster.client.MusterException if no list arrives in time
     */
    public List<ServiceInstance> instances(String service) {
        ServiceList list = list(service);
        try {
            var unused = list.view.snapshot();
        } finally {
            list.changes.beforeRead();
        }
        return list.convert(list.view.snapshot());
    }

    /**
     * Returns whether the service's list has arrived and has serving instances, whether or not the selector matches them. Does not
     * block.
     */
    boolean isListed(String service) {
        return list(service)
                .whole
                .current()
                .filter(list -> !list.serving().isEmpty())
                .isPresent();
    }

    /**
     * Applies the service's selector to the instances that Spring Cloud has found in any registry. If the selector matches nothing in
     * Muster, Spring Cloud asks the other registries, which may list the very instances that the selector has excluded. For instances
     * of other registries, version and zone are taken from the metadata.
     *
     * <p>Like {@link #soon}, this waits up to a second for Muster's first list, because Spring Cloud's reactive client takes the
     * answer of the fastest registry.
     */
    List<ServiceInstance> select(String service, List<ServiceInstance> found) {
        InstanceSelector selector = selectors.apply(service);
        if (selector.selectsAll()) {
            return found;
        }
        list(service).patience.join();
        if (isListed(service)) {
            return current(service).orElse(List.of());
        }
        return found.stream()
                .filter(instance -> {
                    Map<String, String> metadata = Objects.requireNonNullElse(instance.getMetadata(), Map.of());
                    return selector.matches(
                            metadata, metadata.getOrDefault("version", ""), metadata.getOrDefault("zone", ""));
                })
                .toList();
    }

    /** Returns whether a call of {@link #select} does not block. */
    boolean selectsAtOnce(String service) {
        return selectors.apply(service).selectsAll() || list(service).patience.isDone();
    }

    /** Returns whether a list was ever closed because too many were open. Changes of a closed list are not reported. */
    boolean missesChanges() {
        return missesChanges;
    }

    /** Returns whether a call of {@link #instances} does not block. */
    boolean isReady(String service) {
        return list(service).view.current().isPresent();
    }

    /** Returns the serving instances, or nothing before the first list has arrived. Does not block. */
    Optional<List<ServiceInstance>> current(String service) {
        return list(service).read();
    }

    /** Like {@link #current}, but waits for the first list during the first second after the first use of the service. */
    Optional<List<ServiceInstance>> soon(String service) {
        ServiceList list = list(service);
        list.patience.join();
        return list.read();
    }

    /** Returns the services of the open lists that have instances. Does not block. */
    List<String> listed() {
        synchronized (lists) {
            return lists.values().stream()
                    .flatMap(list -> list.whole.current().stream())
                    .flatMap(list -> list.all().stream().limit(1))
                    .map(instance -> instance.service())
                    .distinct()
                    .sorted()
                    .toList();
        }
    }

    /** Opens the list of a service without reporting the service as used. Returns the view of all its instances, without the selector. */
    ServiceView preload(String service) {
        return open(service).whole;
    }

    /** Opens a list, as a first call does. Does not block. */
    void use(String service) {
        var unused = list(service);
    }

    private ServiceList list(String service) {
        ServiceList list = open(service);
        if (list.whole.current().isPresent()) {
            onUse.accept(service);
        } else if (!list.isAwaited.getAndSet(true)) {
            var unused = list.whole.ready().thenRun(() -> onUse.accept(service));
        }
        return list;
    }

    private ServiceList open(String service) {
        synchronized (lists) {
            ServiceList list =
                    lists.computeIfAbsent(service, name -> new ServiceList(client.view(name), selectors.apply(name)));
            if (lists.size() > maxLists) {
                missesChanges = true;
                Iterator<ServiceList> oldestFirst = lists.values().iterator();
                oldestFirst.next().view.close();
                oldestFirst.remove();
            }
            return list;
        }
    }

    @Override
    public void close() {
        synchronized (lists) {
            lists.values().forEach(list -> list.view.close());
            lists.clear();
        }
    }

    private record Converted(Position position, List<ServiceInstance> instances) {}

    /** The instance list of one service. Its conversion to Spring Cloud's types is cached until the list changes. */
    private final class ServiceList {
        private final ServiceView whole;
        private final ServiceView view;
        /** Completes when the first list has arrived, was refused, or is late. */
        private final CompletableFuture<ServiceView> patience;

        /** Whether the list was used before it had arrived. */
        private final AtomicBoolean isAwaited = new AtomicBoolean();

        private final ChangeDetector<?> changes = new ChangeDetector<>(this::serving, Object::equals, onChange);

        private volatile @Nullable Converted converted;

        ServiceList(ServiceView whole, InstanceSelector selector) {
            this.whole = whole;
            this.view = whole.select(selector);
            this.patience = view.ready()
                    .exceptionally(refusal -> view)
                    .completeOnTimeout(view, PATIENCE_SECONDS, TimeUnit.SECONDS);
            view.onChange(snapshot -> changes.afterWrite());
        }

        Optional<List<dev.muster.client.ServiceInstance>> serving() {
            return view.current().map(ServiceSnapshot::serving);
        }

        Optional<List<ServiceInstance>> read() {
            changes.beforeRead();
            return view.current().map(this::convert);
        }

        List<ServiceInstance> convert(ServiceSnapshot snapshot) {
            Converted known = converted;
            if (known == null || !known.position().equals(snapshot.position())) {
                known = new Converted(
                        snapshot.position(),
                        snapshot.serving().stream()
                                .map(SpringInstanceConverter::of)
                                .toList());
                converted = known;
            }
            return known.instances();
        }
    }
}
