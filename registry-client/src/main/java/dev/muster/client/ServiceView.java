// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A live copy of the instance list of one service. Thread-safe.
 *
 * <p>The registry sends changes as they happen. Within an epoch the view never goes back to an older revision, even if
 * it continues at another node. While no node is reachable, it keeps the last known list, and {@link #age} grows. Once
 * the first list has arrived, reading never blocks and costs as much as reading a field.
 */
public interface ServiceView extends AutoCloseable {
    /** Returns the namespace of the service. */
    String namespace();

    /** Returns the name of the service. */
    String service();

    /**
     * Returns the serving instances, ordered by id. Blocks until the first list arrives, at most for the request
     * timeout. An empty list therefore always means that the registry has no serving instance.
     *
     * @throws MusterException if the first list did not arrive in time, or the registry refused the view
     */
    default List<ServiceInstance> instances() {
        return snapshot().serving();
    }

    /** Returns the complete list with its position. Blocks and throws like {@link #instances}. */
    ServiceSnapshot snapshot();

    /** Returns the complete list, or empty before the first list has arrived. Never blocks. */
    Optional<ServiceSnapshot> current();

    /** Returns the latest revision at which the copy is known to equal the registry's list; 0 before the first list. */
    long revision();

    /**
     * Returns the time since the copy was last known to equal the registry's list. It grows while no node is reachable.
     * If the age is unknown, the result is {@link java.time.temporal.ChronoUnit#FOREVER}, which overflows
     * {@link Duration#toMillis}; {@link #knownAge} avoids that.
     */
    Duration age();

    /** Returns the {@link #age}; empty if it is unknown. */
    default Optional<Duration> knownAge() {
        return AgeConverter.known(age());
    }

    /**
     * Returns whether the list was read from the {@link MusterClient.Builder#diskCache disk cache} because no node has
     * sent one to this process yet. {@link #age} returns how old it is.
     */
    boolean isFromDisk();

    /**
     * Returns why the list is not updated at the moment, for example because no node is reachable or the token of the
     * client has expired. Empty while the registry confirms the list, and never empty after 12 s without a confirmation. A view that the client may not read keeps its last list, affects
     * no other view, and continues about 5 seconds after it is permitted.
     */
    default Optional<MusterException> problem() {
        return Optional.empty();
    }

    /**
     * Returns a future that completes with this view when the first list has arrived. It fails with a
     * {@link MusterException} if the registry refuses the view or the view is closed before.
     */
    CompletableFuture<ServiceView> ready();

    /**
     * Adds a listener for the list. It receives the current list, if there is one, and then each new list. A slow
     * listener may miss intermediate lists, but always receives the latest.
     *
     * @return a subscription; close it to remove the listener
     */
    Subscription onChange(Consumer<ServiceSnapshot> listener);

    /**
     * Returns a view of only the instances that match a {@linkplain LookupQuery#selector selector}, such as {@code !canary}. An instance
     * enters and leaves it when its metadata changes. Listeners are also called for changes of other instances. Both views share one
     * watch, so closing either closes both.
     *
     * @throws IllegalArgumentException if the text is no selector
     */
    default ServiceView select(String selector) {
        return select(InstanceSelector.parse(selector));
    }

    /** Like {@link #select(String)}, with a parsed selector. */
    default ServiceView select(InstanceSelector selector) {
        Objects.requireNonNull(selector, "selector");
        return selector.selectsAll() ? this : new SelectedView(this, selector);
    }

    /** Stops the updates. The last list remains readable. */
    @Override
    void close();
}
