// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

/** The time for which a client has waited for the result of a write. Immutable. */
public record WriteWait(String client, Span span) {}
