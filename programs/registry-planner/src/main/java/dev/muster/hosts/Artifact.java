// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.config.TextFile;
import dev.muster.config.UnreadableFileException;
import dev.muster.hosts.files.FileTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/**
 * The files of {@code deploy}. Immutable.
 *
 * @param files the content of the release
 * @param facts what the planner needs to know of them and of the manifest
 * @param label the name of the release, unless the operator gives one
 */
record Artifact(FileTree files, List<String> facts, String label) {
    /** The keeper refuses a manifest that is larger. */
    private static final int MAX_MANIFEST_BYTES = 65_536;

    static final String SUFFIX = ".yaml";

    /** Reads a manifest, and the file or directory with the program. */
    static Artifact read(String manifestName, String programName, TlsDirectory tls, Terminal terminal)
            throws IOException {
        Path manifest = Path.of(manifestName);
        Path program = Path.of(programName);
        if (!Files.isRegularFile(manifest) || !Files.isReadable(manifest) || !manifestName.endsWith(SUFFIX)) {
            throw CommandFailure.refused(manifestName
                    + " (expected: a manifest NAME.yaml that this user can read); \"muster keeper init\" prints one");
        }
        boolean isDirectory = Files.isDirectory(program);
        if (programName.isEmpty() || !(isDirectory || Files.isRegularFile(program)) || !Files.isReadable(program)) {
            throw CommandFailure.refused(programName + " (expected: a file or a directory that this user can read)");
        }
        if (isDirectory) {
            checkContent(programName, tls, terminal);
        }
        String service = nameOf(manifest);
        String encodedManifest =
                Base64.getEncoder().encodeToString(textOf(manifest).getBytes(StandardCharsets.UTF_8));
        try {
            FileTree files = isDirectory ? FileTree.ofDirectory(program) : FileTree.ofFile(program);
            return new Artifact(
                    files,
                    List.of(
                            "service " + service.substring(0, service.length() - SUFFIX.length()),
                            "manifest " + encodedManifest,
                            "checksum " + files.checksum(),
                            "file " + (isDirectory ? "" : nameOf(program)),
                            "size " + files.kibibytes()),
                    ReleaseLabel.of(program, System.getenv()));
        } catch (FileTree.SpecialFileException e) {
            throw CommandFailure.refused(e.getFile() + " (expected: only files, directories and links)");
        } catch (IOException e) {
            throw CommandFailure.refused(programName + " (expected: files that this user can read): " + e.getMessage());
        }
    }

    /** Reads a manifest in any encoding that the keeper accepts. */
    static String textOf(Path manifest) throws IOException {
        if (Files.size(manifest) > MAX_MANIFEST_BYTES) {
            throw CommandFailure.refused(manifest + ": too large (expected: at most " + MAX_MANIFEST_BYTES + " bytes)");
        }
        try {
            return TextFile.read(manifest);
        } catch (UnreadableFileException e) {
            throw CommandFailure.refused(manifest + ":" + e.line() + ": " + e.getMessage());
        }
    }

    private static String nameOf(Path file) {
        return String.valueOf(file.getFileName()).replace('\n', ' ');
    }

    private static void checkContent(String name, TlsDirectory tls, Terminal terminal) throws IOException {
        Path directory = Path.of(name).toRealPath();
        if (Files.exists(tls.path()) && tls.path().startsWith(directory)) {
            throw CommandFailure.refused(name + " contains " + tls.path()
                    + ", whose keys would reach the service (expected: a directory with only the program)");
        }
        Stream.of(".git", ".env")
                .filter(unwanted -> Files.exists(directory.resolve(unwanted)))
                .forEach(unwanted -> terminal.say("warning: the release includes " + name + "/" + unwanted
                        + "; deploy a directory with only the program"));
    }
}
