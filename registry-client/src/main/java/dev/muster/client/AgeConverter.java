// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Converts ages, in which {@link ChronoUnit#FOREVER} stands for unknown, to optional values. Stateless. */
final class AgeConverter {
    private static final Duration UNKNOWN = ChronoUnit.FOREVER.getDuration();

    private AgeConverter() {}

    static Optional<Duration> known(Duration age) {
        return age.equals(UNKNOWN) ? Optional.empty() : Optional.of(age);
    }
}
