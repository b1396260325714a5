// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Checks that only the user of a private key can read it, and that nobody else can replace it. */
final class KeyAccessCheck implements Check {
    private static final String SUBJECT = "tls";

    private final Path key;

    KeyAccessCheck(Path key) {
        this.key = key;
    }

    @Override
    public List<Finding> run() throws IOException {
        List<Finding> findings = new ArrayList<>();
        Path folder = key.toAbsolutePath().getParent();
        // CertificateCheck reports files that are missing.
        if (folder == null || !Files.exists(key)) {
            return findings;
        }
        if (Files.getPosixFilePermissions(key).contains(PosixFilePermission.OTHERS_READ)) {
            findings.add(Finding.problem(
                    SUBJECT,
                    "every user of this host can read the private key " + key,
                    "run 'chmod o= " + key + "', and renew the certificate"));
        }
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(folder);
        if (permissions.contains(PosixFilePermission.OTHERS_WRITE)) {
            findings.add(Finding.problem(
                    SUBJECT,
                    "every user of this host can replace the files in " + folder,
                    "run 'chmod o-w " + folder + "'"));
        }
        return findings;
    }
}
