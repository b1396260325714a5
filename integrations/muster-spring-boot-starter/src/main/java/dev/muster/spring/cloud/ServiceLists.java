// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import dev.muster.client.MusterClient;
import dev.muster.client.Position;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;

/**
 * The instance lists of the services that the application calls. The registry sends every change, so the lists are current
 * without a further cache. Thread-safe.
 */
public final class ServiceLists implements AutoCloseable {
    /** Before the clients of other registries, which Spring Cloud asks if this one has no instances. Their default is 0. */
    static final int ORDER = -1;
    /** Beyond this number, the list that was not used for the longest time is closed. */
    private static final int MAX_LISTS = 1_000;

    private static final long PATIENCE_SECONDS = 1;

    private final MusterClient client;
    private final ApplicationEventPublisher publisher;
    private final AtomicLong changes = new AtomicLong();
    private final Map<String, ServiceList> lists = new LinkedHashMap<>(16, 0.75F, true);

    ServiceLists(MusterClient client, ApplicationEventPublisher publisher) {
        this.client = client;
        this.publisher = publisher;
    }

    /**
     * Returns the serving instances. Blocks until the first list of this service has arrived.
     *
     * @throws dev.muster.client.MusterException if no list arrives in time
     */
    public List<ServiceInstance> instances(String service) {
        ServiceList list = list(service);
        return list.convert(list.view.snapshot());
    }

    /** Returns whether a call of {@link #instances} does not block. */
    boolean isReady(String service) {
        return list(service).view.current().isPresent();
    }

    /** Returns the serving instances, or nothing before the first list has arrived. Does not block. */
    Optional<List<ServiceInstance>> current(String service) {
        ServiceList list = list(service);
        return list.view.current().map(list::convert);
    }

    /** Like {@link #current}, but waits for the first list during the first second after the first use of the service. */
    Optional<List<ServiceInstance>> soon(String service) {
        ServiceList list = list(service);
        list.patience.join();
        return list.view.current().map(list::convert);
    }

    private ServiceList list(String service) {
        synchronized (lists) {
            ServiceList list = lists.computeIfAbsent(service, name -> new ServiceList(client.view(name)));
            if (lists.size() > MAX_LISTS) {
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

    /** One list, converted once for each change. */
    private final class ServiceList {
        private final ServiceView view;
        /** Completes when the first list has arrived, was refused, or is late. */
        private final CompletableFuture<ServiceView> patience;

        private volatile @Nullable Converted converted;

        ServiceList(ServiceView view) {
            this.view = view;
            this.patience = view.ready()
                    .exceptionally(refusal -> view)
                    .completeOnTimeout(view, PATIENCE_SECONDS, TimeUnit.SECONDS);
            // Gateways read their routes again after this event.
            view.onChange(snapshot -> publisher.publishEvent(new HeartbeatEvent(this, changes.incrementAndGet())));
        }

        List<ServiceInstance> convert(ServiceSnapshot snapshot) {
            Converted known = converted;
            if (known == null || !known.position().equals(snapshot.position())) {
                known = new Converted(
                        snapshot.position(),
                        snapshot.serving().stream().map(SpringInstance::of).toList());
                converted = known;
            }
            return known.instances();
        }
    }
}
