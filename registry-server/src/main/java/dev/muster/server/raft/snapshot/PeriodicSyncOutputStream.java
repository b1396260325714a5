// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.snapshot;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Writes a large file and fsyncs it after each megabyte. A single fsync at the end would keep the disk busy for a long
 * time and delay the fsyncs for clients. The caller fsyncs the last part. Not thread-safe.
 */
final class PeriodicSyncOutputStream extends OutputStream {
    private static final int SYNC_BYTES = 1 << 20;

    private final FileChannel channel;
    private long unsyncedBytes;

    PeriodicSyncOutputStream(FileChannel channel) {
        this.channel = channel;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes, offset, length);
        while (buffer.hasRemaining()) {
            unsyncedBytes += channel.write(buffer);
        }
        if (unsyncedBytes >= SYNC_BYTES) {
            channel.force(false);
            unsyncedBytes = 0;
        }
    }
}
