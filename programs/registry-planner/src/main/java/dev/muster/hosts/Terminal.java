// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.planner.step.Message;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Prints results and messages. Replaces control characters, with which the text of a host could control the terminal. Thread-safe. */
final class Terminal {
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\n\\t]]");

    private final String prefix;
    private final Consumer<String> out;
    private final Consumer<String> err;
    private final Predicate<String> questions;
    private final List<Message.Outcome> outcomes = new CopyOnWriteArrayList<>();

    private volatile boolean isInterrupted;
    private volatile boolean isMuted;

    /** Creates the terminal of {@code hosts.sh}, which asks no questions. */
    Terminal(PrintStream out, PrintStream err) {
        this("hosts: ", out::println, err::println, question -> false);
    }

    /**
     * Creates a terminal that begins each message of this program with {@code prefix}. {@code questions} asks the
     * operator a yes/no question, and returns the answer.
     */
    Terminal(String prefix, Consumer<String> out, Consumer<String> err, Predicate<String> questions) {
        this.prefix = prefix;
        this.out = out;
        this.err = err;
        this.questions = questions;
    }

    boolean confirms(String question) {
        return questions.test(question);
    }

    /** Adds to the result of a command for one service. */
    void record(Message.Outcome outcome) {
        outcomes.add(outcome);
    }

    List<Message.Outcome> outcomes() {
        return List.copyOf(outcomes);
    }

    /** Prints a line of the result. */
    void print(String line) {
        if (!isMuted) {
            out.accept(harmless(line));
        }
    }

    /** Prints a line to standard error. */
    void printError(String line) {
        if (!isMuted) {
            err.accept(harmless(line));
        }
    }

    /** Reports a signal, and prints nothing afterwards: the calls that it aborts would look like failures of their hosts. */
    void interrupt() {
        isInterrupted = true;
        mute();
        err.accept(prefix
                + "interrupted. Each host completes the change that it has begun; run this command again to finish it");
    }

    /** Prints nothing from now on. */
    void mute() {
        isMuted = true;
    }

    boolean isInterrupted() {
        return isInterrupted;
    }

    /** Prints a message of this program to standard error. */
    void say(String message) {
        printError(prefix + message);
    }

    /** Ends the command if there are problems, before it has started or stopped anything. */
    void refuse(List<String> problems) {
        if (!problems.isEmpty()) {
            throw refusal(problems);
        }
    }

    /** Prints the problems, and returns the failure for them. */
    CommandFailure refusal(List<String> problems) {
        problems.forEach(this::say);
        return CommandFailure.refused("nothing was started or stopped");
    }

    /** Replaces control characters by spaces, and removes the carriage return with which ssh ends its messages. */
    private static String harmless(String text) {
        return CONTROL.matcher(text.replace("\r", "")).replaceAll(" ");
    }
}
