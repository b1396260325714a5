// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.bundle;

import com.google.gson.JsonObject;
import dev.muster.cli.output.JsonText;
import dev.muster.config.FileProblem;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A ZIP file whose parts contain no secrets and have a limited size. A part that cannot be collected is listed as missing. Not
 * thread-safe.
 */
public final class Bundle implements AutoCloseable {
    /** The size of the longest part in characters. */
    public static final int MAX_PART = 2 << 20;

    private final ZipOutputStream zip;
    private final List<String> missing = new ArrayList<>();

    /** Collects one part. */
    @FunctionalInterface
    public interface Source<T> {
        /** Returns the content. */
        T get() throws IOException;
    }

    /** Starts a file. */
    public Bundle(OutputStream out) {
        this.zip = new ZipOutputStream(out, StandardCharsets.UTF_8);
    }

    /** Adds a text. Returns whether it was available. */
    public boolean text(String name, Source<String> source) throws IOException {
        String text = collect(name, source);
        if (text != null) {
            write(name, SecretRedactor.removeFrom(text));
        }
        return text != null;
    }

    /** Adds a JSON document. */
    public void json(String name, Source<JsonObject> source) throws IOException {
        JsonObject document = collect(name, source);
        if (document != null) {
            write(name, JsonText.page(SecretRedactor.removeFrom(document).getAsJsonObject()));
        }
    }

    /** Returns null if the part is missing. */
    private <T> @Nullable T collect(String name, Source<T> source) {
        try {
            return source.get();
        } catch (IOException e) {
            missing(name, FileProblem.text(e));
        } catch (RuntimeException e) {
            missing(name, String.valueOf(e.getMessage()));
        }
        return null;
    }

    /** Records that parts could not be collected. */
    public void missing(String name, String reason) {
        missing.add(name + ": " + reason);
    }

    /** Returns one line for each part that could not be collected. */
    public List<String> missing() {
        return missing.stream().map(SecretRedactor::removeFrom).toList();
    }

    /** Completes the file. */
    @Override
    public void close() throws IOException {
        if (!missing.isEmpty()) {
            write("missing.txt", String.join("\n", missing()) + "\n");
        }
        zip.finish();
    }

    private void write(String name, String text) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        boolean isTooLong = text.length() > MAX_PART;
        zip.write((isTooLong ? text.substring(0, MAX_PART) + "\n[cut]\n" : text).getBytes(StandardCharsets.UTF_8));
        zip.closeEntry();
    }
}
