// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Child.Result;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Registrations that are written without end from a machine of a {@link Rack}, and read back from all nodes. */
final class Writes implements AutoCloseable {
    /** The acknowledged registrations. */
    private static final String FILE = "acked.txt";

    private final Rack rack;
    private final Path folder;
    private final Process process;
    private final BufferedReader words;

    private Writes(Rack rack, Path folder, Process process) {
        this.rack = rack;
        this.folder = folder;
        this.process = process;
        this.words = process.inputReader();
    }

    /** Returns when the first registrations are acknowledged. */
    static Writes begin(Rack rack, Path folder, String endpoints) throws IOException {
        File log = Files.createDirectories(folder).resolve("log").toFile();
        Process process = rack.program(
                        WriteProgram.class, "write", folder.resolve(FILE).toString(), endpoints)
                .redirectError(log)
                .start();
        Writes writes = new Writes(rack, folder, process);
        writes.expect("writing");
        return writes;
    }

    /** Writes no more; returns when all writes are answered. */
    void end() throws IOException {
        process.getOutputStream().write("enough\n".getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        expect("written");
    }

    /** None was refused, and the fate of each is known. */
    void allAreAcknowledged() {
        assertThat(folder.resolve("log")).content().contains(" writes acknowledged, 0 refused or of unknown fate");
    }

    /** The longest time between two acknowledgements. */
    Duration longestGap() throws IOException {
        List<Long> times = Files.readAllLines(folder.resolve(FILE)).stream()
                .map(line -> Long.parseLong(line.substring(0, line.indexOf(' '))))
                .toList();
        long longest = IntStream.range(1, times.size())
                .mapToLong(i -> times.get(i) - times.get(i - 1))
                .max()
                .orElseThrow();
        System.out.println("the longest time without an acknowledged write: " + longest + " ms");
        return Duration.ofMillis(longest);
    }

    /** Reads each acknowledged registration from each of these endpoints. */
    void areAllAt(String endpoints) throws IOException, InterruptedException {
        Result read = rack.java(WriteProgram.class, "read", folder.resolve(FILE).toString(), endpoints);
        assertThat(read.code()).as(read.text()).isZero();
    }

    /** Passes over the log of the client. */
    private void expect(String word) throws IOException {
        String line = words.readLine();
        while (line != null && !line.equals(word)) {
            line = words.readLine();
        }
        assertThat(line).as(() -> "see " + folder + "/log").isEqualTo(word);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
