// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.access;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command line of {@code muster access admit}. Not thread-safe. */
final class AdmitOptions {
    @Parameters(paramLabel = "NAME", description = "The name of the service.")
    private String name = "";

    @Option(
            names = "--keyspace",
            paramLabel = "KEYSPACE",
            description = "Lets it take numbers from this keyspace. The name may end with '*'. Can be repeated.")
    private List<String> keyspaces = new ArrayList<>();

    @Option(
            names = "--lock",
            paramLabel = "LOCK",
            description = "Lets it hold this lock. The name may end with '*'. Can be repeated.")
    private List<String> locks = new ArrayList<>();

    @Option(
            names = "--register",
            description = "Lets it register instances of NAME. Not needed if a keeper lists the service.")
    private boolean registers;

    @Option(names = "--dir", paramLabel = "DIRECTORY", defaultValue = "tls", description = TlsCommand.FOLDER)
    private Path folder = Path.of("tls");

    @Option(names = "--days", paramLabel = "DAYS", defaultValue = "365", description = TlsCommand.DAYS)
    private int days;

    @Option(
            names = "--no-issue",
            description = "Changes only the registry, for a certificate with the common name NAME from elsewhere.")
    private boolean issuesNothing;

    @Option(
            names = "--no-adopt",
            description =
                    "Refuses an existing principal that this command has not admitted, and a name whose access was revoked.")
    private boolean adoptsNothing;

    ServiceAccess service(String namespace) {
        return ServiceAccess.of(name, namespace, keyspaces, locks, registers, !adoptsNothing);
    }

    /**
     * Returns the service's certificate, or empty with {@code --no-issue}. Reads the certificate directory now, so that a wrong
     * directory is reported before the registry is changed.
     */
    Optional<ServiceCertificate> certificate() {
        return issuesNothing
                ? Optional.empty()
                : Optional.of(ServiceCertificate.in(folder, name, TlsCommand.validity(days)));
    }
}
