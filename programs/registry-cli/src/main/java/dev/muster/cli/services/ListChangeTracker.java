// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.cli.output.ChangeView.Kind;
import dev.muster.cli.output.ChangeView.Line;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Computes the changes between successive lists of a service. Not thread-safe. */
final class ListChangeTracker {
    private Map<String, ServiceInstance> previous = Map.of();
    private boolean hasPrevious;

    /**
     * Returns the changes since the previous list, ordered by revision. For the first list, returns all its instances.
     */
    List<Line> update(ServiceSnapshot snapshot) {
        Map<String, ServiceInstance> current = new TreeMap<>();
        snapshot.all().forEach(instance -> current.put(instance.id(), instance));
        List<Line> lines = new ArrayList<>();
        current.values()
                .forEach(instance ->
                        changed(previous.get(instance.id()), instance).ifPresent(lines::add));
        previous.values().stream()
                .filter(instance -> !current.containsKey(instance.id()))
                .map(instance -> new Line(snapshot.position().revision(), Kind.REMOVED, instance))
                .forEach(lines::add);
        lines.sort(Comparator.comparingLong(Line::revision));
        previous = current;
        hasPrevious = true;
        return lines;
    }

    private Optional<Line> changed(@Nullable ServiceInstance before, ServiceInstance current) {
        return before != null && before.equals(current)
                ? Optional.empty()
                : Optional.of(new Line(current.listing().modifyRevision(), kind(before, current), current));
    }

    private Kind kind(@Nullable ServiceInstance before, ServiceInstance current) {
        if (before == null) {
            return hasPrevious ? Kind.REGISTERED : Kind.LISTED;
        }
        return before.listing().incarnation() == current.listing().incarnation() ? Kind.UPDATED : Kind.REPLACED;
    }
}
