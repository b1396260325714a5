// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.config.TextFile;
import dev.muster.config.YamlDocument;
import dev.muster.host.layout.HostFile;
import dev.muster.host.rights.UntrustedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A manifest of the keeper, which need not be valid. Immutable.
 *
 * @param document has no entries if the file is missing or damaged
 */
record ManifestOnHost(Path file, YamlDocument document) {
    private static final String SUFFIX = ".yaml";
    private static final int MAX_BYTES = 1 << 20;

    /**
     * Reads a manifest; the document is empty if that fails. The read is guarded, because the manifest may be a link to
     * a file that its service controls, and the service could make that a pipe or very large.
     */
    static ManifestOnHost read(Path file) {
        try {
            return new ManifestOnHost(
                    file, YamlDocument.parse(TextFile.decode(UntrustedFiles.HOST.read(file, MAX_BYTES))));
        } catch (IOException e) {
            return new ManifestOnHost(file, YamlDocument.empty());
        }
    }

    static Path pathOf(LocalHost host, String unit) {
        return host.path(HostFile.MANIFESTS).resolve(unit + SUFFIX);
    }

    static List<Path> paths(LocalHost host) throws IOException {
        return OwnedFiles.list(host.path(HostFile.MANIFESTS), "*" + SUFFIX);
    }

    static List<ManifestOnHost> all(LocalHost host) throws IOException {
        return paths(host).stream().map(ManifestOnHost::read).toList();
    }

    boolean exists() {
        return Files.exists(file);
    }

    String unit() {
        String name = OwnedFiles.nameOf(file);
        return name.substring(0, name.length() - SUFFIX.length());
    }

    /** Returns the arguments with which the unit runs a node or backups, also inside another command; none for another program. */
    List<String> musterArguments() {
        List<String> words = document.values("argv").stream()
                .flatMap(word -> Stream.of(word.split("[\\s\"']+", -1)))
                .filter(word -> !word.isEmpty())
                .toList();
        return IntStream.range(1, words.size())
                .filter(i ->
                        words.get(i - 1).endsWith("/muster") && words.get(i).matches("server|backup"))
                .mapToObj(i -> words.subList(i, words.size()))
                .findFirst()
                .orElse(List.of());
    }
}
