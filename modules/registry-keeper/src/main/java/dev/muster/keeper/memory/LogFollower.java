// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Reads new lines of a log file, up to a maximum size for each call. Skips older lines if there are too many. Starts
 * again at the beginning if the file was truncated. Not thread-safe.
 */
final class LogFollower {
    private static final int MAX_READ_BYTES = 256 << 10;

    private final Path file;
    private long position;

    /** Starts at the present end of the file. */
    LogFollower(Path file) {
        this.file = file;
        this.position = size();
    }

    /**
     * The lines since the previous call. The last line may be incomplete, and so may a stack trace that the program is
     * writing.
     */
    List<String> lines() {
        long size = size();
        if (size == position) {
            return List.of();
        }
        if (size < position) {
            position = 0;
        }
        position = Math.max(position, size - MAX_READ_BYTES);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            ByteBuffer buffer = ByteBuffer.allocate((int) (size - position));
            while (buffer.hasRemaining() && channel.read(buffer, position + buffer.position()) >= 0) {
                // One read may return only a part of the file.
            }
            position += buffer.position();
            return StandardCharsets.UTF_8
                    .decode(buffer.flip())
                    .toString()
                    .lines()
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    private long size() {
        try {
            return Files.size(file);
        } catch (NoSuchFileException e) {
            return 0;
        } catch (IOException e) {
            return position;
        }
    }
}
