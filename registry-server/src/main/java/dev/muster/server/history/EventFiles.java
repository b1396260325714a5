// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import dev.muster.core.event.EventRecord;
import dev.muster.files.DurableFile;
import dev.muster.v1.Event;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The event files of one epoch, each a {@link Segment}. Between the segments there can be gaps.
 *
 * <p>If a file is damaged, its damaged end is reported with file and offset, and removed. It becomes a gap: an event is
 * either returned as it was written, or missing. Not thread-safe.
 */
final class EventFiles {
    /** The size limit of one write to a file. The record that reaches the limit is still written as a whole. */
    private static final int MAX_WRITE_BYTES = 256 * 1024;

    private static final Pattern NAME = Pattern.compile("(\\d{1,19})\\.events");

    private final Path folder;
    private final long epoch;
    private final Retention retention;
    private final Consumer<String> report;
    private final NavigableMap<Long, Segment> segments = new TreeMap<>();
    private final Set<Segment> unsynced = new HashSet<>();
    private final ByteBuffer writeBuffer =
            ByteBuffer.allocate(MAX_WRITE_BYTES + Segment.RECORD_HEADER_BYTES + Segment.MAX_EVENT_BYTES);
    private long unsyncedEvents;

    private EventFiles(Path folder, long epoch, Retention retention, Consumer<String> report) {
        this.folder = folder;
        this.epoch = epoch;
        this.retention = retention;
        this.report = report;
    }

    /** Opens and validates the files of the epoch in the folder {@code root}. Deletes the files of other epochs. */
    static EventFiles open(Path root, Epoch epoch, Retention retention, Consumer<String> report) throws IOException {
        Path folder = root.resolve(epoch.folderName());
        Files.createDirectories(folder);
        for (Path other : list(root)) {
            if (!other.equals(folder)) {
                DurableFile.deleteFolder(other);
            }
        }
        EventFiles files = new EventFiles(folder, epoch.fingerprint(), retention, report);
        for (Path file : list(folder)) {
            files.load(file);
        }
        // The process that wrote these events may have been killed before their fsync.
        files.segments.values().forEach(segment -> files.markUnsynced(segment, segment.count()));
        return files;
    }

    /** The lowest sequence in the files, 0 if they are empty. */
    long first() {
        return segments.isEmpty() ? 0 : segments.firstKey();
    }

    /** The highest sequence in the files, 0 if they are empty. */
    long last() {
        return segments.isEmpty() ? 0 : segments.lastEntry().getValue().last();
    }

    /** The total size of the files. */
    long bytes() {
        return segments.values().stream().mapToLong(Segment::bytes).sum();
    }

    /** The lowest sequence in the files that is at least this one, 0 if there is none. */
    long ceiling(long sequence) {
        if (segmentOf(sequence) != null) {
            return sequence;
        }
        Long above = segments.ceilingKey(sequence);
        return above == null ? 0 : above;
    }

    /**
     * Where a search for events of this time or later starts: the first sequence of the segment with the first such
     * event. Returns 0 if all events are older.
     */
    long searchStart(long millis) {
        return segments.values().stream()
                .filter(segment -> segment.lastMillis() >= millis)
                .mapToLong(Segment::first)
                .findFirst()
                .orElse(0);
    }

    /** Appends consecutive events. Skips those that the files have already. */
    void append(List<EventRecord> events) throws IOException {
        int begin = 0;
        while (begin < events.size()) {
            long sequence = events.get(begin).sequence();
            if (segmentOf(sequence) != null) {
                begin++;
            } else {
                begin += appendToSegment(events.subList(begin, events.size()));
            }
        }
    }

    /**
     * Reads consecutive events between two sequences, both inclusive. The result starts with the first one and ends at
     * the end of the segment or after {@code maxBytes}, but has at least one event. It is empty if the first one is
     * missing.
     */
    List<Event> read(long from, long to, int maxBytes) throws IOException {
        Segment segment = segmentOf(from);
        if (segment == null) {
            return List.of();
        }
        try {
            return segment.read(from, Math.min(to, segment.last()), maxBytes);
        } catch (DamagedSegmentException damage) {
            repair(segment, damage);
            return segmentOf(from) == null ? List.of() : read(from, Math.min(to, damage.sequence() - 1), maxBytes);
        }
    }

