// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/** Finds programs that some tests need and that not every machine has. Stateless. */
public final class Programs {
    private Programs() {}

    /** Returns the first of these programs that is on the path. Skips the test, with a printed reason, if there is none. */
    public static Path find(String... names) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .flatMap(folder -> Stream.of(names).map(name -> Path.of(folder, name)))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> skipped("there is no " + String.join(" or ", names) + " on the path"));
    }

    /** Returns the home of the JDK with this feature version. Skips the test if there is none. */
    public static Path jdk(int version) throws IOException {
        Path own = Path.of(System.getProperty("java.home"));
        if (Runtime.version().feature() == version) {
            return own;
        }
        Path all = Path.of("/usr/lib/jvm");
        String variable = "JAVA_HOME_" + version + "_X64";
        try (Stream<Path> installed = Files.isDirectory(all) ? Files.list(all) : Stream.empty()) {
            Stream<Path> named = installed.filter(home -> home.toString().matches(".*-" + version + "\\b.*"));
            return Stream.concat(Stream.ofNullable(System.getenv(variable)).map(Path::of), named)
                    .filter(home -> Files.isExecutable(home.resolve("bin/java")))
                    .findFirst()
                    .orElseThrow(() -> skipped("there is no JDK " + version + " in " + all + " or " + variable));
        }
    }

    /** Prints the reason and returns the exception that skips the test. */
    public static TestAbortedException skipped(String reason) {
        String line = "skipped: " + reason;
        System.out.println(line);
        return new TestAbortedException(line);
    }
}
