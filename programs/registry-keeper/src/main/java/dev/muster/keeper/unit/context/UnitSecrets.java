// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.context;

import dev.muster.config.SecretMasker;
import dev.muster.config.SecretVariables;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The secrets that the programs of a unit got from environment files. Earlier values are kept, because the log outlives
 * a process. Thread-safe.
 *
 * <p>Masking does not cover values with fewer than four characters, common words such as {@code true} and {@code info},
 * or values that are encoded other than with backslash escapes or percent-encoding. Stack frames of a JVM stay intact.
 * A value that is a plain word also stays in class histograms, in the method that an incident names, and in class names
 * such as {@code com.example.orders.Cart}.
 */
public final class UnitSecrets {
    private static final int MAX_CHARS = 1 << 20;

    private final Set<String> values = new LinkedHashSet<>();

    /** Remembers the values that may be secret. */
    public synchronized void add(Map<String, String> variables) {
        List<String> secrets = SecretVariables.valuesOf(variables);
        secrets.forEach(values::remove);
        values.addAll(secrets);
        int chars = values.stream().mapToInt(String::length).sum();
        for (Iterator<String> oldest = values.iterator(); chars > MAX_CHARS; oldest.remove()) {
            chars -= oldest.next().length();
        }
    }

    public synchronized List<String> values() {
        return List.copyOf(values);
    }

    public String hideIn(String text) {
        return new SecretMasker(values()).hideIn(text);
    }
}
