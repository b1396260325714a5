// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the files of an installation that users name, and the users and paths in the units of systemd. */
final class InstalledFiles {
    private static final Pattern NAMED_BY_USERS =
            Pattern.compile("bin/(muster|hosts\\.sh)|(api|conf|monitoring|systemd)/.*");
    private static final Pattern UNIT_SETTING =
            Pattern.compile("(User|Group|ExecStart|EnvironmentFile|StateDirectory|WantedBy)=.*");

    private InstalledFiles() {}

    static Set<String> names() {
        Path home = ReleasedFiles.distribution();
        Set<String> names = new TreeSet<>();
        try (Stream<Path> files = Files.walk(home)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = home.relativize(file).toString();
                if (NAMED_BY_USERS.matcher(name).matches()) {
                    names.add(name);
                }
                if (name.endsWith(".service")) {
                    Files.readAllLines(file).stream()
                            .filter(UNIT_SETTING.asMatchPredicate())
                            .forEach(line -> names.add(name + ": " + line));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return names;
    }
}
