// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.backup;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.CommandSettings;
import dev.muster.cli.output.YamlText;
import dev.muster.sync.backup.BackupPlan;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes the manifest with which a keeper runs {@code muster backup run}. Stateless. */
final class BackupManifest {
    private static final Path INSTALLATION = Path.of("/opt/muster");
    /** The start of a variable in a manifest. The keeper expands variables in values, and has no escape syntax for them. */
    private static final String VARIABLE = "${";

    private BackupManifest() {}

    /**
     * Returns the text of the manifest. It sets endpoints, token file and TLS files explicitly, because units do not inherit the
     * keeper's environment variables.
     *
     * @param home the folder of this installation
     * @throws CliException if a path cannot be used in a manifest
     */
    static String text(CommandSettings settings, Path folder, BackupPlan plan, Path token, Path home) {
        List<String> command = new ArrayList<>(
                List.of(program(home), "backup", "run", folder.toAbsolutePath().toString()));
        command.addAll(plan.arguments());
        Map<String, String> environment = new LinkedHashMap<>();
        environment.put(
                "MUSTER_ENDPOINTS", String.join(",", settings.endpoints().addresses()));
        environment.put("MUSTER_TOKEN_FILE", token.toAbsolutePath().toString());
        settings.tls().ifPresent(files -> addVariables(environment, files));
        return """
                # Regular backups of the registry. "muster backup schedule" has written this file.
                kind: technical
                argv: [%s]
                environment:
                %s
                # A second process must not use the same folder.
                memory: {restarts: 0}""".formatted(
                        command.stream().map(BackupManifest::value).collect(Collectors.joining(", ")),
                        environment.entrySet().stream()
                                .map(variable -> "  " + variable.getKey() + ": " + value(variable.getValue()))
                                .collect(Collectors.joining("\n")));
    }

    private static void addVariables(Map<String, String> environment, TlsFiles files) {
        environment.put("MUSTER_CACERT", files.authorities().toAbsolutePath().toString());
        files.certificate()
                .ifPresent(file ->
                        environment.put("MUSTER_CERT", file.toAbsolutePath().toString()));
        files.key()
                .ifPresent(file ->
                        environment.put("MUSTER_KEY", file.toAbsolutePath().toString()));
    }

    private static String value(String text) {
        if (text.contains(VARIABLE)) {
            throw CliException.invalid(
                    text + ": contains " + VARIABLE + ", which begins a variable in manifests", "another name");
        }
        return YamlText.value(text);
    }

    /** Returns the path of {@code bin/muster}, preferring one that stays the same after an upgrade. */
    private static String program(Path home) {
        try {
            Path stable = Files.exists(INSTALLATION) && Files.isSameFile(INSTALLATION, home) ? INSTALLATION : home;
            return stable.resolve("bin/muster").toString();
        } catch (IOException e) {
            return home.resolve("bin/muster").toString();
        }
    }
}
