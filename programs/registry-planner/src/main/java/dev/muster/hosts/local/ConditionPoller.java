// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.host.Deadline;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Waits for a state that a host can only poll. */
public interface ConditionPoller {
    /** Waits by the real time. */
    ConditionPoller REAL = (limit, condition) -> {
        Deadline deadline = Deadline.after(limit, System::nanoTime);
        while (!condition.holds()) {
            if (deadline.isExpired()) {
                return false;
            }
            try {
                TimeUnit.MILLISECONDS.sleep(100);
            } catch (InterruptedException e) {
                throw new InterruptedIOException();
            }
        }
        return true;
    };

    /** A state of the host. */
    @FunctionalInterface
    interface Condition {
        boolean holds() throws IOException;
    }

    /** Returns whether the condition has come true within the limit. */
    boolean until(Duration limit, Condition condition) throws IOException;
}
