// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.namespaces;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** A process that answers each line with one that begins with "= ". Its other lines are reports. Thread-safe. */
final class Dialogue {
    private static final String ANSWER = "= ";
    private static final String ENDED = "\n";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final String name;
    private final PrintWriter commands;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

    Dialogue(String name, Process process, Consumer<String> reports) {
        this.name = name;
        commands = new PrintWriter(process.outputWriter(UTF_8), true);
        Thread reader = new Thread(() -> read(process.inputReader(UTF_8), reports), "output-of-" + name);
        reader.setDaemon(true);
        reader.start();
    }

    /** Is the other side of a dialogue, until the input ends. An exception ends the process. */
    static void serve(Function<String[], String> program) {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .forEach(line -> System.out.println(ANSWER + program.apply(line.split(" ", -1))));
    }

    synchronized String ask(String command) {
        commands.println(command);
        try {
            String answer = answers.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            if (answer == null || answer.equals(ENDED)) {
                answers.add(ENDED);
                throw new IllegalStateException("no answer to \"" + command + "\", see " + name + ".log");
            }
            return answer;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private void read(BufferedReader output, Consumer<String> reports) {
        try {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.startsWith(ANSWER)) {
                    answers.add(line.substring(ANSWER.length()));
                } else {
                    reports.accept(line);
                }
            }
        } catch (IOException killed) {
            // The next question fails.
        } finally {
            answers.add(ENDED);
        }
    }
}
