// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

/** A job cannot be started, or has failed. The message is for the user. */
public final class JobException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public JobException(String message) {
        super(message);
    }

    JobException(String message, Throwable cause) {
        super(message, cause);
    }
}
