// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.jvm;

import dev.muster.host.rights.UntrustedFiles;
import dev.muster.keeper.process.ProcessId;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The file in which a JVM publishes its performance counters. The file stays open, so the last values are readable
 * after the JVM has deleted it at its exit. It is not mapped, because its owner could truncate it. Not thread-safe.
 */
public final class CounterFile implements Closeable {
    /**
     * Matches the line of {@code /proc/PID/maps} with the JVM's writable mapping of its counter file. Finding the file
     * this way excludes a stale file of an earlier process with the same pid, because that is not mapped.
     */
    private static final Pattern MAPPING = Pattern.compile("\\S+ rw-s [^/]*/(.*/hsperfdata_[^/]+/\\d+)");

    /** The largest value of {@code -XX:PerfDataMemorySize}. */
    private static final int MAX_BYTES = 2 << 20;

    private final FileChannel channel;
    private final byte[] content;
    private final PerfData counters = new PerfData();

    private CounterFile(FileChannel channel, int size) {
        this.channel = channel;
        this.content = new byte[size];
    }

    /** Opens the file; empty if the JVM has none, or none yet. */
    public static Optional<CounterFile> open(ProcessId process) {
        try (Stream<String> maps = Files.lines(JvmFiles.path(process, "maps"), StandardCharsets.ISO_8859_1)) {
            Optional<Path> file = maps.filter(line -> line.contains("/hsperfdata_"))
                    .map(MAPPING::matcher)
                    .filter(Matcher::matches)
                    .map(mapping -> Path.of("/", mapping.group(1)))
                    .findFirst();
            if (file.isEmpty()) {
                return Optional.empty();
            }
            int size = (int) Math.min(MAX_BYTES, Files.size(JvmFiles.path(process, "root" + file.get())));
            return Optional.of(
                    new CounterFile(UntrustedFiles.seenBy(process.pid()).open(file.get()), size));
        } catch (IOException | UncheckedIOException | InvalidPathException e) {
            return Optional.empty();
        }
    }

    /** The present values, valid until the next call; empty if the file is unreadable or damaged. */
    public Optional<PerfData> read() {
        try {
            return channel.read(ByteBuffer.wrap(content), 0) == content.length && counters.update(content)
                    ? Optional.of(counters)
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** The values of the last read as text, also after {@link #close}. */
    public String print() {
        return counters.print();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
