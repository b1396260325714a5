// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts the setting {@code data} to an absolute path. Otherwise a node that starts in another working directory
 * would not find its data and would start with an empty folder. {@code ~} and {@code $HOME} at the start of the path
 * are replaced by the home folder, as in a shell. Release 0.1.0 did not replace them and created folders with these
 * names; if such a folder exists, the node continues to use it. Confined to one thread.
 */
final class DataPath {
    private static final Pattern IN_HOME = Pattern.compile("(?:~|\\$HOME|\\$\\{HOME})(?:/+(.*))?");

    private final Path workingFolder;
    private final @Nullable String home;

    DataPath(Path workingFolder, @Nullable String home) {
        this.workingFolder = workingFolder;
        this.home = home;
    }

    /**
     * Replaces the value of the setting. Leaves an invalid path unchanged; the parser of the setting rejects it later.
     */
    void resolve(Settings settings) {
        Setting given = settings.find(SettingKeys.DATA);
        if (given == null || given.text().isEmpty()) {
            return;
        }
        Path path;
        try {
            path = workingFolder.resolve(given.text()).normalize();
        } catch (InvalidPathException e) {
            return;
        }
        Matcher inHome = IN_HOME.matcher(given.text());
        if (inHome.matches() && !Files.isDirectory(path)) {
            path = inHome(settings, inHome.group(1));
        } else if (!Path.of(given.text()).isAbsolute()) {
            settings.warn("data: " + given.text() + " depends on the folder in which the node is started; write " + path
                    + ", because a node that is started in another folder would not find its data");
        }
        settings.replace(new Setting(given.key(), path.toString(), given.origin()));
    }

    private Path inHome(Settings settings, @Nullable String rest) {
        if (home == null || !home.startsWith("/")) {
            settings.refuse(SettingKeys.DATA, "an absolute path, because HOME is not set");
            return workingFolder;
        }
        Path folder = Path.of(home);
        Path path = folder.resolve(rest == null ? "" : rest).normalize();
        if (path.equals(folder.normalize())) {
            settings.refuse(
                    SettingKeys.DATA, "a folder that only this node uses, for instance " + folder.resolve("muster"));
        }
        return path;
    }
}
