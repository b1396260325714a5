// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import dev.muster.support.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/** Runs and makes shell scripts. */
final class Script {
    private static final Duration USUAL_TIME = Duration.ofMinutes(3);

    private Script() {}

    /** Runs a command to its end, in another folder than the project's, with these variables and those of the test. */
    static Child.Result run(Path folder, Map<String, String> variables, String... command) {
        return run(USUAL_TIME, folder, variables, command);
    }

    /** As the other one, for a command that may take longer. */
    static Child.Result run(Duration most, Path folder, Map<String, String> variables, String... command) {
        return Child.of(command)
                .in(folder)
                .without("JAVA_HOME|MUSTER_.*")
                .with(variables)
                .run(most);
    }

    /** Makes a file that can be run. */
    static Path write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, Set.of(PosixFilePermission.values()));
        return file;
    }
}
