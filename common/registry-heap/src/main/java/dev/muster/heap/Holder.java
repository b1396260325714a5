// SPDX-License-Identifier: Apache-2.0
package dev.muster.heap;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node in the tree that shows what retains the heap: the group of objects that are reached from a GC root through the same sequence of
 * fields and classes. The top of the tree is the whole heap. The internal tables and nodes of a collection are counted as that
 * collection, so paths look like the source code. Not thread-safe.
 */
public final class Holder {
    static final String NO_STRONG_PATH = "no strong path (soft or weak references, garbage, data of the JVM)";

    private static final int MAX_DEPTH = 64;
    private static final Step DEEPER = new Step("deeper objects", "");
    private static final Pattern COLLECTION = Pattern.compile(
            "java\\.util\\.(concurrent\\.)?[\\w$]*(Map|Set|List|Queue|Deque|Vector|Hashtable)(N|1|12)?");

    private record Step(String reference, String className) {}

    private final @Nullable Holder parent;
    private final Step step;
    private final int depth;
    private final boolean isCollection;
    private final Map<Step, Holder> children = new LinkedHashMap<>(2);
    private long objects;
    private long bytes;

    /** Creates the top of the tree, which stands for the whole heap. */
    Holder() {
        this(null, new Step("", ""));
    }

    private Holder(@Nullable Holder parent, Step step) {
        this.parent = parent;
        this.step = step;
        this.depth = parent == null ? 0 : parent.depth + 1;
        this.isCollection = COLLECTION.matcher(step.className()).matches();
    }

    /** The root or the field that leads here; empty for the contents of a collection or an array. */
    public String reference() {
        return step.reference();
    }

    /** The class of the objects; empty if they have various classes. */
    public String className() {
        return step.className();
    }

    /** The depth in the tree: 0 for the whole heap, 1 for a GC root. */
    public int depth() {
        return depth;
    }

    public long objects() {
        return objects;
    }

    /** The size of the objects of this holder, including those of all holders below it. */
    public long bytes() {
        return bytes;
    }

    /** The holders below this one that have at least this size. Each is followed by its children, the largest first. */
    public List<Holder> descendants(long minBytes) {
        return children.values().stream()
                .filter(child -> child.bytes >= minBytes)
                .sorted(Comparator.comparingLong(Holder::bytes).reversed())
                .flatMap(child -> Stream.concat(Stream.of(child), child.descendants(minBytes).stream()))
                .toList();
    }

    /**
     * The largest holder directly below this one, if it has at least this size. Skips the group of objects that no strong reference
     * reaches.
     */
    Optional<Holder> largestChild(long minBytes) {
        return children.values().stream()
                .filter(child -> child.bytes >= minBytes && !child.reference().equals(NO_STRONG_PATH))
                .max(Comparator.comparingLong(Holder::bytes));
    }

    /** Counts an object that an object of this holder references, and returns the holder to which it is assigned. */
    Holder add(String reference, String className, long size) {
        Holder holder = this;
        if (!isCollection || !isPartOfCollection(className)) {
            holder = next(new Step(isCollection ? "" : reference, className));
            holder.objects++;
        }
        for (Holder each = holder; each != null; each = each.parent) {
            each.bytes += size;
        }
        return holder;
    }

    private static boolean isPartOfCollection(String className) {
        return className.equals("java.lang.Object[]")
                || (className.startsWith("java.util.") && className.contains("$"));
    }

    private Holder next(Step next) {
        if (depth >= MAX_DEPTH) {
            return depth > MAX_DEPTH ? this : child(DEEPER);
        }
        Holder known = children.get(next);
        return known != null ? known : recursion(next).orElseGet(() -> child(next));
    }

    /**
     * Returns the earlier holder into which a recursive step is folded, if any. A linked list or a tree would repeat
     * its steps for ever, so the third use of a field in a path maps to the second.
     */
    private Optional<Holder> recursion(Step next) {
        Holder nearest = null;
        for (Holder each = this; each != null && !next.reference().isEmpty(); each = each.parent) {
            if (each.step.equals(next)
                    && each.parent != null
                    && each.parent.className().equals(className())) {
                if (nearest != null) {
                    return Optional.of(nearest);
                }
                nearest = each;
            }
        }
        return Optional.empty();
    }

    private Holder child(Step next) {
        return children.computeIfAbsent(next, key -> new Holder(this, key));
    }
}
