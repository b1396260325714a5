// SPDX-License-Identifier: Apache-2.0
package dev.muster.heap;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The path to the largest part of a heap, and the field on it that most likely leaks. Immutable.
 *
 * <p>The path follows the largest holder at each step, as long as that retains at least 10% of the heap. The suspect is the last field of
 * a class outside the JDK before the point from which every step has ten objects or more.
 *
 * @param steps from a root downwards
 * @param suspect the index of the step with that field
 */
public record LeakPath(List<Holder> steps, int suspect) {
    /** The minimum share of the heap, in percent, for a holder on the path. A smaller one explains no leak. */
    public static final int MIN_PERCENT = 10;

    /**
     * The object count from which a step of the path is taken for the contents of a collection, and no longer for the structure of the
     * program.
     */
    private static final int MANY = 10;

    private static final String STATIC = "static ";
    private static final Pattern JDK = Pattern.compile("(?:java|javax|jdk|sun|com\\.sun)\\..*");

    /** Returns the path in this heap; empty if no root holds {@link #MIN_PERCENT} percent of it. */
    public static Optional<LeakPath> of(Holder heap) {
        List<Holder> steps = new ArrayList<>();
        long minBytes = heap.bytes() * MIN_PERCENT / 100;
        for (Optional<Holder> next = heap.largestChild(minBytes);
                next.isPresent();
                next = next.get().largestChild(minBytes)) {
            steps.add(next.get());
        }
        return steps.isEmpty() ? Optional.empty() : Optional.of(new LeakPath(List.copyOf(steps), suspectAmong(steps)));
    }

    /**
     * Returns the index of the step that most likely leaks. That is the last field of a class outside the JDK before the point from which
     * every step has at least {@link #MANY} objects. If there is none, it is the first such field after that point, or else the root.
     */
    private static int suspectAmong(List<Holder> steps) {
        int lastFew = IntStream.range(0, steps.size())
                .filter(i -> steps.get(i).objects() < MANY)
                .max()
                .orElse(-1);
        List<Integer> fields = IntStream.range(0, steps.size())
                .filter(i -> isFieldOfTheProgram(steps, i))
                .boxed()
                .toList();
        return fields.stream()
                .filter(i -> i <= lastFew)
                .reduce((upper, lower) -> lower)
                .or(() -> fields.stream().findFirst())
                .orElse(0);
    }

    /**
     * Whether the step is a field of a class outside the JDK. The link from one node of a list or a tree to the next
     * does not count.
     */
    private static boolean isFieldOfTheProgram(List<Holder> steps, int index) {
        Holder step = steps.get(index);
        if (index == 0) {
            return step.reference().startsWith(STATIC)
                    && !JDK.matcher(step.reference().substring(STATIC.length())).matches();
        }
        String owner = steps.get(index - 1).className();
        return !step.reference().isEmpty() && !JDK.matcher(owner).matches() && !owner.equals(step.className());
    }

    /** The suspected field with its class, such as {@code shop.Audit.recent}, or the name of a root that is no field. */
    public String field() {
        String reference = steps.get(suspect).reference();
        if (suspect > 0) {
            return steps.get(suspect - 1).className() + "." + reference;
        }
        return reference.startsWith(STATIC) ? reference.substring(STATIC.length()) : reference;
    }

    /** The size of what the suspected field holds. */
    public long bytes() {
        return steps.get(suspect).bytes();
    }
}