    /** Returns the lowest gap between two sequences, both inclusive, or null if there is none. */
    @Nullable
    SequenceRange firstGap(long from, long to) {
        long next = from;
        Segment covering = segmentOf(next);
        while (covering != null) {
            next = covering.next();
            covering = segmentOf(next);
        }
        if (next > to) {
            return null;
        }
        Long above = segments.higherKey(next);
        return new SequenceRange(next, above == null ? to : Math.min(to, above - 1));
    }

    /** The first sequence of the segment that contains this one. */
    long segmentStart(long sequence) {
        return segments.floorKey(sequence);
    }

    /**
     * Deletes the oldest files while a limit of the retention is exceeded, but never the newest file. Returns whether
     * it deleted any.
     */
    boolean deleteExpired(long nowMillis) throws IOException {
        int before = segments.size();
        long oldest = nowMillis - retention.age().toMillis();
        long events = segments.values().stream().mapToLong(Segment::count).sum();
        long bytes = bytes();
        while (segments.size() > 1) {
            Segment segment = segments.firstEntry().getValue();
            boolean expired = segment.lastMillis() < oldest
                    || events - segment.count() >= retention.events()
                    || bytes > retention.bytes();
            if (!expired) {
                break;
            }
            events -= segment.count();
            bytes -= segment.bytes();
            segment.delete();
            segments.remove(segment.first());
        }
        return segments.size() < before;
    }

    /** Makes all events durable if at least {@code minUnsynced} events are not. */
    void sync(int minUnsynced) throws IOException {
        if (unsyncedEvents < minUnsynced) {
            return;
        }
        unsynced.retainAll(segments.values());
        for (Segment segment : unsynced) {
            segment.sync();
        }
        unsynced.clear();
        unsyncedEvents = 0;
    }

    private void load(Path file) throws IOException {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        if (!name.matches()) {
            DurableFile.deleteFolder(file);
            return;
        }
        try {
            Segment.Opened opened = Segment.open(file, epoch, Long.parseLong(name.group(1)));
            segments.put(opened.segment().first(), opened.segment());
            if (opened.damage() != null) {
                repair(opened.segment(), opened.damage());
            } else if (opened.segment().count() == 0) {
                remove(opened.segment());
            }
        } catch (DamagedSegmentException damage) {
            report.accept(damage.getMessage() + "; the file is deleted and its events are fetched from another node");
            DurableFile.deleteFolder(file);
        }
    }

    private void repair(Segment segment, DamagedSegmentException damage) throws IOException {
        report.accept(damage.getMessage() + "; the rest of the file is deleted and fetched from another node");
        segment.truncate(damage.sequence());
        if (segment.count() == 0) {
            remove(segment);
        }
    }

    private void remove(Segment segment) throws IOException {
        segments.remove(segment.first());
        segment.delete();
    }

    /** Appends as many events as fit into one segment and one write. Returns their number. */
    private int appendToSegment(List<EventRecord> events) throws IOException {
        long sequence = events.get(0).sequence();
        Map.Entry<Long, Segment> below = segments.lowerEntry(sequence);
        Long above = segments.higherKey(sequence);
        Segment segment = below == null ? null : below.getValue();
        if (segment == null || segment.next() != sequence || segment.bytes() >= retention.fileBytes()) {
            segment = Segment.create(folder.resolve(sequence + ".events"), epoch, sequence);
            segments.put(sequence, segment);
        }
        long room = Math.max(1, Math.min(MAX_WRITE_BYTES, retention.fileBytes() - segment.bytes()));
        int count = 0;
        while (count < events.size() && room > 0 && (above == null || sequence + count < above)) {
            room -= Segment.RECORD_HEADER_BYTES + events.get(count).bytes();
            count++;
        }
        segment.append(events.subList(0, count), writeBuffer);
        markUnsynced(segment, count);
        return count;
    }

    private void markUnsynced(Segment segment, int events) {
        unsynced.add(segment);
        unsyncedEvents += events;
    }

    private @Nullable Segment segmentOf(long sequence) {
        Map.Entry<Long, Segment> entry = segments.floorEntry(sequence);
        return entry == null || entry.getValue().last() < sequence ? null : entry.getValue();
    }

    private static List<Path> list(Path folder) throws IOException {
        try (var entries = Files.list(folder)) {
            return entries.toList();
        }
    }
}
