// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.config.FileProblem;
import dev.muster.host.rights.ResolvedPath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Explains how a user other than root can change what root would run or load. Each result is empty if no such user
 * exists. Stateless.
 */
final class NonRootWriteCheck {
    private NonRootWriteCheck() {}

    /** Explains who else can change a path or, if it does not exist, create it. */
    static Optional<String> of(Path path) {
        try {
            // Ignore the mode of a device or socket, such as /dev/null: write access does not control its content.
            boolean hasContent = Files.isRegularFile(path) || Files.isDirectory(path);
            return (hasContent ? ResolvedPath.withContent(path) : ResolvedPath.of(path)).controlByOthers();
        } catch (IOException e) {
            Path parent = path.getParent();
            return parent == null || Files.exists(path) ? Optional.of(FileProblem.text(e)) : of(parent);
        }
    }

    /** Explains how a user other than root can change a JDK. Examines the same files as the launcher does when it searches for a JDK. */
    static Optional<String> ofJdk(Path home) {
        return of(home).or(() -> Stream.of("bin", "conf", "lib", "release")
                .map(home::resolve)
                .filter(Files::exists)
                .flatMap(part -> ofTree(part).stream())
                .findFirst());
    }

    static String remedyForJdk(Path home) {
        return "if it is a JDK that you trust, run: chown -R root: " + home + "/ && chmod -R go-w " + home + "/";
    }

    private static Optional<String> ofTree(Path top) {
        try (Stream<Path> all = Files.walk(top, FileVisitOption.FOLLOW_LINKS)) {
            return all.map(NonRootWriteCheck::of).flatMap(Optional::stream).findFirst();
        } catch (IOException e) {
            return Optional.of(FileProblem.text(e));
        } catch (UncheckedIOException e) {
            return Optional.of(top + " cannot be listed: " + e.getMessage());
        }
    }
}
