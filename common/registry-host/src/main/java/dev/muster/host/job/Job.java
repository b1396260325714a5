// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import java.time.Duration;
import java.util.List;

/** A command and every process that it has started, as the {@link Supervisor} sees them. */
public interface Job {
    /** The state of the process that the caller has started. */
    enum Wrapper {
        RUNS,
        /** A signal has stopped it, or it has not started the command yet. */
        PAUSED,
        ENDED
    }

    /** Looks at the processes, passes signals on, and returns whether a process is left or may still begin. */
    boolean poll();

    /** Describes the processes that the last {@link #poll} has found, if the first one is not among them. */
    List<String> leftBehind();

    Wrapper wrapper();

    /** Has the job killed after this time, also if this process cannot act then. The next call replaces the time. */
    void killAfter(Duration limit);

    /** Returns whether a process was killed because the time of {@link #killAfter} had passed. */
    boolean wasKilled();

    /** Sends SIGTERM to all processes. */
    void terminate();

    /** Sends SIGKILL to all processes. A command that has not begun will not begin. */
    void kill();

    /** Waits for this time, or until something may have changed. */
    void await(Duration time);
}
