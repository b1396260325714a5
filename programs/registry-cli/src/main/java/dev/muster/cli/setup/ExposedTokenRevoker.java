// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.setup;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ExitCode;
import dev.muster.client.AccessAdmin;
import dev.muster.config.FileProblem;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds and revokes the tokens in files that another user could read and write. The content of a file never makes the command fail,
 * and is never printed. Not thread-safe.
 */
final class ExposedTokenRevoker {
    private static final int MAX_BYTES = 64 * 1024;
    private static final int MAX_TOKENS_PER_FILE = 16;
    /** A token of {@code muster access token}, anywhere in a file. */
    private static final Pattern GENERATED = Pattern.compile("muster_[A-Za-z0-9_-]{43}");
    /** Matches a file whose whole content is one token, in any format, because users of the API may choose their own tokens. */
    private static final Pattern WORD = Pattern.compile("[!-~]+");

    /** The tokens that are not revoked yet, each with its first file. */
    private final Map<String, Path> pending = new LinkedHashMap<>();

    private final Consumer<String> messages;

    private ExposedTokenRevoker(Consumer<String> messages) {
        this.messages = messages;
    }

    /** Reads the files, and reports each that has no token. Ends the command if a regular file cannot be read. */
    static ExposedTokenRevoker in(List<Path> files, Consumer<String> messages) {
        ExposedTokenRevoker tokens = new ExposedTokenRevoker(messages);
        for (Path file : files) {
            try {
                tokens.read(file);
            } catch (NoSuchFileException e) {
                messages.accept(file + " does not exist, so no token of it is revoked");
            } catch (IOException e) {
                throw new CliException(ExitCode.ERROR, file + ": " + FileProblem.reason(e), e);
            }
        }
        return tokens;
    }

    /** Revokes the pending tokens. After a failure, the next call continues with those that are left. */
    void revoke(AccessAdmin access) {
        for (String token : List.copyOf(pending.keySet())) {
            String outcome = access.revokeToken(token)
                    .map(principal -> "a token of principal " + principal + " is revoked")
                    .orElse("a token is unknown to the cluster, or was already revoked");
            messages.accept(pending.remove(token) + ": " + outcome);
        }
    }

    private void read(Path file) throws IOException {
        if (!Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .isRegularFile()) {
            messages.accept(file + " is a link or a special file (expected: a regular file), and is not read");
            return;
        }
        String text;
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1).strip();
            if (in.read() >= 0) {
                messages.accept(file + ": only the first " + MAX_BYTES + " bytes are searched for tokens");
            }
        }
        List<String> tokens = GENERATED
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
        if (tokens.isEmpty() && WORD.matcher(text).matches()) {
            tokens = List.of(text);
        }
        if (tokens.isEmpty()) {
            messages.accept(file + " contains no token");
        } else if (tokens.size() > MAX_TOKENS_PER_FILE) {
            messages.accept(file + ": only the first " + MAX_TOKENS_PER_FILE + " of " + tokens.size()
                    + " tokens are revoked; revoke the others with 'muster access revoke'");
        }
        tokens.stream().limit(MAX_TOKENS_PER_FILE).forEach(token -> pending.putIfAbsent(token, file));
    }
}
