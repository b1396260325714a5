// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import dev.muster.client.ServiceView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Opens the instance lists of services before their first call, in an application with a cache directory. This has two reasons. The
 * client stores a list on disk only while the list is open, so an idle process would leave outdated lists to the next process. And the
 * client needs 3 s to give up on nodes that do not answer, so the first calls during an outage would wait. Thread-safe.
 */
final class PreloadedLists implements SmartInitializingSingleton {
    /** How long the start waits for the lists: a little longer than the client waits for a node before it reads the disk. */
    private static final Duration PATIENCE = Duration.ofSeconds(4);

    private final ServiceLists lists;
    private final boolean hasCache;
    /** The lists that earlier processes have used. */
    private final List<ServiceView> recent;

    private final CompletableFuture<?> arrived;

    PreloadedLists(ServiceLists lists, RecentServices services) {
        this.lists = lists;
        this.hasCache = services.isStored();
        this.recent = services.read().stream().map(lists::preload).toList();
        this.arrived = CompletableFuture.allOf(
                        recent.stream().map(ServiceView::ready).toArray(CompletableFuture<?>[]::new))
                .handle((nothing, refusal) -> true)
                .completeOnTimeout(false, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    }

    boolean hasCache() {
        return hasCache;
    }

    /** Opens the list of a service that the configuration names. Does not block. */
    void expect(String service) {
        if (hasCache) {
            lists.use(service);
        }
    }

    /** Waits for the recent lists. Spring calls this before the servers of the application start. */
    @Override
    public void afterSingletonsInstantiated() {
        await();
    }

    /** Waits until the lists of the recently used services have arrived, but no longer than 4 s after the creation of this object. */
    void await() {
        arrived.join();
    }

    /** Returns whether the list of any recently used service was read from the disk cache because no node has sent it. */
    boolean areFromDisk() {
        return recent.stream().anyMatch(ServiceView::isFromDisk);
    }

    /**
     * Returns the services whose list is open, has arrived and has instances. A caller that looks these services up therefore never
     * waits for a list.
     */
    List<String> services() {
        return lists.listed();
    }
}
