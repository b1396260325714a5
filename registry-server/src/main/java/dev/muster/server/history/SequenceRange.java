// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

/** A range of event sequence numbers, from {@code first} to {@code last}, both inclusive. Immutable. */
record SequenceRange(long first, long last) {}
