// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.TextFile;
import dev.muster.config.VariableParser;
import dev.muster.host.rights.UntrustedFiles;
import dev.muster.host.rights.UserIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the environment files of a unit, if they can be trusted. No error quotes a file. Stateless. */
public final class EnvironmentFile {
    private static final int MAX_BYTES = 256 << 10;

    private EnvironmentFile() {}

    /**
     * Returns the variables of all files. The last value of a name counts.
     *
     * @throws IOException with a message for the operator
     */
    public static Map<String, String> read(Manifest.Launch launch) throws IOException {
        Map<String, String> variables = new TreeMap<>();
        for (Path file : launch.environmentFiles()) {
            variables.putAll(load(file, launch.user()).variables());
        }
        return variables;
    }

    /** The names of the variables in whose values a shell would expand another variable. */
    static List<String> namesWithReferences(Path file, Optional<String> user) throws IOException {
        return load(file, user).namesWithReferences();
    }

    /**
     * Checks the permissions of a file and parses it. It must be trusted, because a variable such as LD_PRELOAD decides
     * what is executed. If root starts the unit as another user, the variables act only with that user's rights, so the
     * file may then be in a directory of the application.
     */
    private static VariableParser load(Path file, Optional<String> user) throws IOException {
        boolean isConfined = UserIds.keeperIsRoot()
                && user.filter(name -> !name.equals("root") && !name.equals("0"))
                        .isPresent()
                && Files.exists(file);
        if (isConfined
                && !Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS)
                        .equals(UserIds.ROOT)) {
            throw new IOException(file + ": belongs to user " + Files.getOwner(file, LinkOption.NOFOLLOW_LINKS)
                    + " (expected: a file of root, because the keeper reads it as root and passes the variables to the unit);"
                    + " check its content, and run: chown -h root " + file);
        }
        Optional<String> distrust =
                isConfined ? FilePermissionCheck.ofFileAlone(file, UserIds.ROOT) : FilePermissionCheck.problem(file);
        if (distrust.isPresent()) {
            throw new IOException(distrust.get());
        }
        if (!Files.isRegularFile(file) || Files.size(file) > MAX_BYTES) {
            throw new IOException(file + " (expected: a regular file of up to " + MAX_BYTES + " bytes)");
        }
        try {
            return VariableParser.parse(
                    isConfined
                            ? TextFile.decode(UntrustedFiles.readForUnit(file, MAX_BYTES))
                            : FilePermissionCheck.read(file));
        } catch (IOException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }
}
