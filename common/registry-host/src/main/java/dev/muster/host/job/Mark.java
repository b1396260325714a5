// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import java.util.random.RandomGenerator;

/**
 * A random number that all processes of a job inherit, so that they are found after their parent has ended.
 *
 * <p>It is the soft limit of file locks, which Linux does not enforce. That survives {@code env -i}, and every user can read it. It is
 * also appended to a variable, since a job within a job replaces the limit.
 */
record Mark(long number) {
    static final String VARIABLE = "MUSTER_LOCK_MARKS";

    /** All marks have 18 digits, so none is a part of another. */
    private static final long LOWEST = 100_000_000_000_000_000L;

    static Mark random(RandomGenerator random) {
        return new Mark(random.nextLong(LOWEST, 10 * LOWEST));
    }

    @Override
    public String toString() {
        return Long.toString(number);
    }
}
