// SPDX-License-Identifier: Apache-2.0
package dev.muster.support;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Builds the commands of child JVMs. Stateless. */
public final class Jvm {
    /** The launcher of the JVM that runs the tests. */
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final Pattern AGENT = Pattern.compile("(-javaagent:.*jacoco.*[=,]destfile=)([^,]+)(.*)");

    private Jvm() {}

    /** Returns a command that runs a class with the class path of the test, a quick start, and {@link #coverage}. */
    public static List<String> command(List<String> options, Class<?> main, String... arguments) {
        return Stream.of(
                        List.of(JAVA, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
                        coverage(),
                        options,
                        List.of("-cp", System.getProperty("java.class.path"), main.getName()),
                        List.of(arguments))
                .flatMap(List::stream)
                .toList();
    }

    /** Copies the jars or directories of these classes into a directory, lets all users read them, and returns their class path. */
    public static String copyForAllUsers(Path directory, Class<?>... types) throws IOException, InterruptedException {
        Path copies = Files.createTempDirectory(directory, "classes");
        List<String> entries = new ArrayList<>();
        for (Class<?> type : types) {
            entries.add(copies.resolve(type.getName()).toString());
            Child.of("cp", "-R", classPathOf(type), entries.get(entries.size() - 1))
                    .runOrFail();
        }
        Child.of("chmod", "-R", "a+rX", copies.toString()).runOrFail();
        Child.of("chmod", "a+x", directory.toString()).runOrFail();
        return String.join(File.pathSeparator, entries);
    }

    /** Returns the folder or jar that contains a class. */
    public static String classPathOf(Class<?> type) {
        String location =
                type.getProtectionDomain().getCodeSource().getLocation().toString();
        return Path.of(URI.create(location)).toString();
    }

    /**
     * Returns the JaCoCo option of this JVM, if it has one, with a new data file in the same folder. Use it for one start
     * of a JVM that runs this build as the same user, and whose memory and files are not under test.
     */
    public static List<String> coverage() {
        return coverage(ManagementFactory.getRuntimeMXBean().getInputArguments());
    }

    static List<String> coverage(List<String> ownOptions) {
        return ownOptions.stream()
                .map(AGENT::matcher)
                .filter(Matcher::matches)
                .map(agent -> agent.group(1)
                        + Path.of(agent.group(2)).toAbsolutePath().resolveSibling("child-" + UUID.randomUUID())
                        + ".exec" + agent.group(3))
                .toList();
    }
}
