// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.log;

import com.google.protobuf.ByteString;

/**
 * An entry of the log.
 *
 * @param data the encoded commands; empty in the entry with which a leader commits those of earlier terms
 */
record Entry(long term, long index, ByteString data) {}
