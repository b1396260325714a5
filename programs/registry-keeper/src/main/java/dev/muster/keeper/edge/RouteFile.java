// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.edge;

import dev.muster.files.DurableFile;
import dev.muster.host.rights.UntrustedFiles;
import dev.muster.keeper.disk.ChecksummedFile;
import dev.muster.keeper.disk.DamagedFileException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that a proxy reads, and the keeper's copy of the last accepted content. The modification time of the copy is
 * the time at which the registry last confirmed the content. Both files are replaced atomically. Not thread-safe.
 */
final class RouteFile {
    private static final Logger LOG = LoggerFactory.getLogger(RouteFile.class);

    private final Path file;
    private final Path acceptedCopy;

    /**
     * The accepted content, kept in memory while its copy cannot be written, so that routes are updated even if the
     * disk is full.
     */
    private Optional<String> unsaved = Optional.empty();

    private RouteFile(Path file, Path acceptedCopy) {
        this.file = file;
        this.acceptedCopy = acceptedCopy;
    }

    /**
     * Restores the last accepted content in the proxy's file, in case that a previous keeper ended during a check.
     *
     * @param file the file that the proxy reads
     * @param acceptedCopy the keeper's copy
     * @throws IOException if a file cannot be read or written
     */
    static RouteFile open(Path file, Path acceptedCopy) throws IOException {
        RouteFile routeFile = new RouteFile(file, acceptedCopy);
        Optional<String> accepted = routeFile.accepted();
        if (accepted.isPresent() && !routeFile.contains(accepted.get())) {
            routeFile.offer(accepted.get());
        }
        return routeFile;
    }

    /** The last accepted content; empty if there is none or the copy is damaged. */
    Optional<String> accepted() throws IOException {
        if (unsaved.isPresent()) {
            return unsaved;
        }
        try {
            return ChecksummedFile.read(acceptedCopy);
        } catch (DamagedFileException e) {
            LOG.warn("keeping {} unchanged until the registry is reachable: {}", file, e.getMessage());
            return Optional.empty();
        }
    }

    /** The time at which the registry last confirmed the content. */
    Instant confirmedAt() throws IOException {
        return Files.getLastModifiedTime(acceptedCopy).toInstant();
    }

    /** Writes content that the proxy's check has not accepted yet. */
    void offer(String text) throws IOException {
        UntrustedFiles.replace(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Saves the offered content as accepted. */
    void accept(String text, Instant confirmedAt) throws IOException {
        try {
            ChecksummedFile.replace(acceptedCopy, text);
            Files.setLastModifiedTime(acceptedCopy, FileTime.from(confirmedAt));
            unsaved = Optional.empty();
        } catch (IOException e) {
            if (unsaved.isEmpty()) {
                LOG.warn("cannot save a copy of {}: {}", file, e.toString());
            }
            unsaved = Optional.of(text);
            // Delete the outdated copy, because the next keeper would restore it.
            Files.deleteIfExists(acceptedCopy);
        }
    }

    /** Restores the last accepted content, and saves the rejected content next to the keeper's copy. */
    void reject(String text) throws IOException {
        try {
            DurableFile.replace(
                    acceptedCopy.resolveSibling(acceptedCopy.getFileName() + ".refused"),
                    text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("cannot save the rejected content of {}: {}", file, e.toString());
        }
        Optional<String> previous = accepted();
        if (previous.isPresent()) {
            offer(previous.get());
        } else {
            UntrustedFiles.HOST.delete(file);
        }
    }

    /** Saves the time at which the registry confirmed the content again. */
    void confirm(Instant confirmedAt) throws IOException {
        if (unsaved.isPresent()) {
            accept(unsaved.get(), confirmedAt);
            return;
        }
        Files.setLastModifiedTime(acceptedCopy, FileTime.from(confirmedAt));
    }

    private boolean contains(String text) {
        byte[] expected = text.getBytes(StandardCharsets.UTF_8);
        try {
            return Arrays.equals(expected, UntrustedFiles.HOST.read(file, expected.length + 1));
        } catch (IOException missingOrNotRegular) {
            return false;
        }
    }
}
