// SPDX-License-Identifier: Apache-2.0
package dev.muster.leaking;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A service whose leak a request switches on, so that the next process has none. The system property {@code orders.leak} makes each
 * process leak, and has the seconds until its heap is full. {@code orders.place} is "bean", "static" or "thread". Thread-safe.
 */
final class Orders {
    private static final int MEGABYTE = 1 << 20;
    private static final int ORDER_BYTES = 4096;
    private static final int BUFFER_MEGABYTES = 8;
    private static final Duration SLOW_CALL = Duration.ofSeconds(5);

    /** Large, so that other threads mostly find memory: a JVM has stack traces only for its first few errors. */
    private static final int CHUNK_MEGABYTES = 4;

    private static final Map<Long, byte[]> BY_NUMBER = new HashMap<>();
    private static final ThreadLocal<List<byte[]>> OF_THREAD = ThreadLocal.withInitial(ArrayList::new);

    private final List<byte[]> kept = new ArrayList<>();
    private final List<byte[]> buffers = new ArrayList<>();
    private double ordersPerNano;
    private long leakStart;
    private long leaked;

    /** Returns the body of the response. Only the path {@code /} leaks. */
    String answer(String path, String query) {
        return switch (path) {
            case "/" -> order();
            case "/leak" -> leakWithin(Duration.ofSeconds(Long.parseLong(query)));
            case "/flood" -> flood();
            case "/slow" -> slow();
            case "/heap" ->
                ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                        .getVMOption("MaxHeapSize")
                        .getValue();
            case "/ready", "/alive" -> "ok";
            default -> throw new IllegalArgumentException("path: " + path);
        };
    }

    /** Needs this much heap until it returns. */
    synchronized void load(int megabytes) {
        try {
            allocate(buffers, megabytes);
        } finally {
            buffers.clear();
        }
    }

    private static String slow() {
        try {
            Thread.sleep(SLOW_CALL.toMillis());
            return "ok";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** The leak follows the clock, so that its speed does not depend on the number of calls. */
    private synchronized String order() {
        Long seconds = Long.getLong("orders.leak");
        if (ordersPerNano == 0 && seconds != null) {
            leakWithin(Duration.ofSeconds(seconds));
        }
        double due = (System.nanoTime() - leakStart) * ordersPerNano;
        for (; leaked < due; leaked++) {
            switch (System.getProperty("orders.place", "bean")) {
                case "static" -> BY_NUMBER.put(leaked, new byte[ORDER_BYTES]);
                case "thread" -> OF_THREAD.get().add(new byte[ORDER_BYTES]);
                default -> kept.add(new byte[ORDER_BYTES]);
            }
        }
        return "ok";
    }

    private synchronized String leakWithin(Duration time) {
        ManagementFactory.getMemoryMXBean().gc();
        Runtime jvm = Runtime.getRuntime();
        long free = jvm.maxMemory() - jvm.totalMemory() + jvm.freeMemory();
        ordersPerNano = (double) free / ORDER_BYTES / time.toNanos();
        leakStart = System.nanoTime();
        return "ok";
    }

    /** Fills the heap for good. Only the buffers become free, which leaves room to log the error. */
    private synchronized String flood() {
        try {
            allocate(buffers, BUFFER_MEGABYTES);
            allocate(kept, Integer.MAX_VALUE);
            return "ok";
        } finally {
            buffers.clear();
        }
    }

    private static void allocate(List<byte[]> target, int megabytes) {
        for (int i = 0; i < megabytes; i += CHUNK_MEGABYTES) {
            target.add(new byte[CHUNK_MEGABYTES * MEGABYTE]);
        }
    }
}
