// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.config.FileProblem;
import dev.muster.config.TextFile;
import dev.muster.config.VariableParser;
import dev.muster.hosts.ssh.Call;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The variables of {@code --secrets}. They go to a host as the input of a request, and no message quotes them. Immutable. */
final class Secrets {
    /**
     * The maximum size of the secrets. A keeper reads environment files of up to 256 KiB, and the file with the secrets
     * also has to hold the variables for reaching the registry.
     */
    private static final int MAX_BYTES = 200 << 10;

    private static final String STANDARD_INPUT = "-";

    private final String text;
    private final String digest;

    private Secrets(String text, String digest) {
        this.text = text;
        this.digest = digest;
    }

    /**
     * Reads the secrets from a file or a pipe, or from the standard input for {@code -}. Refuses empty input, because
     * that is what a failed command of a secret store produces.
     */
    static Secrets read(String name, InputStream standardInput, Terminal terminal) {
        // Messages omit an argument that looks like NAME=value, because it may be a secret that was given in place of a
        // file name.
        String source = "--secrets" + (name.contains("=") ? "" : " " + name);
        try (InputStream in = name.equals(STANDARD_INPUT) ? standardInput : Files.newInputStream(Path.of(name))) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            String text = bytes.length > MAX_BYTES ? "" : TextFile.decode(bytes);
            if (bytes.length > MAX_BYTES || text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
                throw CommandFailure.refused(source + ": too large (expected: at most " + MAX_BYTES + " bytes)");
            }
            if (text.isBlank()) {
                throw CommandFailure.refused(
                        source + ": empty (expected: lines of NAME=value; only a comment removes all secrets)");
            }
            VariableParser parsed = VariableParser.parse(text);
            if (!parsed.namesWithReferences().isEmpty()) {
                terminal.say("warning: " + source + ": no variable is expanded in "
                        + String.join(", ", parsed.namesWithReferences())
                        + "; put single quotes around a value to confirm that");
            }
            return new Secrets(text, VariableParser.digest(parsed.variables()));
        } catch (IOException e) {
            throw CommandFailure.refused(source + ": " + FileProblem.reason(e));
        }
    }

    /** Returns a hash of the variables, for the comparison with those of a host; empty if there are none. */
    String digest() {
        return digest;
    }

    Call.Input asInput() {
        return out -> out.write(text.getBytes(StandardCharsets.UTF_8));
    }
}
