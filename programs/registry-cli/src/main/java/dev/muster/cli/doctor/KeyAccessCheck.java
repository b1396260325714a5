// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.doctor;

import dev.muster.config.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Checks that a private key is not world-readable, that only its owner can write it, and that its folder is not world-writable. */
record KeyAccessCheck(Path key) implements DoctorCheck {
    private static final String SUBJECT = "tls";

    @Override
    public List<Finding> run() throws IOException {
        List<Finding> findings = new ArrayList<>();
        Path folder = key.toAbsolutePath().getParent();
        // CertificateCheck reports files that are missing.
        if (folder == null || !Files.exists(key)) {
            return findings;
        }
        SecretFile secret = SecretFile.of(key);
        if (secret.isPublic()) {
            findings.add(Finding.problem(
                    SUBJECT,
                    "every user of this host can read the private key " + key,
                    "run 'chmod o= " + key + "', and renew the certificate"));
        }
        if (secret.isWritableByOthers()) {
            findings.add(Finding.warning(
                    SUBJECT, "other users can change the private key " + key, "run 'chmod go-w " + key + "'"));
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
