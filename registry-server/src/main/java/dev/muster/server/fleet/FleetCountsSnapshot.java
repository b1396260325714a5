// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.collect.Streams;
import com.google.common.primitives.ImmutableIntArray;
import dev.muster.core.collect.HeapBytes;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.Condition;
import java.util.List;
import java.util.Map;

/**
 * The instance counts of each service and host, for metrics. Refers to no instance, so it can outlast its {@link VisibleFleet}.
 * Immutable.
 *
 * @param isComplete whether it knows all losses of the last day
 * @param incidents the number of incidents of each kind that keepers have reported in the last hour, in the whole fleet and
 *     regardless of the caller's permissions
 */
public record FleetCountsSnapshot(
        long revision,
        boolean isComplete,
        List<Row<ServiceName>> services,
        List<Row<String>> hosts,
        Map<String, Integer> incidents) {
    /** Estimated heap bytes per row, including its list slot. Most rows share their counts. */
    private static final int ROW_BYTES = 32;

    /** Estimated heap bytes per {@link ServiceName}, without its strings. */
    private static final int NAME_BYTES = 24;

    private static final int STATES = InstanceState.values().length;

    /** The condition and the counts of one service or host. */
    public record Row<N>(N name, Condition condition, ImmutableIntArray counts) {
        // Justification: the index is never stored.
        @SuppressWarnings("EnumOrdinal")
        private static <N> Row<N> of(
                VisibleFleet view, InstanceGroupStatus<N> tally, Interner<ImmutableIntArray> shared) {
            int[] counts = new int[STATES];
            tally.items().forEach(item -> counts[InstanceState.of(view, item).ordinal()]++);
            counts[InstanceState.LOST.ordinal()] = tally.counts().getLost();
            return new Row<>(tally.name(), tally.condition(), shared.intern(ImmutableIntArray.copyOf(counts)));
        }

        // Justification: the index is never stored.
        @SuppressWarnings("EnumOrdinal")
        public int count(InstanceState state) {
            return counts.get(state.ordinal());
        }
    }

    /** Counts what the caller may read. */
    public static FleetCountsSnapshot of(VisibleFleet view) {
        List<InstanceGroupStatus<ServiceName>> services = view.services(name -> true);
        Interner<ImmutableIntArray> shared = Interners.newStrongInterner();
        return new FleetCountsSnapshot(
                view.header().getRevision(),
                view.journal().coverage().getComplete(),
                services.stream().map(service -> Row.of(view, service, shared)).toList(),
                Streams.stream(new HostTallies(view, services, ""))
                        .map(host -> Row.of(view, host, shared))
                        .toList(),
                view.journal().recentIncidents());
    }

    /** Counts all services, whatever the caller may read. Only totals of the result may be shown. */
    public static FleetCountsSnapshot ofAll(VisibleFleet view) {
        return of(view.unrestricted());
    }

    /**
     * Returns the estimated heap usage in bytes. It includes the names of the services and hosts, because the census may retain
     * them after the registry state has dropped them.
     */
    public long heapBytes() {
        long bytes = (long) ROW_BYTES * (services.size() + hosts.size());
        for (Row<ServiceName> row : services) {
            bytes += (long) NAME_BYTES
                    + HeapBytes.name(row.name().namespace())
                    + HeapBytes.name(row.name().service());
        }
        return bytes
                + hosts.stream().mapToLong(row -> HeapBytes.name(row.name())).sum();
    }
}
