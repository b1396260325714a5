// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A user without root who has just cloned the repository, and has a JDK and a filled Maven cache.
 *
 * @param root the shell of the checkout, which runs as root
 * @param home the home directory of the user
 * @param jdk the home of the user's JDK
 */
record Newcomer(Shell root, Path home, String jdk) {
    /** The directory of the clone. */
    Path sources() {
        return home.resolve("muster");
    }

    /** Creates the home directory. The Maven cache lacks the modules of Muster, as on a new machine. */
    boolean prepare() {
        Path cache = Path.of(System.getProperty("user.home"), ".m2");
        if (!root.succeeds(
                        "git clone --quiet --no-hardlinks .", List.of(sources().toString()))
                || !root.succeeds("cp -RL", List.of(cache.toString(), home.toString()))) {
            return false;
        }
        Shell.delete(home.resolve(".m2/repository/dev/muster"));
        return true;
    }

    /** Runs a command in the clone. Its words are separated by spaces. */
    boolean succeeds(String command) {
        return root.with(Map.of("JAVA_HOME", jdk))
                .in(sources())
                .succeeds("sh -c 'exec .ci/unprivileged \"$0\" " + command + "'", List.of(home.toString()));
    }
}
