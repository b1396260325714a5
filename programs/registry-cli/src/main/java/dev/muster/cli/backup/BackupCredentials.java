// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.backup;

import dev.muster.cli.access.TokenWriter;
import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ExitCode;
import dev.muster.client.AccessAdmin;
import dev.muster.client.AccessList;
import dev.muster.client.Credential;
import dev.muster.client.Permission;
import dev.muster.client.Principal;
import dev.muster.config.FileProblem;
import dev.muster.tls.CertificateNames;
import dev.muster.tls.PemFile;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Creates and checks the credentials of regular backups, which must not have the permissions of an operator. Stateless.
 *
 * <p>Backups use a token, not a certificate. Issuing a certificate needs the CA's private key, which does not belong on this host, and
 * which Muster never has with cert-manager. A token also works without TLS, and does not expire unnoticed. The backup process does not
 * test its permissions by trying an operator's call, because each denial would be an event that looks like an attack.
 */
final class BackupCredentials {
    private static final String NAME = "backup";

    private BackupCredentials() {}

    /**
     * Creates the principal {@code backup}, with the built-in role of that name, if it is missing, and a token for it. Fails if
     * the principal exists with other roles, because the token would have them too.
     */
    static void create(AccessAdmin access, Instant now, Path token) {
        List<String> roles = List.of(NAME);
        Optional<Principal> existing = access.list().principals().stream()
                .filter(principal -> principal.name().equals(NAME))
                .findFirst();
        existing.ifPresentOrElse(
                principal -> checkRoles(principal.roles(), roles), () -> access.setPrincipal(NAME, roles));
        List<String> taken = existing.stream()
                .flatMap(principal -> principal.credentials().stream())
                .map(Credential::id)
                .toList();
        // Makes the id unique with a suffix, because a script can schedule several directories within one second.
        String id = TokenWriter.name(now);
        for (int number = 2; taken.contains(id); number++) {
            id = TokenWriter.name(now) + "-" + number;
        }
        TokenWriter.create(access, NAME, id, Optional.empty(), token);
    }

    /**
     * Refuses to let the backup unit use an operator's certificate. Nodes would identify the unit by its token, but whoever can read
     * the certificate's private key could call the nodes without the token, as the operator.
     */
    static void checkCertificate(AccessList access, Path certificate) {
        for (Principal principal : access.principals()) {
            boolean isOperator = access.roles().stream()
                    .filter(role -> principal.roles().contains(role.name()))
                    .flatMap(role -> role.rules().stream())
                    .anyMatch(rule -> rule.permissions().contains(Permission.OPERATE));
            if (isOperator && identifies(certificate, principal)) {
                throw new CliException(
                        ExitCode.REFUSED,
                        certificate + ": identifies principal " + principal.name() + ", who may change the cluster, and"
                                + " the manifest would contain it (expected: a certificate without the permission"
                                + " 'operate', such as that of the keeper or a new one from 'muster tls add backup');"
                                + " use that one with --cert and --key, and the token of an operator with --token-file");
            }
        }
    }

    private static boolean identifies(Path certificate, Principal principal) {
        return principal.credentials().stream()
                .flatMap(credential -> credential.certificate().stream())
                .anyMatch(name -> name.equals(commonName(certificate)));
    }

    private static String commonName(Path certificate) {
        return FileProblem.unchecked(() ->
                CertificateNames.common(PemFile.readCertificates(certificate).get(0)));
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
