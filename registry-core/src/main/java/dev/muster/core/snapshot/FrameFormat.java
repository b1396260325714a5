// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.snapshot;

import java.nio.charset.StandardCharsets;

/** The constants of the frame format; see {@link SnapshotCodec}. */
final class FrameFormat {
    /** The first bytes of a snapshot. */
    static final byte[] MAGIC = "MUSTRSNP".getBytes(StandardCharsets.US_ASCII);

    /** The only format version that this release writes and reads. */
    static final int VERSION = 1;

    /** The size of a frame header: section number, flags, number of records, payload length and checksum. */
    static final int HEADER_BYTES = Short.BYTES + Short.BYTES + 3 * Integer.BYTES;

    /** The part of the header that the checksum covers. */
    static final int CHECKED_HEADER_BYTES = HEADER_BYTES - Integer.BYTES;

    /** Flag: a reader that does not know this section must reject the snapshot. */
    static final int REQUIRED = 1;

    /** The payload size at which the writer finishes a frame. */
    static final int TARGET_PAYLOAD_BYTES = 256 * 1024;

    /**
     * Initial size of the reused frame buffers: 1.5 times the target payload size. If it were twice that payload size, G1 would treat
     * the buffers as humongous objects in a small heap and never move them.
     */
    static final int BUFFER_BYTES = TARGET_PAYLOAD_BYTES + TARGET_PAYLOAD_BYTES / 2;

    /** The maximum payload, and the maximum size that a reader allocates for it. */
    static final int MAX_PAYLOAD_BYTES = 1024 * 1024;

    /** The payload of the last frame: the length and the CRC32C of all bytes before that frame. */
    static final int END_BYTES = Long.BYTES + Integer.BYTES;

    private FrameFormat() {}
}
