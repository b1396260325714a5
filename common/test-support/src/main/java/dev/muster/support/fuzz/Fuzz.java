// SPDX-License-Identifier: Apache-2.0
package dev.muster.support.fuzz;

import dev.muster.support.Scale;
import dev.muster.support.Seeds;
import dev.muster.support.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Checks the contract of each {@link Parser} of a target: with its samples, its findings, and samples that a seed has damaged. A
 * failure is a {@link Verdict}, because a repetition could miss it. Stateless.
 *
 * <p>The system property {@code fuzz.seed} repeats a run. At full scale, more samples are damaged, and a {@link Search} of 30 s
 * follows. {@code fuzz.seconds} sets the length of the search at any scale.
 */
public final class Fuzz {
    /** Only ends a parser that hangs. */
    static final int HANG_SECONDS = 120;

    /** One of so many inputs is stretched. */
    private static final int STRETCHED = 64;

    private Fuzz() {}

    /** Throws a {@link Verdict} for the first input that breaks a contract, and keeps that input in {@code target/fuzz}. */
    public static void run(FuzzTarget target) throws Exception {
        Path folder = Path.of("target", "fuzz", target.getClass().getSimpleName());
        long seed = Seeds.of("fuzz.seed");
        for (Parser parser : target.parsers()) {
            damage(parser, seed, Scale.of(1, 3), folder);
        }
        int seconds = Integer.getInteger("fuzz.seconds", Scale.of(0, 30));
        if (seconds > 0) {
            Search.run(target, seed, seconds, folder);
        }
    }

    static void damage(Parser parser, long seed, int times, Path folder) throws IOException, InterruptedException {
        ExecutorService thread = Executors.newSingleThreadExecutor(task -> {
            Thread daemon = new Thread(task, "fuzz");
            daemon.setDaemon(true);
            return daemon;
        });
        try {
            Trial trial = new Trial(parser, thread, folder);
            for (byte[] sample : parser.validInputs()) {
                trial.run(sample, Parser::requireAccepted);
            }
            for (byte[] finding : parser.foundInputs()) {
                trial.run(finding, Parser::check);
            }
            Damage damage =
                    new Damage(parser.validInputs(), seed + parser.name().hashCode());
            for (int round = 0; round < parser.roundCount() * times; round++) {
                trial.run(
                        round % STRETCHED == 0 ? damage.stretched(parser.maxBytes()) : damage.changed(), Parser::check);
            }
        } finally {
            thread.shutdownNow();
        }
    }

    private interface Claim {
        void test(Parser parser, byte[] input) throws Exception;
    }

    /** Runs inputs on another thread, so that one which never ends is reported, too. */
    private record Trial(Parser parser, ExecutorService thread, Path folder) {
        void run(byte[] input, Claim claim) throws IOException, InterruptedException {
            try {
                thread.submit(() -> {
                            claim.test(parser, input);
                            return true;
                        })
                        .get(HANG_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException e) {
                Throwable cause = e.getCause() == null ? e : e.getCause();
                Path kept = Files.write(Files.createDirectories(folder).resolve(parser.name()), input);
                throw new Verdict(parser.name() + " fails for the input in " + kept.toAbsolutePath(), cause);
            }
        }
    }
}
