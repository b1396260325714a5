// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.rights;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A handle to an open directory. No operation follows a symbolic link, so a user who changes the directory or its parents meanwhile
 * cannot redirect the keeper. Not thread-safe.
 */
final class PinnedDirectory implements Closeable {
    private static final Path SELF = Path.of(".");

    private final Path path;
    private final SecureDirectoryStream<Path> stream;

    private PinnedDirectory(Path path, SecureDirectoryStream<Path> stream) {
        this.path = path;
        this.stream = stream;
    }

    /** Opens a path that begins with {@code root}, and has no link after that. */
    @SuppressWarnings("StreamResourceLeak") // The result owns the stream.
    static PinnedDirectory open(Path root, Path real) throws IOException {
        DirectoryStream<Path> top = Files.newDirectoryStream(root);
        if (!(top instanceof SecureDirectoryStream<Path> secure)) {
            top.close();
            throw new IOException("this JDK cannot open " + real + " safely (expected: a JDK that uses openat)");
        }
        PinnedDirectory directory = new PinnedDirectory(root, secure);
        for (int i = root.getNameCount(); i < real.getNameCount(); i++) {
            try (PinnedDirectory parent = directory) {
                directory = parent.enter(real.getName(i));
            }
        }
        return directory;
    }

    /** Opens a subdirectory. The JDK has no O_DIRECTORY, but appending "/." has the same effect, so a FIFO cannot block the call. */
    private PinnedDirectory enter(Path name) throws IOException {
        Object expected = attributes(name).fileKey();
        PinnedDirectory child = new PinnedDirectory(path.resolve(name), stream.newDirectoryStream(name.resolve(SELF)));
        try {
            child.requireKey(expected);
            return child;
        } catch (IOException e) {
            child.close();
            throw e;
        }
    }

    /** The owner and the mode of this directory. */
    ResolvedPath.Entry entry() throws IOException {
        ResolvedPath.Entry entry = ResolvedPath.Entry.of(path.resolve(SELF));
        requireKey(entry.key());
        return entry;
    }

    /** Whether only root can change this directory, and this file in it. */
    boolean isRootOnly(Path name) throws IOException {
        ResolvedPath.Entry file = ResolvedPath.Entry.of(path.resolve(name));
        return Stream.of(entry(), file).allMatch(each -> each.owner() == UserIds.ROOT && !each.isShared())
                && file.key().equals(attributes(name).fileKey());
    }

    private void requireKey(Object expected) throws IOException {
        if (!expected.equals(attributes(SELF).fileKey())) {
            throw new FileSystemException(path.toString(), null, "was replaced while the keeper opened it");
        }
    }

    /** Opens a regular file. If it has just been replaced by a FIFO, each positional read fails. */
    FileChannel read(Path name) throws IOException {
        if (!attributes(name).isRegularFile()) {
            throw new FileSystemException(path.resolve(name).toString(), null, "not a regular file");
        }
        ResolvedPath.Entry directory = entry();
        // If the file may be replaced by a FIFO, open it for writing too. The JDK has no O_NONBLOCK, but Linux opens a
        // FIFO for reading and writing without blocking.
        boolean mayBeReplaced = directory.owner() != UserIds.ROOT || directory.isShared();
        try {
            return channel(
                    name,
                    mayBeReplaced
                            ? Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)
                            : Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS));
        } catch (FileSystemException e) {
            if (Files.isWritable(path)) {
                throw e;
            }
            // Even root cannot write on this mount, so open the file read-only.
            return channel(name, Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS));
        }
    }

    FileChannel create(Path name) throws IOException {
        return channel(name, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
    }

    /** Replaces a file atomically and durably. The temporary file is hidden, because a proxy may read all other files of the directory. */
    void replace(Path name, byte[] content) throws IOException {
        Path temporary = Path.of("." + name + ".new");
        delete(temporary);
        try (FileChannel file = create(temporary);
                FileChannel directory = channel(SELF, Set.of(StandardOpenOption.READ))) {
            Channels.newOutputStream(file).write(content);
            file.force(true);
            stream.move(temporary, stream, name);
            directory.force(true);
        } finally {
            delete(temporary);
        }
    }

    void delete(Path name) throws IOException {
        try {
            stream.deleteFile(name);
        } catch (NoSuchFileException missing) {
            // Already deleted.
        }
    }

    @Override
    public void close() throws IOException {
        stream.close();
    }

    private FileChannel channel(Path name, Set<? extends OpenOption> options) throws IOException {
        return (FileChannel) stream.newByteChannel(name, options);
    }

    private BasicFileAttributes attributes(Path name) throws IOException {
        return stream.getFileAttributeView(name, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .readAttributes();
    }
}
