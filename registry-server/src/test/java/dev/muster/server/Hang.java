// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import java.time.Duration;

/**
 * The limit of waits that Awaitility does not do: for futures, queues, sockets and calls. It only ends a test that hangs.
 * A test that checks a promised time names its own limit, and has the tag {@code timed}.
 */
public final class Hang {
    public static final int SECONDS = 60;
    public static final int MILLIS = SECONDS * 1_000;
    public static final Duration LIMIT = Duration.ofSeconds(SECONDS);

    private Hang() {}
}
