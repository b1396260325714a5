// SPDX-License-Identifier: Apache-2.0
package dev.muster.files;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;

/**
 * An output whose data reaches its target only when it is complete. The data is collected in a draft, and closing the draft without a
 * {@link #commit} leaves the target unchanged. Not thread-safe.
 *
 * <p>A regular file is replaced atomically. A symbolic link is kept, and its target is replaced. Pipes, devices and
 * standard output receive the data as a stream, and are never replaced.
 */
public abstract sealed class AtomicOutput implements AutoCloseable permits FileDraft, StreamDraft {
    private static final Path STANDARD_OUTPUT = Path.of("-");

    /**
     * Starts a draft for a target that the user of a command names. Waits for the reader of a named pipe.
     *
     * @param target a file, a pipe, a device, or {@code -} for standard output
     * @param attributes the attributes of a new file
     * @throws IOException if the target cannot be written
     */
    public static AtomicOutput create(Path target, FileAttribute<?>... attributes) throws IOException {
        if (isStandardOutput(target)) {
            return new StreamDraft(new FileOutputStream(FileDescriptor.out));
        }
        Path file = SymbolicLinks.follow(target);
        return SymbolicLinks.isStream(file)
                ? new StreamDraft(Files.newOutputStream(file, StandardOpenOption.WRITE, StandardOpenOption.APPEND))
                : new FileDraft(file, attributes);
    }

    /** Returns whether the target is the standard output of this process. Messages must not go there then. */
    public static boolean isStandardOutput(Path target) throws IOException {
        return target.equals(STANDARD_OUTPUT) || SymbolicLinks.isStandardOutput(SymbolicLinks.follow(target));
    }

    /** Returns whether the target is a regular file or a folder that exists. */
    public static boolean exists(Path target) throws IOException {
        return !isStandardOutput(target)
                && Files.exists(target)
                && !SymbolicLinks.isStream(SymbolicLinks.follow(target));
    }

    /** Returns the stream for the data. */
    public abstract OutputStream out();

    /** Returns the data that was written so far, read back from where it is stored. Close the stream before a commit. */
    public abstract InputStream written() throws IOException;

    /** Returns the number of bytes that were written so far. */
    public abstract long size() throws IOException;

    /** Puts the data into the target. The data of a file is durable then. */
    public abstract void commit() throws IOException;

    @Override
    public abstract void close() throws IOException;
}
