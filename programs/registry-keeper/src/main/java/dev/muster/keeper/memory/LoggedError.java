// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import dev.muster.keeper.memory.ErrorTrace.Form;
import dev.muster.keeper.process.Exit;
import java.util.OptionalLong;

/**
 * An error in the log that the JVM has neither confirmed nor denied, with the rules that decide whether it is genuine.
 * Immutable.
 *
 * @param millis the time at which it was read
 * @param fullCollections the JVM's full collections shortly before; empty if they are unknown
 */
record LoggedError(ErrorTrace trace, long millis, OptionalLong fullCollections) {
    private static final long EXIT_MILLIS = 10_000;
    private static final Exit BY_OPTION = new Exit(Exit.Cause.EXIT, 3);

    /**
     * Whether the log alone proves a direct buffer error. The log is the only source, because no JVM counts these
     * errors. If the error is only mentioned within another message, there must also have been a recent full
     * collection, which the JDK requests before it throws this error.
     */
    boolean provesDirectError() {
        return trace.kind() == MemoryErrorKind.DIRECT
                && (trace.form() != Form.MENTION || fullCollections.orElse(0) > 0);
    }

    /**
     * Whether the log entry is enough evidence to report the error if the JVM accepts no diagnostic commands, and so
     * cannot confirm it. Such a JVM may be healthy.
     */
    boolean countsWithoutAttach() {
        return (trace.form() == Form.UNCAUGHT && !isRefuted()) || (trace.form() == Form.PRINTED && isSupported());
    }

    boolean explainsHang() {
        return trace.form() == Form.MENTION ? isSupported() : !isRefuted();
    }

    /**
     * Whether this error is a plausible cause of the exit of the process. {@code watched} says whether the JVM was seen
     * running.
     */
    boolean explainsExit(Exit exit, boolean watched, long nowMillis) {
        boolean killed = exit.cause() == Exit.Cause.SIGNAL || exit.cause() == Exit.Cause.KERNEL_OOM;
        boolean failed = exit.cause() == Exit.Cause.UNKNOWN ? watched : !killed && exit.code() != 0;
        return nowMillis - millis <= EXIT_MILLIS
                && switch (trace.form()) {
                    case FATAL -> exit.equals(BY_OPTION) || !isRefuted();
                    case UNCAUGHT -> !killed && !isRefuted();
                    case PRINTED -> failed ? !isRefuted() : !killed && isSupported();
                    case MENTION -> failed && isSupported();
                };
    }

    /**
     * Whether this is a heap error without a recent full collection. Such an error cannot be this JVM's own, because a
     * JVM attempts a full collection before it fails an allocation.
     */
    private boolean isRefuted() {
        return trace.kind() == MemoryErrorKind.HEAP && fullCollections.orElse(1) == 0;
    }

    private boolean isSupported() {
        return trace.kind() == MemoryErrorKind.HEAP && fullCollections.orElse(0) > 1;
    }
}
