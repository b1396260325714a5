// SPDX-License-Identifier: Apache-2.0
package dev.muster.selector;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Selects instances by their metadata. This class defines the language for nodes and clients. Immutable.
 *
 * <pre>
 * selector  = [ condition { "," condition } ]   all conditions have to hold
 * condition = key "=" value                     the entry exists and has this value
 *           | key "!=" value                    the entry is missing or has another value
 *           | key                               the entry exists
 *           | "!" key                           the entry is missing
 * </pre>
 *
 * Keys and values are compared exactly. A value may be empty. Inside them, a backslash precedes each comma, equals sign, exclamation
 * mark, space and backslash, and no other character. So {@code a==b} and {@code a=b, c=d} are errors, and do not silently select nothing.
 */
public final class MetadataSelector {
    public static final int MAX_CHARS = 1024;
    public static final int MAX_CONDITIONS = 16;

    private static final String SPECIAL = ",=! \\";

    private final List<Condition> conditions;

    /** Without a value, the condition is about the presence of the key. */
    private record Condition(String key, Optional<String> value, boolean isNegated) {
        boolean holds(Map<String, String> metadata) {
            return isNegated
                    != (value.isEmpty()
                            ? metadata.containsKey(key)
                            : value.get().equals(metadata.get(key)));
        }
    }

    /** A text is no selector. */
    public static final class InvalidException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;
        private static final int MAX_SHOWN_CHARS = 80;

        private final String expected;

        private InvalidException(String text, String expected) {
            super("selector: \"" + shown(text) + "\" (expected: " + expected + ")");
            this.expected = expected;
        }

        private static String shown(String text) {
            String start = text.length() > MAX_SHOWN_CHARS ? text.substring(0, MAX_SHOWN_CHARS) + "..." : text;
            return start.replaceAll("\\p{C}", "?");
        }

        /** Says what a valid text has instead. */
        public String expected() {
            return expected;
        }
    }

    private MetadataSelector(List<Condition> conditions) {
        this.conditions = List.copyOf(conditions);
    }

    /**
     * Parses a selector. The empty text selects all instances.
     *
     * @throws InvalidException if the text is no selector
     */
    public static MetadataSelector parse(String text) {
        if (text.length() > MAX_CHARS) {
            throw new InvalidException(text, "at most " + MAX_CHARS + " characters");
        }
        return new MetadataSelector(text.isEmpty() ? List.of() : new Parser(text).conditions());
    }

    /** Whether there is no condition. */
    public boolean selectsAll() {
        return conditions.isEmpty();
    }

    /** Whether all conditions hold for an instance with this metadata. */
    public boolean matches(Map<String, String> metadata) {
        return conditions.stream().allMatch(condition -> condition.holds(metadata));
    }

    private static final class Parser {
        private final String text;
        private int next;

        Parser(String text) {
            this.text = text;
        }

        List<Condition> conditions() {
            List<Condition> all = new ArrayList<>();
            do {
                all.add(condition());
            } while (take(","));
            if (next < text.length()) {
                throw unexpected();
            }
            if (all.size() > MAX_CONDITIONS) {
                throw new InvalidException(text, "at most " + MAX_CONDITIONS + " conditions");
            }
            return all;
        }

        private Condition condition() {
            boolean isMissing = take("!");
            String key = word();
            if (key.isEmpty()) {
                throw unexpected();
            }
            if (isMissing) {
                return new Condition(key, Optional.empty(), true);
            }
            if (take("!=")) {
                return new Condition(key, Optional.of(word()), true);
            }
            return new Condition(key, take("=") ? Optional.of(word()) : Optional.empty(), false);
        }

        private String word() {
            StringBuilder word = new StringBuilder();
            while (next < text.length()) {
                if (!isSpecial(next)) {
                    word.append(text.charAt(next++));
                } else if (text.charAt(next) == '\\' && isSpecial(next + 1)) {
                    word.append(text.charAt(next + 1));
                    next += 2;
                } else {
                    break;
                }
            }
            return word.toString();
        }

        private boolean isSpecial(int index) {
            return index < text.length() && SPECIAL.indexOf(text.charAt(index)) >= 0;
        }

        private boolean take(String symbol) {
            boolean isNext = text.startsWith(symbol, next);
            next += isNext ? symbol.length() : 0;
            return isNext;
        }

        private InvalidException unexpected() {
            return new InvalidException(
                    text,
                    "KEY=VALUE, KEY!=VALUE, KEY or !KEY, separated by commas, "
                            + (next < text.length()
                                    ? "not '" + text.charAt(next) + "' at position " + (next + 1)
                                    : "but the last key is missing")
                            + "; inside a key or value, write a backslash before ',', '=', '!', a space or a backslash");
        }
    }
}
