// SPDX-License-Identifier: Apache-2.0
package dev.muster.response;

import com.google.common.collect.Iterables;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/** Composes long texts of parts, without creating a part before it is needed. Stateless. */
public final class LazyTexts {
    private LazyTexts() {}

    /**
     * Returns the parts of a list with separators. An empty element gets no separator and so adds nothing to the text. Callers can
     * therefore map unwanted elements to empty strings instead of filtering them out, which lets the consumer pause during a long run of
     * unwanted elements.
     */
    public static Iterable<String> list(String start, Iterable<String> elements, String separator, String end) {
        return enclosed(start, () -> separated(elements.iterator(), separator), end);
    }

    /** Returns a JSON array, like {@link #list}. */
    public static Iterable<String> array(Iterable<String> elements) {
        return list("[", elements, ",", "]");
    }

    /** Returns the parts with {@code start} before them and {@code end} after them. */
    public static Iterable<String> enclosed(String start, Iterable<String> parts, String end) {
        return Iterables.concat(List.of(start), parts, List.of(end));
    }

    /** Returns the parts of all groups. {@code Stream#flatMap} would create all parts of a group at once. */
    public static <T> Iterable<String> each(Iterable<T> groups, Function<T, Iterable<String>> parts) {
        return Iterables.concat(Iterables.transform(groups, parts::apply));
    }

    private static Iterator<String> separated(Iterator<String> elements, String separator) {
        return new Iterator<>() {
            private boolean isFirst = true;

            @Override
            public boolean hasNext() {
                return elements.hasNext();
            }

            @Override
            public String next() {
                String element = elements.next();
                if (element.isEmpty() || isFirst) {
                    isFirst &= element.isEmpty();
                    return element;
                }
                return separator + element;
            }
        };
    }
}
