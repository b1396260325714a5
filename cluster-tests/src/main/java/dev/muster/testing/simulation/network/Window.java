// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.network;

/** The flow control of one direction of a call: a sender is ready while the receiver has taken nearly all messages. */
final class Window {
    /** Less than a real connection holds, so that a small load reaches the code for slow receivers. */
    private static final int MESSAGES = 64;

    private final Runnable onReady;
    private int untaken;

    /** {@code onReady} runs at the receiver when the window opens again. */
    Window(Runnable onReady) {
        this.onReady = onReady;
    }

    boolean isOpen() {
        return untaken < MESSAGES;
    }

    void sent() {
        untaken++;
    }

    void taken() {
        if (untaken-- == MESSAGES) {
            onReady.run();
        }
    }
}
