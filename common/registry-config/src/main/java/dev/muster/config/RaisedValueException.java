// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

/**
 * Signals a value that is below its minimum, but that releases up to 0.3.0 accepted. Readers of settings and manifests do not reject such
 * a value: they warn, and use the minimum instead. The message describes the expected value.
 */
public final class RaisedValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final String limit;

    RaisedValueException(String expected, String limit) {
        super(expected);
        this.limit = limit;
    }

    /** The minimum as text, which the caller parses in place of the user's value. */
    public String limit() {
        return limit;
    }

    /** Returns the warning for the text that the user has written. */
    public String warning(String text) {
        return text + " is below the limit, so " + limit + " is used (expected: " + getMessage() + ")";
    }
}
