// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A file that contains the token of a client. The file is read again after some seconds, so that a new token takes effect
 * without a restart. If the file becomes unusable, the last token remains in use. Thread-safe.
 */
public final class TokenFile implements Supplier<String> {
    private static final long REFRESH_NANOS = 10_000_000_000L;

    private final Path file;
    private final LongSupplier nanos;
    private String token;
    private long readAt;

    private TokenFile(Path file, LongSupplier nanos, String token) {
        this.file = file;
        this.nanos = nanos;
        this.token = token;
        this.readAt = nanos.getAsLong();
    }

    /**
     * Returns the token of a program: from the file in the variable {@code MUSTER_TOKEN_FILE}, or else from the variable
     * {@code MUSTER_TOKEN}. No command line contains a token, because other users can see it.
     *
     * @param file takes precedence over both variables; empty for none
     * @return nothing if the program has no token
     * @throws IllegalArgumentException if the file is unusable
     */
    public static Optional<Supplier<String>> find(String file, Map<String, String> environment) {
        String path = file.isEmpty() ? environment.getOrDefault("MUSTER_TOKEN_FILE", "") : file;
        if (!path.isEmpty()) {
            return Optional.of(open(Path.of(path), System::nanoTime));
        }
        String token = environment.getOrDefault("MUSTER_TOKEN", "").strip();
        return token.isEmpty() ? Optional.empty() : Optional.of(() -> token);
    }

    /**
     * Reads the file.
     *
     * @param nanos a monotonic clock
     * @throws IllegalArgumentException if the file cannot be read, is empty, or is accessible to other users
     */
    public static TokenFile open(Path file, LongSupplier nanos) {
        return new TokenFile(file, nanos, read(file));
    }

    @Override
    public synchronized String get() {
        if (nanos.getAsLong() - readAt > REFRESH_NANOS) {
            readAt = nanos.getAsLong();
            try {
                token = read(file);
            } catch (IllegalArgumentException unusable) {
                // Somebody may be writing the file. The registry decides whether the last token is still valid.
            }
        }
        return token;
    }

    private static String read(Path file) {
        try {
            PosixFileAttributeView view =
                    Files.getFileAttributeView(file, PosixFileAttributeView.class, new LinkOption[0]);
            Set<PosixFilePermission> permissions =
                    view == null ? Set.of() : view.readAttributes().permissions();
            if (permissions.contains(PosixFilePermission.GROUP_READ)
                    || permissions.contains(PosixFilePermission.OTHERS_READ)) {
                throw new IllegalArgumentException(
                        file + ": other users can read this token (expected: mode 0600); run 'chmod 600 " + file + "'");
            }
            String token = TextFile.read(file).strip();
            if (token.isEmpty() || token.chars().anyMatch(c -> c <= ' ' || c > '~')) {
                throw new IllegalArgumentException(file + ": no token (expected: one line with the token)");
            }
            return token;
        } catch (UnreadableFileException e) {
            throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new IllegalArgumentException(file + ": " + FileProblem.reason(e), e);
        }
    }
}
