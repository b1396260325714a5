// SPDX-License-Identifier: Apache-2.0
package dev.muster.support;

import java.time.Duration;

/**
 * The end of a process. Immutable.
 *
 * @param code the exit code; 128 + n after signal n
 * @param took the time from the stop request to the end, or from the start if the process ended by itself
 */
public record Exit(int code, Duration took) {}
