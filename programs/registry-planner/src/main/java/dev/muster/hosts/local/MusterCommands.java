// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Prepares commands of {@code muster}, each with its user and its credentials. */
record MusterCommands(LocalHost host) {
    private static final List<String> CREDENTIALS =
            List.of("MUSTER_CACERT", "MUSTER_CERT", "MUSTER_KEY", "MUSTER_TOKEN", "MUSTER_TOKEN_FILE");

    /** Runs as the user of the keeper, with its certificate. */
    Command command(Object... arguments) throws IOException {
        return (host.system().hasOwnUsers() ? asRoot(arguments) : asUser(Ownership.SERVICES, arguments))
                .with(keeperCertificate());
    }

    /**
     * Returns the variables that name the keeper's certificate. If TLS was set up by hand, they name the node's
     * certificate instead, which has the permission to read the cluster's status.
     */
    private Map<String, String> keeperCertificate() throws IOException {
        if (!host.system().variables().getOrDefault("MUSTER_CERT", "").isEmpty()) {
            return Map.of();
        }
        if (host.system().has(HostFile.TLS_VARIABLES)) {
            return KeeperVariables.in(host.path(HostFile.TLS_VARIABLES));
        }
        NodeSettings settings = NodeSettings.of(host);
        return settings.value("tls.mode").equals("require")
                ? Map.of(
                        "MUSTER_CACERT",
                        settings.value("tls.ca"),
                        "MUSTER_CERT",
                        settings.value("tls.cert"),
                        "MUSTER_KEY",
                        settings.value("tls.key"))
                : Map.of();
    }

    /** Runs as root, with the endpoints and all credentials that the keeper itself uses. */
    Command asKeeper(Object... arguments) throws IOException {
        Map<String, String> credentials = new HashMap<>(host.variables().all());
        credentials
                .entrySet()
                .removeIf(variable -> !CREDENTIALS.contains(variable.getKey())
                        || variable.getValue().isEmpty());
        return asRoot(arguments)
                .and(List.of("--endpoints", host.variables().endpoints()))
                .with(credentials);
    }

    /** Prepares a command that runs as root, without a certificate. */
    Command asRoot(Object... arguments) throws IOException {
        return host.command(
                        host.installation().launcherForRoot(host.installation().programs()))
                .and(List.of(arguments));
    }

    /** Prepares a command that runs as this user, without a certificate. */
    Command asUser(String user, Object... arguments) {
        return host.accounts()
                .as(user, host.installation().programs().resolve("bin/muster"))
                .and(List.of(arguments));
    }

    /** Runs a command of {@code muster keeper convert}. */
    ConversionFindings convert(String... arguments) throws IOException {
        List<String> variables = host.systemd().runs()
                ? host.systemd().control("show-environment").lines()
                : List.of();
        return new ConversionFindings(asRoot("keeper", "convert")
                .and(List.of(arguments))
                .and(List.of("--programs=" + host.installation().programs(), "--systemd-variables=-"))
                .reading(new ByteArrayInputStream(String.join("\n", variables).getBytes(StandardCharsets.UTF_8)))
                .lines());
    }

    /**
     * Lists the instances of one of Muster's own services, as a row of {@code --write-out simple} for each. Returns no
     * rows while the registry does not answer.
     */
    List<List<String>> instancesOf(String service) throws IOException {
        return asKeeper("services", "get", service, "--namespace", "muster", "--write-out", "simple")
                .withoutErrors()
                .result()
                .rows();
    }
}
