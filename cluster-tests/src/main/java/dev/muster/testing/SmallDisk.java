// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.support.Child;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A small in-memory file system (tmpfs) for the data of a node, which a test can fill. Mounting it requires root;
 * otherwise the test is skipped. Not thread-safe.
 */
public final class SmallDisk implements AutoCloseable {
    private static final int BLOCK = 1 << 20;
    private static final int PAGE = 1 << 12;

    private final TestNode node;
    private final Path ballast;

    private SmallDisk(TestNode node) {
        this.node = node;
        this.ballast = node.data().resolve("ballast");
    }

    /** Replaces the disk of a node by an empty one of this size. Returns when the node serves again. */
    public static SmallDisk of(TestNode node, int mebibytes) {
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: only root can mount a small disk");
        node.kill();
        node.wipe();
        try {
            Files.createDirectories(node.data());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Child.of(
                        "mount",
                        "-t",
                        "tmpfs",
                        "-o",
                        "size=" + mebibytes + "m",
                        "muster-test",
                        node.data().toString())
                .runOrFail();
        node.restart();
        return new SmallDisk(node);
    }

    /** Fills the disk except for this many MiB. */
    public void fillExcept(int mebibytes) {
        try (FileChannel file = FileChannel.open(ballast, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (free() >= (long) (mebibytes + 1) * BLOCK) {
                file.write(ByteBuffer.allocate(BLOCK));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fills the disk completely. */
    public void fill() {
        try (FileChannel file = FileChannel.open(ballast, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (file.write(ByteBuffer.allocate(PAGE)) == PAGE) {
                // The page was written.
            }
        } catch (IOException full) {
            // The disk is full.
        }
    }

    /** Deletes the data that {@link #fillExcept} wrote. */
    public void empty() {
        try {
            Files.deleteIfExists(ballast);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long free() throws IOException {
        return Files.getFileStore(node.data()).getUsableSpace();
    }

    /** Gives the node an empty folder on the normal disk. Returns when the node serves. */
    @Override
    public void close() {
        if (node.isUp()) {
            node.kill();
        }
        Child.of("umount", "--lazy", node.data().toString()).runOrFail();
        node.wipe();
        node.restart();
    }
}
