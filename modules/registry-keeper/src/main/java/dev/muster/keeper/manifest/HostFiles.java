// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The questions about the files and folders that a manifest names. */
interface HostFiles {
    /** Asks the file system. */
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
    };

    /** For the manifest of a running process, whose files may be gone by now. */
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
    };

    boolean isProgram(Path file);

    boolean isFolder(Path folder);

    /** The reason why a file is not trusted; empty if it is. */
    Optional<String> distrust(Path file);
}
