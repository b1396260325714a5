// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The status of a check in Consul. */
public enum CheckStatus {
    PASSING,
    WARNING,
    CRITICAL;

    /** Returns the status with this name; empty if Consul has none. */
    public static Optional<CheckStatus> parse(String text) {
        return Arrays.stream(values())
                .filter(status -> status.text().equals(text))
                .findFirst();
    }

    /** The name in requests and responses. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
