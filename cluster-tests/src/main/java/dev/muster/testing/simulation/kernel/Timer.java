// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.kernel;

/** A task that waits for its time. */
public interface Timer {
    /** Prevents the task from running. Has no effect once it has run. */
    void cancel();
}
