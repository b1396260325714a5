// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.incident;

import dev.muster.keeper.disk.ChecksummedFile;
import dev.muster.keeper.disk.DamagedFileException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The incidents of a keeper, in two files of bounded size with one checksummed line for each incident. An incident is
 * durable when {@link #append} returns. An incomplete last line is truncated, and damaged lines are skipped.
 * Thread-safe.
 */
public final class IncidentJournal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IncidentJournal.class);
    private static final long MAX_FILE_BYTES = 1024 * 1024;

    private final Path folder;
    private final long maxFileBytes;
    private final String name;
    private final List<Incident> incidents = new ArrayList<>();
    private FileChannel file;
    private long nextNumber = 1;
    /** The number of the first incident in the newer file. */
    private long firstInCurrentFile;

    private long lastUploaded;

    private IncidentJournal(Path folder, long maxFileBytes) throws IOException {
        this.folder = folder;
        this.maxFileBytes = maxFileBytes;
        this.name = readOrCreateName(folder.resolve("journal-name"));
        read(folder.resolve("incidents.old"));
        int older = incidents.size();
        long validEnd = read(folder.resolve("incidents.log"));
        this.file = channel(folder.resolve("incidents.log"));
        file.truncate(validEnd);
        this.lastUploaded = readLastUploaded(folder.resolve("incidents.sent"));
        this.nextNumber = Math.max(nextNumber, lastUploaded + 1);
        this.firstInCurrentFile =
                older < incidents.size() ? incidents.get(older).number() : nextNumber;
    }

    /** Opens the journal in a folder, or creates it. */
    public static IncidentJournal open(Path folder) throws IOException {
        return open(folder, MAX_FILE_BYTES);
    }

    static IncidentJournal open(Path folder, long maxFileBytes) throws IOException {
        return new IncidentJournal(folder, maxFileBytes);
    }

    /** The unique name of this journal. */
    public String name() {
        return name;
    }

    /**
     * Appends an incident and assigns its number. The returned incident is durable.
     *
     * @throws IOException if the incident cannot be written
     */
    public synchronized Incident append(Incident incident) throws IOException {
        Incident numbered = incident.withNumber(nextNumber);
        byte[] line = IncidentLine.write(numbered);
        if (file.position() + line.length > maxFileBytes) {
            rotate();
        }
        long start = file.position();
        try {
            ByteBuffer left = ByteBuffer.wrap(line);
            while (left.hasRemaining()) {
                file.write(left);
            }
            file.force(false);
        } catch (IOException e) {
            // Remove the incomplete line, which would make the following lines unreadable.
            file.truncate(start);
            throw e;
        }
        nextNumber++;
        incidents.add(numbered);
        return numbered;
    }

    /** The newest incidents that match the filter, up to the limit, newest last. */
    public synchronized List<Incident> newest(int limit, Predicate<Incident> filter) {
        List<Incident> found = new ArrayList<>();
        for (int i = incidents.size() - 1; i >= 0 && found.size() < limit; i--) {
            if (filter.test(incidents.get(i))) {
                found.add(incidents.get(i));
            }
        }
        Collections.reverse(found);
        return found;
    }

    /** The oldest incident that is not marked as uploaded. */
    public synchronized Optional<Incident> oldestNotUploaded() {
        return incidents.stream()
                .filter(incident -> incident.number() > lastUploaded)
                .findFirst();
    }

    /** Marks all incidents up to this number as uploaded. */
    public synchronized void markUploaded(long number) throws IOException {
        lastUploaded = number;
        ChecksummedFile.replace(folder.resolve("incidents.sent"), Long.toString(number));
    }

    @Override
    public synchronized void close() throws IOException {
        file.close();
    }

    /** Replaces the older file by the full newer file, and starts a new one. */
    private void rotate() throws IOException {
        file.close();
        long lastDropped = firstInCurrentFile - 1;
        Files.move(
                folder.resolve("incidents.log"),
                folder.resolve("incidents.old"),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
        incidents.removeIf(incident -> incident.number() <= lastDropped);
        if (lastDropped > lastUploaded) {
            LOG.warn(
                    "the journal is full: incidents {} to {} were deleted before their upload",
                    lastUploaded + 1,
                    lastDropped);
        }
        file = channel(folder.resolve("incidents.log"));
        firstInCurrentFile = nextNumber;
    }

    /** Reads a file and skips damaged lines. Returns the end of the last valid line. */
    private long read(Path path) throws IOException {
        if (!Files.exists(path)) {
            return 0;
        }
        byte[] all = Files.readAllBytes(path);
        int validEnd = 0;
        int validBytes = 0;
        int start = 0;
        for (int end = 0; end < all.length; end++) {
            if (all[end] == '\n') {
                Optional<Incident> incident =
                        IncidentLine.read(new String(all, start, end - start, StandardCharsets.UTF_8));
                if (incident.isPresent()) {
                    incidents.add(incident.get());
                    nextNumber = incident.get().number() + 1;
                    validEnd = end + 1;
                    validBytes += validEnd - start;
                }
                start = end + 1;
            }
        }
        if (validBytes < all.length) {
            LOG.warn("{} is damaged: skipped {} of {} bytes", path, all.length - validBytes, all.length);
        }
        return validEnd;
    }

    private static FileChannel channel(Path path) throws IOException {
        FileChannel channel = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        channel.position(channel.size());
        // Flush the file, because the previous keeper may have been killed before its fsync.
        channel.force(true);
        return channel;
    }

    /**
     * Reads the journal's name, or creates a new one if the name file is missing or damaged. In that case, an incident
     * that was being uploaded may appear in the event log twice, with the old and the new journal name.
     */
    private static String readOrCreateName(Path path) throws IOException {
        Optional<String> value = readValue(path);
        if (value.isPresent()) {
            return value.get();
        }
        String created = UUID.randomUUID().toString().substring(0, 8);
        ChecksummedFile.replace(path, created);
        return created;
    }

    /**
     * Reads the number of the last uploaded incident; 0 if it is missing or damaged. The uploader then searches the
     * event log.
     */
    private static long readLastUploaded(Path path) throws IOException {
        return readValue(path).map(Long::parseLong).orElse(0L);
    }

    private static Optional<String> readValue(Path path) throws IOException {
        try {
            return ChecksummedFile.read(path);
        } catch (DamagedFileException e) {
            LOG.warn("ignoring a damaged file: {}", e.getMessage());
            return Optional.empty();
        }
    }
}
