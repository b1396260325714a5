// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import dev.muster.sync.kubernetes.KubernetesApi;
import dev.muster.sync.kubernetes.KubernetesException;
import dev.muster.sync.kubernetes.Slice;
import dev.muster.testing.simulation.kernel.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** An API server in virtual time. Not thread-safe. */
final class SimulatedKubernetes implements KubernetesApi {
    enum Fault {
        NONE,
        AWAY,
        NO_STORE,
        HALF_LISTS,
        SWALLOWED_WATCHES,
        CLOSED_WATCHES,
        RESTORED
    }

    private record Watch(String namespace, Consumer<Slice> receiver, CompletableFuture<String> end) {}

    private final Host host;
    private final List<Slice> history = new ArrayList<>();
    private final Map<String, Slice> slices = new TreeMap<>();
    private final List<Watch> watches = new ArrayList<>();

    Fault fault = Fault.NONE;
    Set<String> forbidden = Set.of();
    int lists;

    SimulatedKubernetes(Host host) {
        this.host = host;
    }

    void put(Slice slice) {
        history.add(slice);
        slices.put(slice.name(), slice);
        watches.removeIf(watch -> watch.end().isDone());
        watches.forEach(watch -> send(watch, slice));
    }

    void delete(String name) {
        put(slices.get(name).deleted());
    }

    private void send(Watch watch, Slice slice) {
        if (fault == Fault.NONE && slice.service().namespace().equals(watch.namespace())) {
            watch.receiver().accept(slice);
        }
    }

    @Override
    public CompletableFuture<String> list(String namespace, Consumer<Slice> receiver) {
        lists++;
        return probe(namespace).thenCompose(any -> {
            boolean isHalf = fault == Fault.HALF_LISTS;
            slices.values().stream()
                    .filter(slice -> slice.service().namespace().equals(namespace))
                    .limit(isHalf ? 1 : slices.size())
                    .forEach(receiver);
            return isHalf ? new CompletableFuture<>() : CompletableFuture.completedFuture(version());
        });
    }

    @Override
    public CompletableFuture<String> watch(
            String namespace, String version, Runnable accepted, Consumer<Slice> receiver) {
        CompletableFuture<Boolean> access = probe(namespace);
        if (access.isCompletedExceptionally() || fault == Fault.CLOSED_WATCHES) {
            return access.thenApply(any -> version);
        }
        accepted.run();
        Watch watch = new Watch(namespace, receiver, new CompletableFuture<>());
        watches.add(watch);
        history.stream().skip(Integer.parseInt(version)).forEach(slice -> send(watch, slice));
        var _ = host.schedule(Duration.ofSeconds(WATCH_SECONDS), () -> {
            if (fault != Fault.SWALLOWED_WATCHES) {
                watch.end().complete(version());
            }
        });
        return watch.end();
    }

    @Override
    public CompletableFuture<Boolean> probe(String namespace) {
        if (forbidden.contains(namespace)) {
            return CompletableFuture.failedFuture(KubernetesException.rejection("403"));
        }
        if (fault == Fault.AWAY) {
            return CompletableFuture.failedFuture(KubernetesException.outage("no connection"));
        }
        return fault == Fault.NO_STORE ? new CompletableFuture<>() : CompletableFuture.completedFuture(true);
    }

    private String version() {
        return Integer.toString(history.size());
    }
}
