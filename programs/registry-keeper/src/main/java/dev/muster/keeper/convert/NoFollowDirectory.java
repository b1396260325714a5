// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** An open directory whose content another user controls, and may change meanwhile. No operation follows a link. Not thread-safe. */
final class NoFollowDirectory implements Closeable {
    private static final Path SELF = Path.of(".");
    private static final int MAX_NAMES = 100_000;
    private static final int MAX_VISITED = 1_000_000;
    private static final int MAX_DEPTH = 32;

    private final Path path;
    private final SecureDirectoryStream<Path> stream;

    private NoFollowDirectory(Path path, SecureDirectoryStream<Path> stream) {
        this.path = path;
        this.stream = stream;
    }

    /** Opens a directory. The other user may control its content, but must not be able to change the path that leads to it. */
    @SuppressWarnings("StreamResourceLeak") // Justification: the result owns the stream.
    static NoFollowDirectory open(Path directory) throws IOException {
        DirectoryStream<Path> stream = Files.newDirectoryStream(directory.resolve(SELF));
        if (stream instanceof SecureDirectoryStream<Path> secure) {
            return new NoFollowDirectory(directory, secure);
        }
        stream.close();
        throw new IOException("this JDK cannot open " + directory + " safely (expected: a JDK that uses openat)");
    }

    /**
     * Opens a subdirectory. The appended "." stands in for O_DIRECTORY, which the JDK lacks, so that a FIFO cannot
     * block the call.
     */
    NoFollowDirectory enter(Path name) throws IOException {
        BasicFileAttributes expected = attributes(name);
        if (expected.isDirectory()) {
            NoFollowDirectory child =
                    new NoFollowDirectory(path.resolve(name), stream.newDirectoryStream(name.resolve(SELF)));
            if (expected.fileKey().equals(child.attributes(SELF).fileKey())) {
                return child;
            }
            child.close();
        }
        throw new FileSystemException(path.resolve(name).toString(), null, "a link or a file (expected: a directory)");
    }

    /** The sorted names of the entries. Call it once. */
    List<Path> names() throws IOException {
        List<Path> names = new ArrayList<>();
        try {
            for (Path entry : stream) {
                if (names.size() == MAX_NAMES) {
                    throw new FileSystemException(path.toString(), null, "more than " + MAX_NAMES + " entries");
                }
                names.add(entry.getFileName());
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException(path + " cannot be listed", e);
        }
        names.sort(null);
        return names;
    }

    BasicFileAttributes attributes(Path name) throws IOException {
        return stream.getFileAttributeView(name, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .readAttributes();
    }

    /** Reports each symbolic link and special file among these entries and below them. */
    void findIrregular(List<Path> names, Consumer<Path> found) throws IOException {
        var _ = visit(names, found, 0, MAX_VISITED);
    }

    /** Walks these entries recursively, and returns how many more entries may be visited. */
    private int visit(List<Path> names, Consumer<Path> found, int depth, int allowed) throws IOException {
        int left = allowed - names.size();
        if (left < 0 || depth > MAX_DEPTH) {
            throw new FileSystemException(
                    path.toString(), null, "more than " + MAX_VISITED + " files or " + MAX_DEPTH + " levels");
        }
        for (Path name : names) {
            try {
                BasicFileAttributes entry = attributes(name);
                if (entry.isDirectory()) {
                    try (NoFollowDirectory child = enter(name)) {
                        left = child.visit(child.names(), found, depth + 1, left);
                    }
                } else if (!entry.isRegularFile()) {
                    found.accept(path.resolve(name));
                }
            } catch (NoSuchFileException deleted) {
                // Files may disappear during the walk, because the node and the backups are running.
            }
        }
        return left;
    }

    @Override
    public void close() throws IOException {
        stream.close();
    }
}
