// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.muster.config.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds a label for a release that the operator has not named. Stateless. */
final class ReleaseLabel {
    private static final int COMMIT_CHARS = 12;

    private ReleaseLabel() {}

    /** Returns the version of a jar or a package for Node.js, and the commit of a CI job, as far as they exist. */
    static String of(Path artifact, Map<String, String> environment) {
        Optional<String> commit = Stream.of("GITHUB_SHA", "CI_COMMIT_SHA", "GIT_COMMIT")
                .map(environment::get)
                .filter(Objects::nonNull)
                .filter(id -> id.length() >= COMMIT_CHARS)
                .map(id -> id.substring(0, COMMIT_CHARS))
                .findFirst();
        return Stream.of(version(artifact), commit).flatMap(Optional::stream).collect(Collectors.joining(" "));
    }

    private static Optional<String> version(Path artifact) {
        try {
            if (Files.isDirectory(artifact)) {
                return JsonParser.parseString(TextFile.read(artifact.resolve("package.json")))
                                        instanceof JsonObject description
                                && description.get("version") instanceof JsonPrimitive version
                        ? Optional.of(version.getAsString())
                        : Optional.empty();
            }
            try (JarFile jar = new JarFile(artifact.toFile(), false)) {
                return Optional.ofNullable(jar.getManifest())
                        .map(manifest -> manifest.getMainAttributes().getValue(Attributes.Name.IMPLEMENTATION_VERSION));
            }
        } catch (IOException | JsonParseException ofAnotherKind) {
            return Optional.empty();
        }
    }
}
