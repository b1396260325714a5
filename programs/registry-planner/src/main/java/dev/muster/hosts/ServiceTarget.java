// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.config.UnreadableFileException;
import dev.muster.config.YamlDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;

/**
 * A service and its hosts, as the operator names them. Each ssh destination comes from the command line or from the operator's manifest.
 * Immutable.
 *
 * @param operand {@code NAME} for the file {@code ./NAME.yaml}, or the path of a manifest
 * @param chosen the hosts of {@code --hosts}; empty for those of the manifest
 * @param skipped the hosts of {@code --skip}
 */
public record ServiceTarget(String operand, List<String> chosen, List<String> skipped) {
    public ServiceTarget {
        chosen = List.copyOf(chosen);
        skipped = List.copyOf(skipped);
    }

    /** Returns whether a text is a destination for ssh, which ssh cannot take for an option. */
    public static boolean isDestination(String text) {
        return text.matches(ArgumentParser.HOST);
    }

    /** Returns the name of the service, which need not be valid. */
    public String name() {
        String file = manifest().substring(manifest().lastIndexOf('/') + 1);
        return file.substring(0, file.length() - Artifact.SUFFIX.length());
    }

    String manifest() {
        return operand.endsWith(Artifact.SUFFIX) ? operand : operand + Artifact.SUFFIX;
    }

    /** Returns the hosts that the command calls, or refuses it. */
    List<String> hosts() throws IOException {
        if (operand.endsWith(".yml") || !name().matches("[a-z0-9][a-z0-9._-]*")) {
            throw CommandFailure.refused(operand
                    + " (expected: the name of a service, of a-z, 0-9, '.', '_' and '-', or its manifest NAME.yaml)");
        }
        String source = chosen.isEmpty() ? manifest() + ": hosts: " : "--hosts: ";
        List<String> all = chosen.isEmpty() ? ofManifest() : chosen;
        List<String> names = all.stream().map(Arguments::nameOf).toList();
        if (all.size() > ArgumentParser.MAX_SERVICE_HOSTS) {
            throw CommandFailure.refused(
                    source + all.size() + " hosts (expected: at most " + ArgumentParser.MAX_SERVICE_HOSTS + ")");
        }
        for (String host : all) {
            if (!isDestination(host) || Arguments.nameOf(host).isEmpty()) {
                throw CommandFailure.refused(source + "'" + host + "' (expected: destinations for ssh, such as "
                        + (chosen.isEmpty() ? "[delta, ops@epsilon])" : "delta,ops@epsilon)"));
            }
            if (Collections.frequency(names, Arguments.nameOf(host)) > 1) {
                throw CommandFailure.refused(
                        source + Arguments.nameOf(host) + " is listed twice (expected: each host once)");
            }
        }
        List<String> skippedNames = skipped.stream().map(Arguments::nameOf).toList();
        List<String> rest = all.stream()
                .filter(host -> !skippedNames.contains(Arguments.nameOf(host)))
                .toList();
        if (!names.containsAll(skippedNames) || rest.isEmpty()) {
            throw CommandFailure.refused("--skip: " + String.join(",", skipped) + " (expected: some, but not all, of "
                    + String.join(",", all) + ")");
        }
        return rest;
    }

    private List<String> ofManifest() throws IOException {
        Path file = Path.of(manifest());
        if (!Files.isRegularFile(file)) {
            throw CommandFailure.refused(file + ": no such file (expected: the manifest of " + name()
                    + "; with --hosts, only deploy needs it)");
        }
        try {
            List<String> hosts = YamlDocument.parse(Artifact.textOf(file)).values("hosts");
            if (String.join("", hosts).isEmpty()) {
                throw CommandFailure.refused(
                        file
                                + " names no hosts (expected: a line such as \"hosts: [delta, epsilon]\", or --hosts HOST,...)");
            }
            return hosts;
        } catch (UnreadableFileException e) {
            throw CommandFailure.refused(file + ":" + e.line() + ": " + e.getMessage());
        }
    }
}
