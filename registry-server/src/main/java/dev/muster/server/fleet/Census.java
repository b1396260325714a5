// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import com.google.common.primitives.ImmutableIntArray;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.Condition;
import java.util.List;

/**
 * The numbers of each service and host, for metrics. Refers to no instance, so it can outlast its {@link VisibleFleet}. Immutable.
 *
 * @param isComplete whether it knows all losses of the last day
 */
public record Census(long revision, boolean isComplete, List<Row<ServiceName>> services, List<Row<String>> hosts) {
    /** With its counts, and with a name that the state has dropped meanwhile. */
    private static final int ROW_BYTES = 256;

    private static final int STATES = InstanceState.values().length;

    /** A service or a host. */
    public record Row<N>(N name, Condition condition, ImmutableIntArray counts) {
        // Justification: the index is never stored.
        @SuppressWarnings("EnumOrdinal")
        private static <N> Row<N> of(VisibleFleet view, Tally<N> tally) {
            int[] counts = new int[STATES];
            tally.items().forEach(item -> counts[InstanceState.of(view, item).ordinal()]++);
            counts[InstanceState.LOST.ordinal()] = tally.counts().getLost();
            return new Row<>(tally.name(), tally.condition(), ImmutableIntArray.copyOf(counts));
        }

        // Justification: the index is never stored.
        @SuppressWarnings("EnumOrdinal")
        public int count(InstanceState state) {
            return counts.get(state.ordinal());
        }
    }

    /** Counts what the caller may read. */
    public static Census of(VisibleFleet view) {
        List<Tally<ServiceName>> services = view.services(name -> true);
        return new Census(
                view.header().getRevision(),
                view.journal().coverage().getComplete(),
                services.stream().map(service -> Row.of(view, service)).toList(),
                HostList.hosts(view, services, "").stream()
                        .map(host -> Row.of(view, host))
                        .toList());
    }

    /** Counts all services, whatever the caller may read. Only totals of the result may be shown. */
    public static Census ofAll(VisibleFleet view) {
        return of(view.unrestricted());
    }

    public long heapBytes() {
        return (long) ROW_BYTES * (services.size() + hosts.size());
    }
}
