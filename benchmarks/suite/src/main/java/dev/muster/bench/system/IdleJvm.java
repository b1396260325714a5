// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A program that does nothing, as a unit of a keeper. */
public final class IdleJvm {
    private IdleJvm() {}

    /** Creates the file in the first argument, and waits for the end of the process whose id is the second one. */
    public static void main(String[] arguments) throws IOException {
        Files.createFile(Path.of(arguments[0]));
        ProcessHandle.of(Long.parseLong(arguments[1]))
                .ifPresent(benchmark -> benchmark.onExit().join());
    }
}
