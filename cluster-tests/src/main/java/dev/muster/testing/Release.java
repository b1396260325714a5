// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import dev.muster.support.Child;
import dev.muster.support.Jvm;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A build of the project from which tests start nodes and other programs. The programs of this test kit run with the
 * client of each release. Immutable.
 */
public final class Release {
    /** As in the launcher. Without it, the JVM adds a warning about Netty to the output of a command. */
    private static final String NATIVE_ACCESS = "--enable-native-access=ALL-UNNAMED";

    /** As in the launcher. Without it, Netty allocates its buffers outside the direct memory that a node measures. */
    private static final String UNSAFE_ACCESS = "--sun-misc-unsafe-memory-access=allow";

    private static final List<String> SMALL_JVM = List.of(
            "-Xmx192m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Xshare:auto",
            "-XX:+ExitOnOutOfMemoryError",
            NATIVE_ACCESS,
            UNSAFE_ACCESS);

    private final List<String> jvmOptions;
    private final boolean hasCoverage;

    private Release(String classPath, boolean hasCoverage) {
        this.hasCoverage = hasCoverage;
        ClassArchive archive = ClassArchive.of(classPath, SMALL_JVM);
        List<String> options = new ArrayList<>(SMALL_JVM);
        options.addAll(archive.options());
        options.add("-cp");
        options.add(archive.classPath());
        jvmOptions = List.copyOf(options);
    }

    private Release(List<String> jvmOptions, boolean hasCoverage) {
        this.hasCoverage = hasCoverage;
        this.jvmOptions = List.copyOf(jvmOptions);
    }

    /** Returns the build under test with this heap, and with the garbage collector that the launcher selects for a node. */
    public static Release withHeap(int megabytes) {
        return new Release(
                List.of(
                        "-Xmx" + megabytes + "m",
                        "-XX:+UseG1GC",
                        "-XX:NewSize=16m",
                        "-XX:MaxNewSize=64m",
                        "-XX:+ExitOnOutOfMemoryError",
                        NATIVE_ACCESS,
                        UNSAFE_ACCESS,
                        "-cp",
                        testClassPath()),
                false);
    }

    /** Returns this build with a further option for its JVMs. */
    public Release with(String jvmOption) {
        return new Release(
                Stream.concat(Stream.of(jvmOption), jvmOptions.stream()).toList(), hasCoverage);
    }

    /** Returns this build without the coverage agent, for a test of the memory or the files of its JVMs. */
    public Release withoutCoverage() {
        return new Release(jvmOptions, false);
    }

    private static String testClassPath() {
        return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    }

    /** Created on first use. */
    private static final class Current {
        static final Release RELEASE = new Release(testClassPath(), true);
    }

    /** Returns the build under test: the class path of this JVM. */
    public static Release current() {
        return Current.RELEASE;
    }

    /** Returns the build in the folder of an unpacked distribution. */
    public static Release in(Path distribution) {
        try (Stream<Path> jars = Files.list(distribution.resolve("lib"))) {
            Path kit = Path.of(Release.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            // The distribution contains two SLF4J bindings: slf4j-nop for the commands, and one for the nodes. A class
            // path may have only one.
            Stream<Path> needed = jars.filter(jar -> jar.toString().endsWith(".jar"))
                    .filter(jar -> !jar.getFileName().toString().startsWith("slf4j-nop"))
                    .sorted();
            return new Release(
                    Stream.concat(needed, Stream.of(kit))
                            .map(Path::toString)
                            .collect(Collectors.joining(File.pathSeparator)),
                    false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Starts a class of the build under test, see {@link #start(Path, String, String, List)}. */
    public static Child startCurrent(Path folder, String name, String mainClass, List<String> arguments) {
        return current().start(folder, name, mainClass, arguments);
    }

    /**
     * Starts the main method of a class, and appends its output to {@code name.log} in the folder. If the test JVM is
     * killed, the next run in the same folder kills the process.
     */
    public Child start(Path folder, String name, String mainClass, List<String> arguments) {
        return start(folder, name, mainClass, arguments, Map.of());
    }

    Child start(Path folder, String name, String mainClass, List<String> arguments, Map<String, String> variables) {
        List<String> command = new ArrayList<>(List.of(Jvm.JAVA));
        if (hasCoverage) {
            command.addAll(Jvm.coverage());
        }
        command.addAll(jvmOptions);
        command.add(mainClass);
        command.addAll(arguments);
        Child child = Child.of(command).with(variables).noInput().start(folder.resolve(name + ".log"));
        TestFolders.recordProcess(folder, name, child);
        return child;
    }
}
