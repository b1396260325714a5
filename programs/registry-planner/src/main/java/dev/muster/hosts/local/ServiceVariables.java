// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.config.VariableParser;
import dev.muster.files.DurableFile;
import dev.muster.host.layout.HostFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Maintains the environment files of a deployed service on this host. They contain the variables for reaching the
 * registry, and the service's secrets. Only root can read the files.
 *
 * <p>The manifest of a service with secrets names one of two numbered files. A deployment stages new secrets in the one
 * that the running manifest does not name, so a crash or reboot starts each manifest with its own secrets. At the end
 * of the command, all files get the current secrets, so that a rollback to any earlier release uses them too.
 */
record ServiceVariables(LocalHost host, DeployedService service) {
    /**
     * The environment file for releases that were deployed without secrets. {@code hosts.sh} of release 0.7.0 drops all
     * secrets when it rewrites this file.
     */
    static final String PLAIN = "environment";

    private static final String FIRST = "environment.1";
    private static final String SECOND = "environment.2";

    /** The name of the file with the secrets of the last completed command. */
    private static final String SECRETS = "secrets";

    private static final String STAGED_SECRETS = "secrets.new";

    /**
     * The name of the state file of a deployment with new secrets. Its first line names the environment file that has
     * the staged secrets. A second line, {@code accepted}, is added once the unit has become ready with them.
     */
    private static final String STAGE = "stage";

    private static final String ACCEPTED = "accepted";
    private static final int HTTP_PORT_OFFSET = 2;

    /**
     * Returns the digest of the current secrets: the staged ones once the unit has become ready with them, otherwise
     * those of the last completed command. Empty if there are none.
     */
    String digest() throws IOException {
        return digestOf(read(isAccepted() ? STAGED_SECRETS : SECRETS));
    }

    /** Whether an earlier release of {@code hosts.sh} has removed the secrets from this file. */
    boolean lacksSecrets(String fileOfManifest) throws IOException {
        return service.ownFile(PLAIN).toString().equals(fileOfManifest)
                && !read(PLAIN).endsWith(read(SECRETS));
    }

    /**
     * Prepares a deployment that keeps the current secrets. Returns the environment file that the new manifest has to
     * name.
     */
    Path keep() throws IOException {
        settle();
        write();
        return service.ownFile(read(SECRETS).isEmpty() ? PLAIN : FIRST);
    }

    /**
     * Stages new secrets without overwriting the current ones. Returns the environment file that the new manifest has
     * to name.
     */
    Path stage(String secrets, String fileOfManifest) throws IOException {
        if (isAccepted() && !digest().equals(digestOf(secrets))) {
            settle();
        }
        // Reuses the file of an unfinished deployment. If that deployment failed and was interrupted, the manifest on
        // disk already names the staged file although the keeper does not use that manifest, so it cannot tell which
        // file is free.
        String file = service.note(STAGE).stream()
                .findFirst()
                .orElse(service.ownFile(FIRST).toString().equals(fileOfManifest) ? SECOND : FIRST);
        service.writeNote(STAGE, List.of(file));
        OwnedFiles.write(service.ownFile(STAGED_SECRETS), OwnedFiles.PRIVATE, secrets);
        write();
        return service.ownFile(file);
    }

    /** Notes that the unit has become ready with the staged secrets. */
    void accept() throws IOException {
        service.writeNote(STAGE, List.of(service.note(STAGE).get(0), ACCEPTED));
    }

    /** Returns to the secrets of the last completed command. A running process keeps its own ones until it is replaced. */
    void discard() throws IOException {
        DurableFile.delete(service.ownFile(STAGED_SECRETS));
        write();
    }

    /** Keeps the staged secrets if they were accepted, and discards them otherwise. */
    void settle() throws IOException {
        if (service.note(STAGE).isEmpty()) {
            return;
        }
        if (isAccepted()) {
            DurableFile.move(service.ownFile(STAGED_SECRETS), service.ownFile(SECRETS));
        }
        discard();
        DurableFile.delete(service.ownFile(STAGE));
    }

    /** Whether the unit has become ready with the secrets of an unfinished deployment. */
    boolean isAccepted() throws IOException {
        return service.note(STAGE).contains(ACCEPTED) && Files.exists(service.ownFile(STAGED_SECRETS));
    }

    /** Rewrites each environment file that lacks the current registry variables or its secrets. */
    void write() throws IOException {
        String registry = String.join("\n", registryVariables()) + "\n";
        for (String name : List.of(PLAIN, FIRST, SECOND)) {
            Path file = service.ownFile(name);
            boolean isStaged = service.note(STAGE).contains(name) && Files.exists(service.ownFile(STAGED_SECRETS));
            String text = registry + read(isStaged ? STAGED_SECRETS : SECRETS);
            boolean isNeeded = name.equals(PLAIN)
                    || isStaged
                    || Files.exists(file)
                    || !read(SECRETS).isEmpty();
            if (isNeeded && !text.equals(read(name))) {
                OwnedFiles.write(file, OwnedFiles.PRIVATE, text);
            }
        }
    }

    /** Returns the variables from which the Spring Boot starter and the client libraries find the registry. */
    private List<String> registryVariables() throws IOException {
        String endpoints = host.variables().endpoints();
        List<String> lines = new ArrayList<>(List.of(
                "MUSTER_ENDPOINTS=" + endpoints,
                "MUSTER_HTTP_ENDPOINTS="
                        + Pattern.compile(":(\\d{1,5})(?=[, ]|$)")
                                .matcher(endpoints.strip())
                                .replaceAll(port -> ":" + (Integer.parseInt(port.group(1)) + HTTP_PORT_OFFSET))
                                .replaceAll("[, ]+", ",")));
        if (host.system().has(HostFile.AUTHORITIES)) {
            Stream.of("MUSTER_CACERT=", "MUSTER_TLS_CA=")
                    .forEach(variable -> lines.add(variable + host.path(HostFile.AUTHORITIES)));
            Stream.of("MUSTER_CERT=", "MUSTER_TLS_CERT=")
                    .forEach(variable -> lines.add(variable + service.ownFile(PemFiles.CERTIFICATE)));
            Stream.of("MUSTER_KEY=", "MUSTER_TLS_KEY=")
                    .forEach(variable -> lines.add(variable + service.ownFile(PemFiles.KEY)));
        }
        return lines;
    }

    private String read(String name) throws IOException {
        return OwnedFiles.read(service.ownFile(name));
    }

    private static String digestOf(String secrets) throws IOException {
        return VariableParser.digest(VariableParser.parse(secrets).variables());
    }
}
