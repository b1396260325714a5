// SPDX-License-Identifier: Apache-2.0
package dev.muster.heap;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Assigns each object of a dump to the shortest path of strong references that leads to it. Unlike a dominator tree, this also names a
 * field for objects that two collections share. Not thread-safe.
 *
 * <p>A path begins at a static field, a thread, a local variable or the JVM, so the path to a bean leads through its
 * framework. The values of a {@code ThreadLocal} are below the field that has it. A local variable gets only what no
 * static field or thread holds. Soft and weak references are not followed.
 *
 * <p>The nodes of a JDK collection count as that collection. Of another linked structure, two levels are shown, and the
 * second includes the deeper ones. Sizes assume references of 4 bytes, and memory outside the heap is not shown.
 */
public final class HolderSearch {
    private static final String THREAD_LOCAL_ENTRY = "java.lang.ThreadLocal$ThreadLocalMap$Entry";

    private final ObjectGraph graph;
    private final Holder heap = new Holder();
    private final BitSet reached = new BitSet();

    /**
     * The values of each {@link ThreadLocal}, by object number. They are shown below the {@code ThreadLocal}, whose
     * field has a meaningful name, and not below their thread.
     */
    private final Map<Integer, List<Integer>> threadLocalValues = new HashMap<>();

    // The queue of a breadth-first search: objects and their holders.
    private final int[] queue;
    private final Holder[] holders;
    private int head;
    private int tail;

    private HolderSearch(ObjectGraph graph) {
        this.graph = graph;
        this.queue = new int[graph.objects()];
        this.holders = new Holder[graph.objects()];
    }

    /**
     * Returns the holder of the whole heap.
     *
     * @param heapBytes the heap of this process
     * @throws DumpException if the dump is truncated, damaged or too large
     */
    public static Holder analyse(DumpSource source, long heapBytes) throws IOException {
        DumpIndex index = new DumpIndex();
        HprofReader.read(source, index);
        return new HolderSearch(ObjectGraph.read(source, index, heapBytes)).search(index);
    }

    private Holder search(DumpIndex index) {
        findThreadLocalValues();
        index.lastingRoots().forEach(root -> reach(heap, root.label(), graph.find(root.id())));
        followReferences();
        // Local variables and JVM roots come later, because a method that happens to use a leaking collection is not
        // its holder.
        for (DumpIndex.Root root : index.otherRoots()) {
            reach(heap, root.label(), graph.find(root.id()));
            followReferences();
        }
        // Assign the remaining ThreadLocal values to their threads: a thread keeps a value alive even if nothing refers
        // to its ThreadLocal.
        for (int i = 0; i < tail; i++) {
            if (isThreadLocalEntry(queue[i])) {
                reach(holders[i], "value", graph.target(queue[i], "value"));
                followReferences();
            }
        }
        for (int object = reached.nextClearBit(0);
                object < graph.objects();
                object = reached.nextClearBit(object + 1)) {
            heap.add(Holder.NO_STRONG_PATH, "", graph.bytes(object));
        }
        return heap;
    }

    private void findThreadLocalValues() {
        for (int object = 0; object < graph.objects(); object++) {
            if (isThreadLocalEntry(object)) {
                threadLocalValues
                        .computeIfAbsent(graph.target(object, "referent"), key -> new ArrayList<>())
                        .add(graph.target(object, "value"));
            }
        }
    }

    private void followReferences() {
        while (head < tail) {
            int object = queue[head];
            Holder holder = holders[head++];
            if (!isThreadLocalEntry(object)) {
                graph.forEachReference(object, (field, target) -> {
                    if (field.isStrong()) {
                        reach(holder, field.name(), target);
                    }
                });
            }
            for (int value : threadLocalValues.getOrDefault(object, List.of())) {
                reach(holder, "value in a thread", value);
            }
        }
    }

    private void reach(Holder from, String reference, int object) {
        if (object >= 0 && !reached.get(object)) {
            reached.set(object);
            queue[tail] = object;
            holders[tail++] = from.add(reference, graph.className(object), graph.bytes(object));
        }
    }

    private boolean isThreadLocalEntry(int object) {
        return graph.className(object).equals(THREAD_LOCAL_ENTRY);
    }
}
