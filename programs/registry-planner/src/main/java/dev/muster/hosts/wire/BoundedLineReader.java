// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.wire;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;

/** Splits a stream into lines of UTF-8 with a bounded length. Stateless. */
public final class BoundedLineReader {
    /** A longer line is split. Even if each byte has to be replaced, a line fits into a frame. */
    private static final int MAX_BYTES = Frame.MAX_LINE_BYTES / 4;

    private BoundedLineReader() {}

    /** Whether a line is short enough not to be split. */
    public static boolean fits(String line) {
        return line.getBytes(StandardCharsets.UTF_8).length < MAX_BYTES;
    }

    /** Returns the next line, and reads no further. Only a line feed ends a line. Empty at the end of the stream. */
    public static Optional<String> next(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        while (line.size() < MAX_BYTES) {
            int next = in.read();
            if (next < 0 && line.size() == 0) {
                return Optional.empty();
            }
            if (next < 0 || next == '\n') {
                break;
            }
            line.write(next);
        }
        return Optional.of(line.toString(StandardCharsets.UTF_8));
    }

    /** Passes each line to the consumer until the stream ends, and closes it. */
    public static void read(InputStream in, Consumer<String> consumer) {
        try (InputStream buffered = new BufferedInputStream(in)) {
            for (Optional<String> line = next(buffered); line.isPresent(); line = next(buffered)) {
                consumer.accept(line.get());
            }
        } catch (IOException e) {
            // The process was ended, and its exit code tells why.
        }
    }
}
