// SPDX-License-Identifier: Apache-2.0
package dev.muster.heap;

import dev.muster.heap.HprofReader.ClassDump;
import dev.muster.heap.HprofReader.Field;
import dev.muster.heap.HprofReader.Header;
import dev.muster.heap.HprofReader.StackPosition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Indexes the names, classes and GC roots of a heap dump. Objects are only counted. Not thread-safe. */
final class DumpIndex implements HprofReader.Visitor {
    private static final int MAX_SUPERCLASSES = 1_000;

    /**
     * The fields of {@code java.lang.ref.Reference} that do not keep their target alive. The garbage collector chains
     * references through {@code discovered}.
     */
    private static final Set<String> WEAK_FIELDS = Set.of("referent", "discovered");

    /** A GC root: an object that is alive for the reason in {@code label}. */
    record Root(String label, long id) {}

    private record Frame(long methodNameId, long classSerial) {}

    private record Local(long id, StackPosition position) {}

    private final Map<Long, String> names = new HashMap<>();
    private final Map<Long, Long> classNames = new HashMap<>();
    private final Map<Long, Long> classesBySerial = new HashMap<>();
    private final Map<Long, ClassDump> classes = new LinkedHashMap<>();
    private final Map<Long, ClassLayout> layouts = new HashMap<>();
    private final Map<ValueType, ClassLayout> primitiveArrays = new EnumMap<>(ValueType.class);
    private final Map<Long, Frame> frames = new HashMap<>();
    private final Map<StackPosition, Long> stacks = new HashMap<>();
    private final List<Root> threads = new ArrayList<>();
    private final List<Local> locals = new ArrayList<>();
    private final Set<Root> others = new LinkedHashSet<>();
    private long objects;
    private long maxReferences;

    @Override
    public void object(Header header, DumpInput content) {
        objects++;
        if (header.element() == null || header.element() == ValueType.REFERENCE) {
            maxReferences += header.dumpBytes() / DumpInput.ID_BYTES;
        }
    }

    @Override
    public void name(long id, String text) {
        names.put(id, text);
    }

    @Override
    public void loadedClass(long serial, long id, long nameId) {
        classesBySerial.put(serial, id);
        classNames.put(id, nameId);
    }

    @Override
    public void classDump(ClassDump dump) {
        classes.put(dump.id(), dump);
    }

    @Override
    public void frame(long id, long methodNameId, long classSerial) {
        frames.put(id, new Frame(methodNameId, classSerial));
    }

    @Override
    public void stackEntry(StackPosition position, long frameId) {
        stacks.put(position, frameId);
    }

    @Override
    public void threadRoot(long id) {
        threads.add(new Root("thread", id));
    }

    @Override
    public void localRoot(long id, StackPosition position) {
        locals.add(new Local(id, position));
    }

    @Override
    public void otherRoot(long id) {
        others.add(new Root("the JVM or native code", id));
    }

    long objects() {
        return objects;
    }

    long maxReferences() {
        return maxReferences;
    }

    /** Returns the long-lived roots: threads and static fields. */
    List<Root> lastingRoots() {
        List<Root> roots = new ArrayList<>(threads);
        for (ClassDump dump : classes.values()) {
            String prefix = "static " + className(dump.id()) + ".";
            dump.statics().forEach(field -> roots.add(new Root(prefix + text(field.nameId()), field.target())));
        }
        return roots;
    }

    /**
     * Returns the GC roots other than threads and static fields: first the local variables, with those of a calling method before those
     * of the method it calls, and then the JVM's own references.
     */
    List<Root> otherRoots() {
        List<Root> roots = new ArrayList<>();
        locals.forEach(local -> roots.add(new Root("local variable" + inMethod(local.position()), local.id())));
        Collections.reverse(roots);
        roots.addAll(others);
        return roots;
    }

    ClassLayout layout(Header header) throws DumpException {
        ValueType element = header.element();
        if (element != null && element != ValueType.REFERENCE) {
            return primitiveArrays.computeIfAbsent(
                    element, type -> new ClassLayout(type.keyword() + "[]", List.of(), 0));
        }
        ClassLayout layout = layouts.get(header.classId());
        if (layout == null) {
            layout = newLayout(header.classId());
            layouts.put(header.classId(), layout);
        }
        return layout;
    }

    private ClassLayout newLayout(long classId) throws DumpException {
        List<ClassLayout.Slot> references = new ArrayList<>();
        long offset = 0;
        long heapBytes = 0;
        int depth = 0;
        for (ClassDump dump = classes.get(classId); dump != null; dump = classes.get(dump.parent())) {
            if (++depth > MAX_SUPERCLASSES) {
                throw DumpException.damaged("a class has more than " + MAX_SUPERCLASSES + " superclasses");
            }
            boolean isReference = className(dump.id()).equals("java.lang.ref.Reference");
            for (Field field : dump.fields()) {
                if (field.type() == ValueType.REFERENCE) {
                    String name = text(field.nameId());
                    references.add(new ClassLayout.Slot(name, offset, !(isReference && WEAK_FIELDS.contains(name))));
                }
                offset += field.type().dumpBytes();
                heapBytes += field.type().heapBytes();
            }
        }
        return new ClassLayout(className(classId), List.copyOf(references), heapBytes);
    }

    private String inMethod(StackPosition position) {
        Frame frame = frames.get(stacks.getOrDefault(position, 0L));
        return frame == null
                ? ""
                : " in " + className(classesBySerial.getOrDefault(frame.classSerial(), 0L)) + "."
                        + text(frame.methodNameId());
    }

    private String className(long classId) {
        return ValueType.javaName(text(classNames.getOrDefault(classId, 0L)));
    }

    private String text(long nameId) {
        return names.getOrDefault(nameId, "?");
    }
}
