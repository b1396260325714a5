// SPDX-License-Identifier: Apache-2.0
package dev.muster.support.fuzz;

import dev.muster.support.Verdict;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Searches for inputs that break a contract, guided by coverage. Jazzer instruments classes when they are loaded and ends its process,
 * so it gets a JVM of its own, and calls the public methods of this class there. The first byte of an input selects the parser.
 */
public final class Search {
    private static final String INSTRUMENTED =
            String.join(File.pathSeparator, "dev.muster.**", "com.google.gson.stream.**", "org.snakeyaml.**");
    private static final String NOT_INSTRUMENTED =
            String.join(File.pathSeparator, "dev.muster.support.**", "dev.muster.v1.**");
    private static final int MAX_INPUT_BYTES = 4_096;
    private static final int MAX_FINDINGS = 10;
    private static final int START_SECONDS = 600;

    private static List<Parser> parsers = List.of();

    private Search() {}

    /** Searches for this time. The corpus in the folder grows from run to run. */
    static void run(FuzzTarget target, long seed, int seconds, Path folder) throws Exception {
        writeSamples(target.parsers(), Files.createDirectories(folder.resolve("corpus")));
        Path log = folder.resolve("search.log").toAbsolutePath();
        Process jazzer = new ProcessBuilder(command(target, seed, seconds))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            if (!jazzer.waitFor((long) seconds + START_SECONDS, TimeUnit.SECONDS)) {
                throw new Verdict("the search has not ended; see " + log);
            }
        } finally {
            jazzer.destroyForcibly();
        }
        List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
        lines.stream()
                .filter(line -> line.startsWith("Done ") || line.startsWith("processor time"))
                .forEach(line -> System.out.println(target.getClass().getSimpleName() + ": " + line));
        List<String> findings = lines.stream()
                .filter(line -> line.startsWith("== Java Exception"))
                .toList();
        if (jazzer.exitValue() != 0 || !findings.isEmpty()) {
            throw new Verdict(
                    "the search has ended with " + jazzer.exitValue() + " and found " + findings + "; see " + log);
        }
    }

    private static void writeSamples(List<Parser> all, Path corpus) throws IOException {
        for (int index = 0; index < all.size(); index++) {
            List<byte[]> samples = all.get(index).validInputs();
            for (int i = 0; i < samples.size(); i++) {
                ByteBuffer input = ByteBuffer.allocate(1 + samples.get(i).length)
                        .put((byte) index)
                        .put(samples.get(i));
                Files.write(corpus.resolve(all.get(index).name() + "-" + i), input.array());
            }
        }
    }

    private static List<String> command(FuzzTarget target, long seed, int seconds) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-OmitStackTraceInFastThrow",
                "-Djdk.attach.allowAttachSelf=true",
                "-cp",
                System.getProperty("java.class.path"),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + Search.class.getName(),
                "--target_args=" + target.getClass().getName(),
                "--instrumentation_includes=" + INSTRUMENTED,
                "--instrumentation_excludes=" + NOT_INSTRUMENTED,
                "--custom_hook_includes=" + INSTRUMENTED,
                "--custom_hook_excludes=" + NOT_INSTRUMENTED,
                "--mutator_framework=false",
                // It would steer XML towards addresses.
                "--disabled_hooks=com.code_intelligence.jazzer.sanitizers.XmlParserSsrfGuidance",
                "--keep_going=" + MAX_FINDINGS,
                "-seed=" + (int) seed,
                "-max_total_time=" + seconds,
                "-max_len=" + MAX_INPUT_BYTES,
                "-timeout=" + Fuzz.HANG_SECONDS,
                "corpus");
    }

    /** Creates the target whose class the argument names, and loads the classes that its samples need. */
    public static void fuzzerInitialize(String[] arguments) throws Exception {
        Constructor<?> constructor = Class.forName(arguments[0]).getDeclaredConstructor();
        constructor.setAccessible(true);
        parsers = ((FuzzTarget) constructor.newInstance()).parsers();
        for (Parser parser : parsers) {
            for (byte[] sample : parser.validInputs()) {
                parser.requireAccepted(sample);
            }
        }
    }

    /** Throws if the input breaks the contract of its parser. */
    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        if (input.length > 0) {
            Parser parser = parsers.get(Byte.toUnsignedInt(input[0]) % parsers.size());
            parser.check(Arrays.copyOfRange(input, 1, Math.min(input.length, 1 + parser.maxBytes())));
        }
    }

    /** Prints how much the search has got of a busy machine. */
    public static void fuzzerTearDown() {
        ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .ifPresent(time -> System.out.println("processor time: " + time.toSeconds() + " s"));
    }
}
