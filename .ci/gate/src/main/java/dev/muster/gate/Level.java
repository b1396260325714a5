// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.util.Locale;

/** Which command runs a test. A test has the highest level among its tags and those of its class. */
enum Level {
    UNIT("none()"),
    INTEGRATION("integration & !system & !nightly"),
    SYSTEM("system & !nightly"),
    NIGHTLY("nightly");

    /** The JUnit expression that selects the tests of this level. */
    final String expression;

    Level(String expression) {
        this.expression = expression;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
