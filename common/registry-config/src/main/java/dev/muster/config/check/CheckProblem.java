// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.check;

/**
 * Why a probe has not passed. The texts contain no timestamp and no output of the target, so that a problem that persists causes no
 * further write to the registry. Later releases may add texts. Immutable.
 */
public record CheckProblem(String text) {
    public static final CheckProblem REFUSED = new CheckProblem("refused");
    public static final CheckProblem TIMEOUT = new CheckProblem("timeout");
    public static final CheckProblem UNREACHABLE = new CheckProblem("unreachable");
    public static final CheckProblem UNKNOWN_NAME = new CheckProblem("unknown name");
    /** The connection ended without an answer, or the answer is in another protocol. */
    public static final CheckProblem BAD_ANSWER = new CheckProblem("bad answer");

    public static final CheckProblem CERTIFICATE = new CheckProblem("certificate");
    public static final CheckProblem NOT_SERVING = new CheckProblem("not serving");
    public static final CheckProblem NOT_ALLOWED = new CheckProblem("not allowed");
    public static final CheckProblem INVALID = new CheckProblem("invalid");

    private static final String HTTP = "HTTP ";

    /** Returns the problem of a status other than 2xx. */
    public static CheckProblem http(int status) {
        return new CheckProblem(HTTP + status);
    }

    /** Whether the target itself has reported that it is unhealthy. */
    public boolean isAnswer() {
        return text.startsWith(HTTP) || equals(NOT_SERVING);
    }

    /** Whether nothing came from the host of the target, not even a refusal. */
    public boolean isSilence() {
        return equals(TIMEOUT) || equals(UNREACHABLE) || equals(UNKNOWN_NAME);
    }

    /** Whether no probe was sent. This says nothing about the target. */
    public boolean isNotRun() {
        return equals(NOT_ALLOWED) || equals(INVALID);
    }

    /** Whether the cause may be the checker or its network, so that a second checker has to confirm it. */
    public boolean needsConfirmation() {
        return !isAnswer() && !isNotRun();
    }

    @Override
    public String toString() {
        return text;
    }
}
