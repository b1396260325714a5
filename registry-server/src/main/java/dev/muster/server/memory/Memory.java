// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.memory;

import dev.muster.core.RegistryState;
import dev.muster.core.catalog.ServiceEntry;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * What a node knows about memory. Immutable.
 *
 * @param heap its own heap
 * @param smallestHeapBytes the smallest heap of the members that have answered it; 0 before the first check
 */
public record Memory(Heap heap, long smallestHeapBytes) {
    public static final Memory UNKNOWN = new Memory(new Heap(0, 0), 0);

    /** The quota that follows from the heaps. */
    public long defaultQuota() {
        return HeapShares.defaultQuota(smallestHeapBytes);
    }

    /** Returns the services that take the most memory, the largest first. */
    public static List<ServiceEntry> largestServices(RegistryState state, int count) {
        Comparator<ServiceEntry> bySize = Comparator.comparingLong(ServiceEntry::heapBytes);
        PriorityQueue<ServiceEntry> largest = new PriorityQueue<>(bySize);
        for (ServiceEntry service : state.catalog().services()) {
            if (service.size() > 0 && (largest.size() < count || bySize.compare(service, largest.element()) > 0)) {
                largest.add(service);
                if (largest.size() > count) {
                    largest.remove();
                }
            }
        }
        return largest.stream()
                .sorted(bySize.reversed().thenComparing(ServiceEntry::name))
                .toList();
    }
}
