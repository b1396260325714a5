// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.config.TextFile;
import dev.muster.config.UnreadableFileException;
import dev.muster.config.YamlDocument;
import dev.muster.host.layout.HostFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A configuration file of the node, with the literal text of its values. Immutable.
 *
 * @param document has no entries if the file is missing or damaged
 * @param damage why the file cannot be read
 */
record NodeSettings(YamlDocument document, Optional<String> damage) {
    static NodeSettings of(LocalHost host) {
        return in(host.path(HostFile.SETTINGS));
    }

    static NodeSettings in(Path file) {
        try {
            return new NodeSettings(
                    Files.exists(file) ? YamlDocument.parse(TextFile.read(file)) : YamlDocument.empty(),
                    Optional.empty());
        } catch (UnreadableFileException e) {
            return new NodeSettings(
                    YamlDocument.empty(),
                    Optional.of(file + (e.line() == 0 ? "" : ":" + e.line()) + ": " + e.getMessage()));
        }
    }

    /** Returns the document for editing. Fails if the file is damaged, so that an edit does not overwrite it. */
    YamlDocument intact() throws RequestFailure {
        if (damage.isPresent()) {
            throw new RequestFailure(damage.get());
        }
        return document;
    }

    String value(String key) {
        return document.value(key);
    }

    /** Returns the items of a list, which may also be one text with commas. */
    List<String> words(String key) {
        return split(value(key)).toList();
    }

    List<PeerLine> peers() {
        return document.words("peers").stream()
                .flatMap(word -> split(word.text()).map(member -> member + " " + word.comment()))
                .flatMap(member -> PeerLine.parse(member).stream())
                .toList();
    }

    int clientPort() {
        return PeerLine.portOf(value("node"), peers());
    }

    private static Stream<String> split(String text) {
        return Stream.of(text.split("[,\\s]+", -1)).filter(word -> !word.isEmpty());
    }
}
