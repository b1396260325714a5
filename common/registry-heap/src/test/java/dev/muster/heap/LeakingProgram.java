// SPDX-License-Identifier: Apache-2.0
package dev.muster.heap;

import java.lang.ref.Reference;
import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Holds 4 MiB in each of several ways, and then dumps its heap as a keeper would. */
final class LeakingProgram {
    record Request(Object body) {}

    record Bean(Map<Integer, Request> history) {}

    static final Map<Integer, Request> RECENT = new ConcurrentHashMap<>();
    static final Map<String, Object> BEANS = new HashMap<>();
    static final ThreadLocal<Map<Integer, Request>> CONTEXT = new ThreadLocal<>();
    static final List<Object> SHORTCUTS = new ArrayList<>();

    private LeakingProgram() {}

    // Justification: one of the leaks is a ThreadLocal that is not kept in a field.
    @SuppressWarnings("ThreadLocalUsage")
    public static void main(String[] arguments) throws Exception {
        Map<Integer, Request> inUse = fill(RECENT);
        BEANS.put("bean", new Bean(fill(new LinkedHashMap<>())));
        CONTEXT.set(fill(new TreeMap<>()));
        Map<Integer, Request> local = fill(new HashMap<>());
        SHORTCUTS.add(new WeakReference<>(local));
        SHORTCUTS.add(new SoftReference<>(fill(new HashMap<>())));
        ProcessBuilder jcmd = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/jcmd",
                Long.toString(ProcessHandle.current().pid()),
                "GC.heap_dump",
                "-gz=1",
                arguments[0]);
        new ThreadLocal<Object>().set(fill(new HashMap<>()));
        try {
            System.exit(jcmd.start().waitFor());
        } finally {
            Reference.reachabilityFence(List.of(inUse, local));
        }
    }

    private static Map<Integer, Request> fill(Map<Integer, Request> map) {
        for (int i = 0; i < 1024; i++) {
            map.put(i, new Request(new byte[4096]));
        }
        return map;
    }
}
