// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

/**
 * A value is below its limit, but releases up to 0.3.0 accepted it. Readers of settings and manifests warn, and use the limit. The
 * message describes the expected value.
 */
public final class RaisedValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final String limit;

    RaisedValueException(String expected, String limit) {
        super(expected);
        this.limit = limit;
    }

    /** The text to parse instead. */
    public String limit() {
        return limit;
    }

    /** Returns the warning for the text that the user has written. */
    public String warning(String text) {
        return text + " is below the limit, so " + limit + " is used (expected: " + getMessage() + ")";
    }
}
