// SPDX-License-Identifier: Apache-2.0
package dev.muster.support;

/**
 * A checker has found a violated guarantee, such as a lost write or replicas that differ. A second run that passes does
 * not refute that. The gate finds the name of this class in the test reports, and never repeats such a test.
 */
public final class Verdict extends AssertionError {
    private static final long serialVersionUID = 1L;

    public Verdict(String message) {
        super(message);
    }

    public Verdict(String message, Throwable cause) {
        super(message, cause);
    }

    /** Runs assertions whose failure is a verdict. */
    public static void require(Runnable assertions) {
        try {
            assertions.run();
        } catch (AssertionError e) {
            throw new Verdict(String.valueOf(e.getMessage()), e);
        }
    }
}
