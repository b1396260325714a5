// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.memory;

import dev.muster.core.Quota;
import dev.muster.core.RegistryState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes a quota or a heap that is nearly full, for the status of a node. Stateless. */
public final class MemoryWarnings {
    private static final int WARNING_PERCENT = 70;
    private static final int NAMED_SERVICES = 3;
    private static final int NAMED_NAMESPACES = 3;

    private MemoryWarnings() {}

    /** Returns the memory warnings of a node. Only the leader warns about the quota, so that the cluster status has that warning once. */
    public static List<String> of(RegistryState state, Memory memory, boolean leads) {
        return Stream.concat(ofQuotas(state, memory, leads).stream(), ofHeap(state, memory).stream())
                .toList();
    }

    /** Returns those of the warnings that concern the quotas. */
    public static List<String> ofQuotas(RegistryState state, Memory memory, boolean leads) {
        List<String> warnings = new ArrayList<>();
        Quota quota = state.quota();
        if (leads && isHigh(state.usedBytes(), quota.bytes())) {
            warnings.add("the memory quota is " + use(state.usedBytes(), quota.bytes())
                    + ", and growth beyond it is refused" + largestServices(state)
                    + "; remove what is not needed, or " + quota.howToRaise());
        }
        if (leads) {
            fullNamespaces(state).ifPresent(warnings::add);
        }
        return warnings;
    }

    /** Returns those of the warnings that concern the heap. */
    public static List<String> ofHeap(RegistryState state, Memory memory) {
        List<String> warnings = new ArrayList<>();
        Heap heap = memory.heap();
        if (isHigh(heap.usedBytes(), heap.maxBytes())) {
            warnings.add("its heap is " + use(heap.usedBytes(), heap.maxBytes()) + largestServices(state)
                    + "; restart the node with a larger heap (MUSTER_HEAP)");
        }
        HeapShares.shortage(state.estimatedBytes(), heap.maxBytes()).ifPresent(warnings::add);
        return warnings;
    }

    private static Optional<String> fullNamespaces(RegistryState state) {
        List<String> full = new ArrayList<>();
        for (String namespace : state.shares().limited()) {
            long used = state.catalog().namespaces().of(namespace);
            long limit = state.shares().quotaOf(namespace).bytes();
            if (isHigh(used, limit) && full.size() < NAMED_NAMESPACES) {
                full.add(namespace + " (" + used * 100 / limit + " %)");
            }
        }
        return full.isEmpty()
                ? Optional.empty()
                : Optional.of("the quota of a namespace is nearly full"
                        + (state.access().isOpen() ? ": " + String.join(", ", full) : "")
                        + "; see 'muster quota get --by namespace'");
    }

    private static boolean isHigh(long used, long limit) {
        return limit > 0 && used * 100 >= limit * WARNING_PERCENT;
    }

    private static String use(long used, long limit) {
        return used * 100 / limit + " % full (" + Quota.text(used) + " of " + Quota.text(limit) + ")";
    }

    /** Names the largest services, but only if everybody may read them, because the status of a node is public. */
    private static String largestServices(RegistryState state) {
        if (!state.access().isOpen()) {
            return ": 'muster quota get' names the largest services";
        }
        String names = Memory.largestServices(state, NAMED_SERVICES).stream()
                .map(service -> service.name() + " (" + Quota.text(service.heapBytes()) + ")")
                .collect(Collectors.joining(", "));
        return names.isEmpty() ? "" : ": the largest services are " + names;
    }
}
