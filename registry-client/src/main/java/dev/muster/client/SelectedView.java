// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The part of a view that a selector matches. It selects once for each list, so that reading stays cheap. Thread-safe. */
final class SelectedView implements ServiceView {
    private final ServiceView whole;
    private final InstanceSelector selector;
    private volatile @Nullable Selection last;

    private record Selection(ServiceSnapshot source, ServiceSnapshot selected) {}

    SelectedView(ServiceView whole, InstanceSelector selector) {
        this.whole = whole;
        this.selector = selector;
    }

    @Override
    public String namespace() {
        return whole.namespace();
    }

    @Override
    public String service() {
        return whole.service();
    }

    @Override
    public long revision() {
        return whole.revision();
    }

    @Override
    public Duration age() {
        return whole.age();
    }

    @Override
    public boolean isFromDisk() {
        return whole.isFromDisk();
    }

    @Override
    public Optional<MusterException> problem() {
        return whole.problem();
    }

    @Override
    public ServiceSnapshot snapshot() {
        return selectFrom(whole.snapshot());
    }

    @Override
    public Optional<ServiceSnapshot> current() {
        return whole.current().map(this::selectFrom);
    }

    @Override
    public CompletableFuture<ServiceView> ready() {
        return whole.ready().thenApply(arrived -> this);
    }

    @Override
    public Subscription onChange(Consumer<ServiceSnapshot> listener) {
        Objects.requireNonNull(listener, "listener");
        return whole.onChange(list -> listener.accept(selectFrom(list)));
    }

    @Override
    public void close() {
        whole.close();
    }

    // Justification: a view creates a new snapshot for each change, and comparing two long lists takes long.
    @SuppressWarnings("ReferenceEquality")
    private ServiceSnapshot selectFrom(ServiceSnapshot list) {
        Selection known = last;
        if (known == null || known.source() != list) {
            known = new Selection(list, selector.select(list));
            last = known;
        }
        return known.selected();
    }
}
