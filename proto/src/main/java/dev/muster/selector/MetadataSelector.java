// SPDX-License-Identifier: Apache-2.0
package dev.muster.selector;

import dev.muster.v1.Instance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Selects instances by their metadata, version and zone. This class defines the language for nodes and clients. Immutable.
 *
 * <pre>
 * selector  = [ condition { "," condition } ]   all conditions have to hold
 * condition = key "=" value                     the entry exists and has this value
 *           | key "!=" value                    the entry is missing or has another value
 *           | key                               the entry exists
 *           | "!" key                           the entry is missing
 *           | field "==" value                  the field of the instance has this value
 *           | field "!==" value                 it has another value
 * field     = "version" | "zone"
 * </pre>
 *
 * Keys and values are compared exactly. A value may be empty. Inside them, a backslash precedes each comma, equals sign, exclamation
 * mark, space and backslash, and no other character. So {@code a==b} and {@code a=b, c=d} are errors, and do not silently select nothing.
 *
 * <p>Fields have their own operators, and not reserved key names, because any name, even one with a prefix, can be a metadata key.
 */
public final class MetadataSelector {
    public static final int MAX_CHARS = 1024;
    public static final int MAX_CONDITIONS = 16;

    private static final String SPECIAL = ",=! \\";

    private static final String VERSION = "version";
    private static final Set<String> FIELDS = Set.of(VERSION, "zone");

    private final List<Condition> conditions;

    /** Without a value, the condition is about the presence of the key. */
    private record Condition(String key, Optional<String> value, boolean isNegated, boolean isField) {
        Condition(String key, Optional<String> value, boolean isNegated) {
            this(key, value, isNegated, false);
        }

        boolean holds(Map<String, String> metadata, String version, String zone) {
            if (isField) {
                return isNegated != value.orElseThrow().equals(key.equals(VERSION) ? version : zone);
            }
            return isNegated
                    != (value.isEmpty()
                            ? metadata.containsKey(key)
                            : value.get().equals(metadata.get(key)));
        }
    }

    /** Thrown if a text is not a valid selector. */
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

        /** Describes what was expected in place of the invalid text. */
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

    /** Whether a condition is about the version or the zone. */
    public boolean usesFields() {
        return conditions.stream().anyMatch(Condition::isField);
    }

    /**
     * Returns a warning if a condition tests a metadata entry named {@code version} or {@code zone}, because the user may mean the
     * instance's field of that name.
     */
    public Optional<String> warning() {
        return conditions.stream()
                .filter(condition -> !condition.isField() && FIELDS.contains(condition.key()))
                .map(Condition::key)
                .findFirst()
                .map(key ->
                        "the selector tests the metadata entry '%1$s'; for the %1$s of an instance, write %1$s==VALUE or %1$s!==VALUE"
                                .formatted(key));
    }

    /** Whether all conditions hold for this instance. */
    public boolean matches(Instance instance) {
        return matches(instance.getMetadataMap(), instance.getVersion(), instance.getZone());
    }

    /** Whether all conditions hold for an instance with these values. */
    public boolean matches(Map<String, String> metadata, String version, String zone) {
        return conditions.stream().allMatch(condition -> condition.holds(metadata, version, zone));
    }

    /** Whether all conditions hold for an instance with this metadata, and without version and zone. */
    public boolean matches(Map<String, String> metadata) {
        return matches(metadata, "", "");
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
            if (FIELDS.contains(key)) {
                boolean isNegated = take("!==");
                if (isNegated || take("==")) {
                    return new Condition(key, Optional.of(word()), isNegated, true);
                }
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
                            + "; only version and zone take == and !=="
                            + "; inside a key or value, write a backslash before ',', '=', '!', a space or a backslash");
        }
    }
}
