// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.namespaces;

import java.util.Locale;

/** What a client does besides keeping a registration and a view. */
enum Role {
    /** Writes four times a second in its session. In Python and Node.js it takes numbers, and also holds a lock. */
    WRITER,
    /** Holds a lock. It does not write, so only its renewals and its view can notice a fault. */
    HOLDER,
    /** Writes without a session. */
    DIRECT,
    /** Writes so often that its session goes to the leader. It also sends the large writes. */
    BUSY,
    /** Changes the service that all views follow. */
    BEACON;

    String title() {
        return name().toLowerCase(Locale.ROOT);
    }
}
