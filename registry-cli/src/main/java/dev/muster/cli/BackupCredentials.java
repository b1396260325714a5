// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.client.AccessAdmin;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Creates a token that permits only backups. Stateless. */
final class BackupCredentials {
    private static final String NAME = "backup";

    private BackupCredentials() {}

    /**
     * Creates the principal {@code backup}, with the built-in role of that name, if it is missing, and a token for it. Fails if
     * the principal exists with other roles, because the token would have them too.
     */
    static void create(AccessAdmin access, Instant now, Path token) {
        List<String> roles = List.of(NAME);
        access.list().principals().stream()
                .filter(principal -> principal.name().equals(NAME))
                .findFirst()
                .ifPresentOrElse(
                        existing -> checkRoles(existing.roles(), roles), () -> access.setPrincipal(NAME, roles));
        TokenWriter.create(access, NAME, TokenWriter.name(now), Optional.empty(), token);
    }

    private static void checkRoles(List<String> actual, List<String> expected) {
        if (!actual.equals(expected)) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "principal " + NAME + ": its roles are [" + String.join(", ", actual) + "] (expected: only " + NAME
                            + ", because the token should allow nothing else); 'muster access grant " + NAME + " "
                            + NAME
                            + "' replaces them");
        }
    }
}
