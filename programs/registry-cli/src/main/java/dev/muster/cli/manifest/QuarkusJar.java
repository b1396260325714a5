// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.manifest;

import dev.muster.cli.context.CliException;
import dev.muster.config.FileProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * What the files of a Quarkus application say about it, for the directory {@code quarkus-app} and for a single jar. Immutable.
 *
 * @param name that of the application; empty if the jar has none
 * @param isSingleFile whether the jar contains its libraries
 */
record QuarkusJar(String name, boolean isSingleFile, boolean hasHttp, boolean hasGrpc) {
    private static final String RUNNER = "quarkus-run.jar";

    /** Returns the jar that starts the application in a directory of Quarkus, and any other path as it is. */
    static Path startedIn(Path path) {
        return Files.isRegularFile(path.resolve(RUNNER)) ? path.resolve(RUNNER) : path;
    }

    /** Returns empty for another jar. */
    static Optional<QuarkusJar> read(Path file) {
        try (JarFile jar = new JarFile(file.toFile(), false)) {
            Attributes main = Objects.requireNonNullElseGet(jar.getManifest(), Manifest::new)
                    .getMainAttributes();
            String mainClass = Objects.requireNonNullElse(main.getValue(Attributes.Name.MAIN_CLASS), "");
            if (!mainClass.startsWith("io.quarkus.")) {
                return Optional.empty();
            }
            return Optional.of(new QuarkusJar(
                    Objects.requireNonNullElse(main.getValue(Attributes.Name.IMPLEMENTATION_TITLE), ""),
                    !mainClass.startsWith("io.quarkus.bootstrap."),
                    has(jar, file, "vertx-http"),
                    has(jar, file, "grpc")));
        } catch (IOException e) {
            throw CliException.invalid(file + ": " + FileProblem.reason(e), "a jar that can be read");
        }
    }

    /** Whether the application has an extension: as classes in the jar, or as a library beside it. */
    private static boolean has(JarFile jar, Path file, String extension) throws IOException {
        Path libraries = file.resolveSibling("lib/main");
        String classes = "io/quarkus/" + extension.replace('-', '/') + "/runtime/";
        try (Stream<Path> files = Files.isDirectory(libraries) ? Files.list(libraries) : Stream.empty()) {
            return files.anyMatch(each ->
                            ProgramRecognizer.nameOf(each).matches("io\\.quarkus\\.quarkus-" + extension + "-\\d.*"))
                    || jar.stream().anyMatch(entry -> entry.getName().startsWith(classes));
        }
    }

    /** Adds the name and the ports. Quarkus ignores the variable PORT. */
    void complete(ManifestDraft draft, Optional<Protocol> protocol) {
        if (!name.isEmpty()) {
            draft.service(ManifestDraft.nameFrom(name));
        }
        if (!isSingleFile) {
            draft.comment("The jar needs the files beside it, so deploy its whole directory.");
        }
        if (protocol.equals(Optional.of(Protocol.NONE))) {
            return;
        }
        if (hasHttp || protocol.equals(Optional.of(Protocol.HTTP))) {
            draft.variable("QUARKUS_HTTP_PORT", ManifestDraft.port(ManifestDraft.HTTP));
            draft.endpoint(ManifestDraft.HTTP, ManifestDraft.HTTP);
        }
        if (protocol.map(Protocol.GRPC::equals).orElse(hasGrpc)) {
            draft.variable("QUARKUS_GRPC_SERVER_PORT", ManifestDraft.port(ManifestDraft.GRPC));
            draft.endpoint(ManifestDraft.GRPC, ManifestDraft.GRPC);
            draft.comment(
                    "Remove the endpoint grpc and its variable unless the application has a separate gRPC server.");
        }
    }
}
