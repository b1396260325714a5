// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects the logs of running processes against truncation and deletion. A script that writes to {@code /dev/stderr}
 * truncates its log, so the guard remembers the last lines and appends them to {@code NAME.log.1}. A deleted or renamed
 * log still gets the output, so the guard keeps a second hard link and restores the name. Thread-safe.
 *
 * <p>The guard keeps the last 16 KiB of each log in memory, which includes the last output of a crashed process. A
 * renamed log gets its name back at the next write of its process, unless something has written to a new file of that
 * name.
 */
public final class LogGuard {
    private static final Logger LOG = LoggerFactory.getLogger(LogGuard.class);
    private static final int TAIL_BYTES = 16 << 10;

    /** The last bytes of a log, as ISO-8859-1 text. */
    private record Tail(long end, long modifiedMillis, String bytes) {
        static final Tail NONE = new Tail(0, 0, "");
    }

    private final Path links;
    private final long rotatedBytes;
    private final Map<Path, Tail> tails = new HashMap<>();

    /**
     * {@code links} is a directory for hard links, on the file system of the logs. A log above {@code rotatedBytes}
     * that shrinks is assumed to be rotated, not truncated.
     */
    public LogGuard(Path links, long rotatedBytes) {
        this.links = links;
        this.rotatedBytes = rotatedBytes;
    }

    /** Starts guarding a log, and checks it now. Call it before a program gets the log. */
    public synchronized void guard(Path log) {
        tails.put(log, check(log, tails.getOrDefault(log, Tail.NONE)));
    }

    /** Stops guarding a log to which no process writes any more. */
    public synchronized void release(Path log) {
        if (tails.containsKey(log)) {
            guard(log);
            tails.remove(log);
            var _ = link(log).toFile().delete();
        }
    }

    /**
     * Renames a log and its rotated file to {@code NAME.old} if they belong to this user, whose processes may still
     * have them open. The caller must ensure that no supervised process is writing to the log.
     */
    public synchronized void setAside(Path log, String user) throws IOException {
        for (Path file : List.of(log, older(log))) {
            if (Files.exists(file) && Files.getOwner(file).getName().equals(user)) {
                tails.remove(file);
                Files.deleteIfExists(link(file));
                Files.move(file, Path.of(file + ".old"), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    public synchronized void checkAll() {
        tails.replaceAll(this::check);
    }

    private Tail check(Path log, Tail known) {
        keepName(log);
        long modified = log.toFile().lastModified();
        if (modified == known.modifiedMillis() && log.toFile().length() == known.end()) {
            return known;
        }
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
            long end = file.length();
            if (end == 0 && isReplaced(log)) {
                return known;
            }
            if (known.end() <= rotatedBytes
                    && (end < known.end() || !bytesBefore(known.end(), file).equals(known.bytes()))) {
                save(log, known);
            }
            return new Tail(end, modified, bytesBefore(end, file));
        } catch (IOException e) {
            LOG.debug("cannot check {}", log, e);
            return known;
        }
    }

    private void save(Path log, Tail erased) throws IOException {
        Path older = older(log);
        Files.writeString(
                older,
                erased.bytes(),
                StandardCharsets.ISO_8859_1,
                StandardOpenOption.CREATE,
                older.toFile().length() < 2 * rotatedBytes
                        ? StandardOpenOption.APPEND
                        : StandardOpenOption.TRUNCATE_EXISTING);
    }

    private void keepName(Path log) {
        Path link = link(log);
        try {
            if (!Files.exists(link)) {
                if (Files.exists(log)) {
                    Files.createLink(link, log);
                }
            } else if (Files.exists(log)) {
                followWriter(log);
            } else if (Files.getAttribute(link, "unix:nlink").equals(1)) {
                restore(log);
            } else {
                // The log was renamed. Create an empty file, whose modification time shows whether the log is written
                // to afterwards.
                Files.createFile(log);
            }
        } catch (IOException e) {
            LOG.debug("cannot link {}", log, e);
        }
    }

    /**
     * Handles a log whose name now belongs to a new file. If the new file has been written to, it is guarded from now
     * on. If instead the old file is still being written to, the old file gets its name back.
     */
    private void followWriter(Path log) throws IOException {
        if (!isReplaced(log)) {
            return;
        }
        Path link = link(log);
        if (Files.size(log) > 0) {
            Files.delete(link);
            Files.createLink(link, log);
        } else if (Files.getLastModifiedTime(link).compareTo(Files.getLastModifiedTime(log)) > 0) {
            restore(log);
        }
    }

    private void restore(Path log) throws IOException {
        Path older = older(log);
        if (Files.exists(older) && Files.isSameFile(older, link(log))) {
            // Delete this link to the log, because a rotation would copy the log onto itself.
            Files.delete(older);
        }
        Files.deleteIfExists(log);
        Files.createLink(log, link(log));
        LOG.warn(
                "restored the deleted or renamed log {}, because a process writes to it;"
                        + " the keeper rotates its logs, so exclude them from logrotate",
                log);
    }

    private boolean isReplaced(Path log) throws IOException {
        return Files.exists(link(log)) && !Files.isSameFile(link(log), log);
    }

    private static Path older(Path log) {
        return log.resolveSibling(log.getFileName() + ".1");
    }

    private Path link(Path log) {
        return links.resolve(String.valueOf(log.getFileName()));
    }

    private static String bytesBefore(long end, RandomAccessFile file) throws IOException {
        byte[] bytes = new byte[(int) Math.min(end, TAIL_BYTES)];
        file.seek(end - bytes.length);
        file.readFully(bytes);
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
