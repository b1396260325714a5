// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.check;

/** A check cannot be run as it is declared. The message names the key, its value and what is expected. */
public final class InvalidCheckException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_QUOTED_CHARS = 64;

    private final String key;

    InvalidCheckException(String key, String value, String expected) {
        super((key.isEmpty() ? "check" : printable(key)) + ": \"" + printable(value) + "\" (expected: " + expected
                + ")");
        this.key = key;
    }

    /** Returns the faulty key; empty if the check as a whole is faulty. */
    public String key() {
        return key;
    }

    private static String printable(String text) {
        return (text.length() > MAX_QUOTED_CHARS ? text.substring(0, MAX_QUOTED_CHARS) + "..." : text)
                .replaceAll("[^ -~]", "?");
    }
}
