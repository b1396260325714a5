// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.diagnostics;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import dev.muster.keeper.diagnostics.BundlePart.Outcome;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes the files of one bundle. The name of an incomplete file ends with {@code .part}. Only the keeper's user can
 * access the files. Not thread-safe.
 */
final class BundleFolder {
    /** The suffix of incomplete files. */
    static final String UNFINISHED = ".part";

    private static final Gson JSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    private final Path folder;

    BundleFolder(Path folder) {
        this.folder = folder;
    }

    /** Writes the content of a file. */
    @FunctionalInterface
    interface Source {
        void writeTo(OutputStream out) throws IOException;
    }

    /** Writes one file up to a maximum size. A failure is part of the result. */
    BundlePart write(String file, long maxBytes, Source source) {
        long start = System.nanoTime();
        Path unfinished = unfinishedPath(file);
        BoundedOutput out = null;
        String reason;
        try {
            Files.deleteIfExists(unfinished);
            try (OutputStream raw = Files.newOutputStream(
                    Files.createFile(
                            unfinished,
                            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))),
                    StandardOpenOption.WRITE,
                    LinkOption.NOFOLLOW_LINKS)) {
                out = new BoundedOutput(raw, maxBytes);
                source.writeTo(out);
            }
            reason = out.isTruncated() ? "longer than " + maxBytes + " bytes" : "";
        } catch (IOException | RuntimeException e) {
            reason = message(e);
        }
        long bytes = out == null ? 0 : out.written();
        return finish(file, bytes, reason.isEmpty() || bytes > 0, reason, start);
    }

    /** The path of an incomplete file, for content that another process writes. */
    Path unfinishedPath(String file) {
        return folder.resolve(file + UNFINISHED);
    }

    /** Renames the {@code .part} file to its final name if {@code keep} is set, and otherwise deletes it. */
    BundlePart finish(String file, long bytes, boolean keep, String reason, long startNanos) {
        long millis = (System.nanoTime() - startNanos) / 1_000_000;
        try {
            if (keep) {
                Files.move(unfinishedPath(file), folder.resolve(file), StandardCopyOption.ATOMIC_MOVE);
                return new BundlePart(file, reason.isEmpty() ? Outcome.KEPT : Outcome.CUT, bytes, millis, reason);
            }
            Files.deleteIfExists(unfinishedPath(file));
        } catch (IOException e) {
            return new BundlePart(file, Outcome.MISSING, 0, millis, reason.isEmpty() ? message(e) : reason);
        }
        return new BundlePart(file, Outcome.MISSING, 0, millis, reason);
    }

    /** Writes the description file with all parts so far. Returns the reason if this fails, otherwise an empty text. */
    String describe(String time, Map<String, String> facts, List<BundlePart> parts, boolean complete) {
        Map<String, Object> bundle = new LinkedHashMap<>();
        bundle.put("time", time);
        bundle.put("complete", complete);
        bundle.put(
                "missing",
                parts.stream()
                        .filter(part -> part.outcome() == Outcome.MISSING)
                        .map(BundlePart::file)
                        .toList());
        bundle.put("facts", facts);
        bundle.put("parts", parts);
        String file = BundleCollector.DESCRIPTION;
        BundlePart written =
                write(file, Long.MAX_VALUE, out -> out.write(JSON.toJson(bundle).getBytes(StandardCharsets.UTF_8)));
        return written.reason();
    }

    static String message(Exception e) {
        return e.getMessage() == null ? e.toString() : e.getMessage();
    }
}
