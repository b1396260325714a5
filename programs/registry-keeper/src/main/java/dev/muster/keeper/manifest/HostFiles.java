// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.keeper.process.Account;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The checks of the files, directories and users that a manifest names. */
interface HostFiles {
    /** Performs the checks on this host. */
    HostFiles REAL = new HostFiles() {
        @Override
        public boolean isProgram(Path file) {
            return Files.isExecutable(file) && !Files.isDirectory(file);
        }

        @Override
        public boolean isFolder(Path folder) {
            return Files.isDirectory(folder);
        }

        @Override
        public Optional<String> distrust(Path file) {
            return FilePermissionCheck.problem(file);
        }

        @Override
        public Optional<String> variablesProblem(Path file, Optional<String> user) {
            try {
                var _ = EnvironmentFile.read(new Manifest.Launch(user, List.of(file), List.of()));
                return Optional.empty();
            } catch (IOException e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
        }

        @Override
        public boolean isUser(String name) {
            try {
                var _ = Account.named(name);
                return true;
            } catch (IOException unknown) {
                return false;
            }
        }
    };

    /**
     * Passes all checks. For a manifest whose files may be gone by now, or appear later; each file is checked when it
     * is used.
     */
    HostFiles ASSUMED = new HostFiles() {
        @Override
        public boolean isProgram(Path file) {
            return true;
        }

        @Override
        public boolean isFolder(Path folder) {
            return true;
        }

        @Override
        public Optional<String> distrust(Path file) {
            return Optional.empty();
        }

        @Override
        public Optional<String> variablesProblem(Path file, Optional<String> user) {
            return Optional.empty();
        }

        @Override
        public boolean isUser(String name) {
            return true;
        }
    };

    boolean isProgram(Path file);

    boolean isFolder(Path folder);

    /** The reason why a file is not trusted; empty if it is. */
    Optional<String> distrust(Path file);

    /** What is wrong with an environment file; empty if nothing. */
    Optional<String> variablesProblem(Path file, Optional<String> user);

    boolean isUser(String name);
}
