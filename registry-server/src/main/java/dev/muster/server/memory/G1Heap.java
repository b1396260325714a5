// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.memory;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.GcInfo;
import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;

/**
 * The heap of this JVM under the garbage collector G1. It shrinks through periodic collections (JEP 346), which mark concurrently and
 * compact in short pauses. {@link System#gc} would stop a large node for so long that the others elect a new leader.
 *
 * <p>The options that this class changes are those that the JVM declares as manageable at run time. One thread at a time may use it.
 */
final class G1Heap implements ShrinkableHeap {
    private static final String INTERVAL = "G1PeriodicGCInterval";
    private static final String MIN_FREE = "MinHeapFreeRatio";
    private static final String MAX_FREE = "MaxHeapFreeRatio";

    private static final int INTERVAL_MILLIS = 500;
    private static final int FREE_PERCENT = 15;

    private final HotSpotDiagnosticMXBean options;
    private final GarbageCollectorMXBean collector;
    private final MemoryPoolMXBean eden;
    private final AtomicLong collectedEdenBytes = new AtomicLong();
    private final String normalMinFree;
    private final String normalMaxFree;

    private G1Heap(HotSpotDiagnosticMXBean options, GarbageCollectorMXBean collector, MemoryPoolMXBean eden) {
        this.options = options;
        this.collector = collector;
        this.eden = eden;
        this.normalMinFree = options.getVMOption(MIN_FREE).getValue();
        this.normalMaxFree = options.getVMOption(MAX_FREE).getValue();
    }

    /** Returns the heap, unless this JVM has another collector, or the user has configured periodic collections. */
    static Optional<G1Heap> open() {
        Optional<GarbageCollectorMXBean> collector = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(each -> each.getName().equals("G1 Young Generation"))
                .findAny();
        Optional<MemoryPoolMXBean> eden = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(each -> each.getName().equals("G1 Eden Space"))
                .findAny();
        if (collector.isEmpty() || eden.isEmpty()) {
            return Optional.empty();
        }
        HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        if (options == null || !hasDefaultPeriodicCollections(options)) {
            return Optional.empty();
        }
        G1Heap heap = new G1Heap(options, collector.get(), eden.get());
        ((NotificationEmitter) collector.get())
                .addNotificationListener((notification, context) -> heap.onCollection(notification), null, null);
        return Optional.of(heap);
    }

    private static boolean hasDefaultPeriodicCollections(HotSpotDiagnosticMXBean options) {
        try {
            VMOption interval = options.getVMOption(INTERVAL);
            return interval.isWriteable()
                    && interval.getOrigin() == VMOption.Origin.DEFAULT
                    && options.getVMOption("G1PeriodicGCInvokesConcurrent")
                            .getValue()
                            .equals("true");
        } catch (IllegalArgumentException unknownOption) {
            return false;
        }
    }

    private void onCollection(Notification notification) {
        if (notification.getType().equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
            GcInfo collection = GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData())
                    .getGcInfo();
            collectedEdenBytes.addAndGet(edenBytes(collection.getMemoryUsageBeforeGc()));
        }
    }

    private long edenBytes(Map<String, MemoryUsage> pools) {
        MemoryUsage usage = pools.get(eden.getName());
        return usage == null ? 0 : usage.getUsed();
    }

    /** Omits arrays of half a region or more, which G1 creates outside of the eden space. */
    @Override
    public long allocatedBytes() {
        return collectedEdenBytes.get() + eden.getUsage().getUsed();
    }

    @Override
    public long usedBytes() {
        return committedBytes() - Runtime.getRuntime().freeMemory();
    }

    @Override
    public long committedBytes() {
        return Runtime.getRuntime().totalMemory();
    }

    @Override
    public long collections() {
        return collector.getCollectionCount();
    }

    @Override
    public void startShrinking() {
        setFreePercent("0", Integer.toString(Math.min(FREE_PERCENT, Integer.parseInt(normalMaxFree))));
        options.setVMOption(INTERVAL, Integer.toString(INTERVAL_MILLIS));
    }

    @Override
    public void stopShrinking() {
        options.setVMOption(INTERVAL, "0");
        setFreePercent(normalMinFree, normalMaxFree);
    }

    /** Sets the bounds of the free space, in an order in which the lower one never exceeds the upper one. The JVM would refuse that. */
    private void setFreePercent(String min, String max) {
        options.setVMOption(MIN_FREE, "0");
        options.setVMOption(MAX_FREE, max);
        options.setVMOption(MIN_FREE, min);
    }
}
