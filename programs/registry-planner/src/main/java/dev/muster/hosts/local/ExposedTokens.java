// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.files.DurableFile;
import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Keeps copies of the tokens that services could read before the host was converted to separate users. The copies stay
 * until the tokens are revoked.
 */
public record ExposedTokens(LocalHost host) {
    private static final int MAX_TOKEN_BYTES = 4096;

    private Path directory() {
        return host.path(HostFile.EXPOSED_TOKENS);
    }

    /** Records the token in this file for revocation. Reads it as the user of the services, who may have replaced it by a symbolic link. */
    void noteFile(String file) throws IOException {
        if (!file.isEmpty()) {
            note(String.join(
                    "",
                    host.accounts()
                            .as(Ownership.SERVICES, "head", "-c", MAX_TOKEN_BYTES, "--", file)
                            .withoutErrors()
                            .result()
                            .lines()));
        }
    }

    /**
     * Records a token for revocation. Does nothing on a host that has had no services, which lacks the directory for
     * the copies.
     */
    void note(String text) throws IOException {
        String token = text.replaceAll("\\P{Graph}", "");
        if (!token.isEmpty() && Files.isDirectory(directory())) {
            String name = UUID.nameUUIDFromBytes(token.getBytes(StandardCharsets.UTF_8))
                    .toString();
            OwnedFiles.write(directory().resolve(name), OwnedFiles.PRIVATE, token + "\n");
        }
    }

    public void print() throws IOException {
        for (Path file : OwnedFiles.list(directory(), "*")) {
            OwnedFiles.read(file).lines().forEach(host.reply()::output);
        }
    }

    public void forget() throws IOException {
        DurableFile.deleteFolder(directory());
    }
}
