// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.junit.jupiter.api.Assumptions.abort;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Programs on the path that only some machines have. */
final class Programs {
    private Programs() {}

    /** Returns the file of a program. Skips the test, with a printed reason, if there is none. */
    static Path require(String name) {
        return Stream.of(System.getenv("PATH").split(":", -1))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseGet(() -> {
                    String reason = "skipped: there is no program " + name + "; see .ci/install";
                    System.out.println(reason);
                    return abort(reason);
                });
    }
}
