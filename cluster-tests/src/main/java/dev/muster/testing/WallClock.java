// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import dev.muster.support.Child;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The wall clock of a node's processes, which a test can shift. Implemented by {@code src/main/c/clockshift.c}. Does
 * not affect monotonic clocks. Not thread-safe.
 */
public final class WallClock {
    private static final Logger LOG = LoggerFactory.getLogger(WallClock.class);
    private static final Path SOURCE =
            Path.of("src", "main", "c", "clockshift.c").toAbsolutePath();

    private final Path library;
    private final Path file;

    private WallClock(Path library, Path file) {
        this.library = library;
        this.file = file;
    }

    /** The compiled library. Created on first use. */
    private static final class Library {
        static final Optional<Path> FILE = compile();

        private static Optional<Path> compile() {
            Path file = TestFolders.fresh("clockshift").resolve("clockshift.so");
            try {
                Child.of(
                                "cc",
                                "-std=c11",
                                "-O2",
                                "-Wall",
                                "-Wextra",
                                "-Werror",
                                "-shared",
                                "-fPIC",
                                "-o",
                                file.toString(),
                                SOURCE.toString())
                        .runOrFail();
                return Optional.of(file);
            } catch (UncheckedIOException | IllegalStateException e) {
                LOG.warn("skipped: shifted clocks need a C compiler: {}", e.toString());
                return Optional.empty();
            }
        }
    }

    /** Creates a clock without a shift, which is stored in this file. Returns nothing if the host has no C compiler. */
    static Optional<WallClock> in(Path file) {
        return Library.FILE.map(library -> {
            WallClock clock = new WallClock(library, file);
            clock.shift(Duration.ZERO);
            return clock;
        });
    }

    /** Returns the environment variables that give a process this clock. */
    Map<String, String> environment() {
        return Map.of(
                "LD_PRELOAD",
                library.toString(),
                "MUSTER_CLOCK_SHIFT",
                file.toAbsolutePath().toString());
    }

    /** Sets the difference to the clock of the host. */
    public void shift(Duration difference) {
        ByteBuffer seconds =
                ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder()).putLong(0, difference.toSeconds());
        try {
            // The processes have mapped the file, so it must be overwritten in place.
            Files.write(file, seconds.array(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
