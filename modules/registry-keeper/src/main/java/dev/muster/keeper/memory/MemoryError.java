// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import java.time.Instant;
import java.util.Optional;

/**
 * Memory errors of one kind that one poll detected. Immutable.
 *
 * @param kind the kind of error
 * @param count the number of errors since the previous poll, at least 1
 * @param thrownAt the time of the last error according to the JVM; the time of detection if unknown
 * @param seenAt the time of detection
 * @param site class and method of the last error; empty if unknown
 */
public record MemoryError(
        MemoryErrorKind kind, long count, Instant thrownAt, Instant seenAt, Optional<ErrorSite> site) {}
