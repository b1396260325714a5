// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner.step;

/** A step that tells the operator something, also in a dry run. */
public sealed interface Message extends Step {
    /** Prints a message to standard error. */
    record Say(String text) implements Message {}

    /** Prints a line of the result. */
    record Print(String line) implements Message {}

    /** Ends the command with this exit code. */
    record Fail(int code, String text) implements Message {}

    /** Records what a command for one service has done on a host, or would do in a dry run. {@code release} is empty if there is none. */
    record Outcome(String host, Effect effect, String release) implements Message {}

    /** What has happened to a service on a host. */
    enum Effect {
        CHANGED,
        UNCHANGED,
        UNKNOWN,
        SKIPPED
    }
}
