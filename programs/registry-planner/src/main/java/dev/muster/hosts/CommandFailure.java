// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

/** Ends the command with an exit code, and with a message unless another program has printed one. */
final class CommandFailure extends RuntimeException {
    /** A step has failed. */
    static final int FAILED = 1;
    /** No node serves. */
    static final int UNAVAILABLE = 2;
    /** The command has started and stopped nothing. */
    static final int REFUSED = 3;
    /** The command has to be repeated. */
    static final int INCOMPLETE = 5;
    /** Another command holds the lock. */
    static final int LOCKED = 8;

    private static final long serialVersionUID = 1;

    private final int code;

    CommandFailure(int code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    static CommandFailure refused(String message) {
        return new CommandFailure(REFUSED, message);
    }

    /** Returns the failure of a step that the next run of the command repeats. */
    static CommandFailure incomplete(String consequence) {
        return new CommandFailure(INCOMPLETE, consequence + "; when the cause is removed, run this command again");
    }

    /** Returns a failure whose reason has been printed. */
    static CommandFailure reported(int code) {
        return new CommandFailure(code, "");
    }

    int code() {
        return code;
    }
}
