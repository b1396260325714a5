// SPDX-License-Identifier: Apache-2.0
package dev.muster.heap;

import dev.muster.heap.HprofReader.Header;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/** The objects of a dump with their references, in arrays. Objects are numbered in the order of their ids. Not thread-safe. */
final class ObjectGraph {
    /** The heap bytes needed per dumped object, for the arrays of this class and of the search. */
    private static final long BYTES_PER_OBJECT = 36;

    private static final long MAX_ARRAY_LENGTH = 2_000_000_000;
    private static final int INSTANCE_HEADER_BYTES = 12;
    private static final int ARRAY_HEADER_BYTES = 16;
    private static final int ALIGNMENT = 8;

    /** Receives a reference. The field of an array's element has no name. */
    @FunctionalInterface
    interface ReferenceConsumer {
        void accept(ClassLayout.Slot field, int target);
    }

    private static final ClassLayout.Slot ELEMENT = new ClassLayout.Slot("", 0, true);

    private final long[] ids;
    private final ClassLayout[] layouts;
    private final long[] sizes;
    private final int[] starts;
    private final int[] ends;
    private final int[] targets;
    private int listed;
    private int linked;
    private int references;

    private ObjectGraph(int objects, int maxReferences) {
        ids = new long[objects];
        layouts = new ClassLayout[objects];
        sizes = new long[objects];
        starts = new int[objects];
        ends = new int[objects];
        targets = new int[maxReferences];
    }

    /**
     * Reads the graph. It may take at most half of {@code heapBytes}; the rest is for names, paths and the young
     * generation.
     */
    static ObjectGraph read(DumpSource source, DumpIndex index, long heapBytes) throws IOException {
        if (Math.max(index.objects(), index.maxReferences()) > MAX_ARRAY_LENGTH) {
            throw new DumpException("the heap dump is too large (expected: at most " + MAX_ARRAY_LENGTH
                    + " objects or references); use a tool such as Eclipse Memory Analyzer");
        }
        long needed = 2 * (index.objects() * BYTES_PER_OBJECT + index.maxReferences() * Integer.BYTES);
        if (needed > heapBytes) {
            // Adds an eighth, because the usable heap of a JVM is a little less than its -Xmx.
            long gibibytes = ((needed + needed / 8) >> 30) + 1;
            throw new DumpException(
                    "the heap dump has " + index.objects() + " objects, too many for this command's heap of "
                            + (heapBytes >> 20) + " MiB; repeat it with MUSTER_JAVA_OPTS=-Xmx" + gibibytes
                            + "g, if necessary with a copy of the file on another machine");
        }
        ObjectGraph graph = new ObjectGraph((int) index.objects(), (int) index.maxReferences());
        HprofReader.read(source, (header, content) -> graph.list(header.id()));
        Arrays.sort(graph.ids);
        HprofReader.read(source, (header, content) -> graph.link(header, index.layout(header), content));
        check(graph.linked == graph.objects());
        return graph;
    }

    int objects() {
        return ids.length;
    }

    /** Returns the number in this graph of the object with this id from the dump; negative for null and for a class. */
    int find(long id) {
        return id == 0 ? -1 : Arrays.binarySearch(ids, id);
    }

    String className(int object) {
        return layouts[object].className();
    }

    long bytes(int object) {
        return sizes[object];
    }

    /** Returns the number of the object to which this field of {@code object} refers; negative if there is none. */
    int target(int object, String field) {
        List<ClassLayout.Slot> slots = layouts[object].references();
        for (int i = 0; i < slots.size(); i++) {
            if (slots.get(i).name().equals(field)) {
                return targets[starts[object] + i];
            }
        }
        return -1;
    }

    void forEachReference(int object, ReferenceConsumer consumer) {
        List<ClassLayout.Slot> slots = layouts[object].references();
        for (int i = starts[object]; i < ends[object]; i++) {
            if (targets[i] >= 0) {
                consumer.accept(slots.isEmpty() ? ELEMENT : slots.get(i - starts[object]), targets[i]);
            }
        }
    }

    private void list(long id) throws DumpException {
        check(listed < ids.length);
        ids[listed++] = id;
    }

    private void link(Header header, ClassLayout layout, DumpInput content) throws IOException {
        int object = find(header.id());
        check(object >= 0 && sizes[object] == 0);
        starts[object] = references;
        ValueType element = header.element();
        long bytes;
        if (element == null) {
            bytes = INSTANCE_HEADER_BYTES + layout.heapBytes();
            long start = content.position();
            for (ClassLayout.Slot slot : layout.references()) {
                content.skipTo(start + slot.offset());
                addReference(content.id());
            }
        } else {
            check(layout.references().isEmpty());
            long length = header.dumpBytes() / element.dumpBytes();
            bytes = ARRAY_HEADER_BYTES + length * element.heapBytes();
            for (long i = 0; element == ValueType.REFERENCE && i < length; i++) {
                addReference(content.id());
            }
        }
        ends[object] = references;
        layouts[object] = layout;
        sizes[object] = (bytes + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
        linked++;
    }

    private void addReference(long id) throws DumpException {
        check(references < targets.length);
        targets[references++] = find(id);
    }

    private static void check(boolean isConsistent) throws DumpException {
        if (!isConsistent) {
            throw DumpException.damaged("its objects contradict each other, or the file has changed meanwhile");
        }
    }
}
