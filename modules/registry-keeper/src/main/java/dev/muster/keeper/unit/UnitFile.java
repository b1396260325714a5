// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import com.google.gson.Gson;
import dev.muster.keeper.disk.ChecksummedFile;
import dev.muster.keeper.disk.DamagedFileException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The file with the persistent state of one unit. Replaced atomically. Not thread-safe. */
public final class UnitFile {
    public static final String ENDING = ".state";

    private static final Gson JSON = new Gson();

    private final Path path;
    private Content content;

    /**
     * The content of the file. Immutable.
     *
     * @param memo the state of the unit's state machine
     * @param ports the allocated ports, by endpoint name
     * @param claim the claim to the registration of the present start
     * @param slot 0 or 1: selects one of the unit's two instance names
     * @param second the second process during a rolling replacement
     * @param growth the state of the memory recovery, if there is any
     */
    record Content(
            UnitRecord memo,
            Map<String, Integer> ports,
            String claim,
            int slot,
            @Nullable ProcessRecord second,
            @Nullable MemoryRecord growth) {
        static final Content NEW = new Content(UnitRecord.NEW, Map.of(), "", 0, null, null);
    }

    private UnitFile(Path path, Content content) {
        this.path = path;
        this.content = content;
    }

    /**
     * Reads the file of a unit, or returns an initial state if there is none.
     *
     * @throws IOException if the file cannot be read or is damaged
     */
    static UnitFile open(Path folder, String unit) throws IOException {
        Path path = folder.resolve(unit + ENDING);
        try {
            return new UnitFile(
                    path,
                    ChecksummedFile.read(path)
                            .map(json -> JSON.fromJson(json, Content.class))
                            .orElse(Content.NEW));
        } catch (DamagedFileException e) {
            throw new IOException(e.getMessage() + " (end the unit by hand, then remove the file)", e);
        }
    }

    /** The allocated ports of a unit; empty if its file is unreadable, which {@link #open} reports. */
    public static Collection<Integer> portsOf(Path folder, String unit) {
        try {
            return open(folder, unit).content().ports().values();
        } catch (IOException e) {
            return List.of();
        }
    }

    Content content() {
        return content;
    }

    /** Replaces the content. The new content is durable when this method returns. */
    void write(Content newContent) throws IOException {
        if (newContent.equals(content)) {
            return;
        }
        ChecksummedFile.replace(path, JSON.toJson(newContent));
        content = newContent;
    }
}
