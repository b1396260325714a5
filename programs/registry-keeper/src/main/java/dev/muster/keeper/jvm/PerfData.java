// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.jvm;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Parses the counters of the garbage collector from version 2 of HotSpot's {@code hsperfdata} format. The input is not
 * trusted. Entries never move, so the parser caches their offsets until the number of entries changes. Not thread-safe.
 */
public final class PerfData {
    private static final int MAGIC = 0xcafec0c0;
    private static final int VERSION = 2;
    private static final String PREFIX = "sun.gc.";
    private static final int MAX_ENTRIES = 4096;
    private static final int MAX_TEXT_BYTES = 128;

    // Offsets in the header of the file.
    private static final int BYTE_ORDER = 4;
    private static final int MAJOR_VERSION = 5;
    private static final int ACCESSIBLE = 7;
    private static final int FIRST_ENTRY = 24;
    private static final int ENTRY_COUNT = 28;
    private static final int HEADER_BYTES = 32;

    // Offsets in an entry, which begins with its length.
    private static final int NAME = 4;
    private static final int TYPE = 12;
    private static final int DATA = 16;
    private static final int ENTRY_BYTES = 20;

    private final Map<String, Integer> positions = new HashMap<>();
    private String policy = "";
    private int entries = -1;
    private ByteBuffer bytes = ByteBuffer.allocate(0);

    /** Uses this content from now on, without a copy. Returns false if it is damaged or not initialized yet. */
    public boolean update(byte[] content) {
        boolean sameSize = content.length == bytes.limit();
        bytes = ByteBuffer.wrap(content);
        if (content.length >= HEADER_BYTES
                && bytes.getInt(0) == MAGIC
                && content[MAJOR_VERSION] == VERSION
                && content[ACCESSIBLE] != 0) {
            bytes.order(content[BYTE_ORDER] == 0 ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
            if ((sameSize && entries > 0 && entries == bytes.getInt(ENTRY_COUNT)) || index()) {
                return true;
            }
        }
        positions.clear();
        entries = -1;
        return false;
    }

    /** The counter with this name after {@code sun.gc.}; 0 if it is missing or negative. */
    public long number(String name) {
        Integer position = positions.get(name);
        return position == null ? 0 : Math.max(0, bytes.getLong(position));
    }

    /** The name of the collector's policy; empty for ZGC. */
    public String policy() {
        return policy;
    }

    /** One line for each counter. */
    public String print() {
        return positions.keySet().stream()
                .sorted()
                .map(name -> PREFIX + name + "=" + number(name) + "\n")
                .collect(Collectors.joining());
    }

    private boolean index() {
        positions.clear();
        entries = bytes.getInt(ENTRY_COUNT);
        if (entries <= 0 || entries > MAX_ENTRIES) {
            return false;
        }
        int start = bytes.getInt(FIRST_ENTRY);
        for (int i = 0; i < entries; i++) {
            if (start < HEADER_BYTES || start > bytes.limit() - ENTRY_BYTES || !indexEntry(start)) {
                return false;
            }
            start += bytes.getInt(start);
        }
        return true;
    }

    private boolean indexEntry(int start) {
        int length = bytes.getInt(start);
        int nameOffset = bytes.getInt(start + NAME);
        int dataOffset = bytes.getInt(start + DATA);
        if (nameOffset < ENTRY_BYTES
                || dataOffset < nameOffset
                || length < dataOffset
                || length > bytes.limit() - start) {
            return false;
        }
        String name = text(start + nameOffset, dataOffset - nameOffset);
        if (name.equals(PREFIX + "policy.name")) {
            policy = text(start + dataOffset, length - dataOffset);
        } else if (name.startsWith(PREFIX) && bytes.get(start + TYPE) == 'J' && length - dataOffset >= Long.BYTES) {
            positions.put(name.substring(PREFIX.length()), start + dataOffset);
        }
        return true;
    }

    private String text(int start, int room) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < Math.min(room, MAX_TEXT_BYTES) && bytes.get(start + i) > 0; i++) {
            text.append((char) bytes.get(start + i));
        }
        return text.toString();
    }
}
