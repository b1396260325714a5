// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.edge;

/** What a keeper knows about one of its own instances. The registry does not know why an instance is down. */
public enum Readiness {
    READY,
    /** The instance was ready, and each failure of its readiness probe since then was a timeout. */
    BUSY,
    /**
     * The previous keeper process found the instance not ready, and since then its probes have failed only by timeout.
     */
    POSSIBLY_BUSY,
    /** The instance is starting, fails its probe other than by timeout, hangs, drains or has exited. */
    UNAVAILABLE
}
