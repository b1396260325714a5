// SPDX-License-Identifier: Apache-2.0
package dev.muster.support;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** Runs a test for consecutive seeds. The lowest seed that fails is a {@link Verdict} that says how to repeat it. Not thread-safe. */
public final class SeedRunner {
    /** So many seeds share the processors. */
    private static final int BATCH = 20;

    /** What has not occurred in so many seeds is out of their reach. */
    private static final int MAX_SEEDS_TO_REACH = 1_000;

    /** A test of one seed. */
    @FunctionalInterface
    public interface Trial {
        void run(long seed) throws Exception;
    }

    private final String property;
    private final long first;
    private final Trial trial;
    private boolean parallel;
    private int done;

    private SeedRunner(String property, long first, Trial trial) {
        this.property = property;
        this.first = first;
        this.trial = trial;
    }

    /** Begins with the seed in this system property, or with that of the commit. */
    public static SeedRunner of(String property, Trial trial) {
        return new SeedRunner(property, Seeds.of(property), trial);
    }

    /** Begins with the seed in this system property, or with 0. */
    public static SeedRunner fixed(String property, Trial trial) {
        return new SeedRunner(property, Long.getLong(property, 0), trial);
    }

    /** Lets several seeds run at a time. */
    public SeedRunner parallel() {
        parallel = true;
        return this;
    }

    /** Runs this many seeds, or as many as {@code -Dtest.seeds} says. */
    public void run(int seeds) {
        for (int left = Integer.getInteger("test.seeds", seeds); left > 0; left -= BATCH) {
            runNext(Math.min(left, BATCH));
        }
    }

    /** Also runs further seeds until the trials have added all that is expected to {@code reached}, so no series misses it by chance. */
    public <T> void run(int seeds, Collection<T> reached, Collection<T> expected) {
        run(seeds);
        while (!reached.containsAll(expected) && done < MAX_SEEDS_TO_REACH) {
            runNext(2);
        }
        List<T> missing =
                expected.stream().filter(each -> !reached.contains(each)).toList();
        if (!missing.isEmpty()) {
            throw new Verdict("in " + done + " seeds never occurred: " + missing);
        }
        System.out.println(done + " seeds from " + first + " have reached " + reached);
    }

    private void runNext(int count) {
        LongStream seeds = LongStream.range(first + done, first + done + count);
        Optional<Verdict> failure = (parallel ? seeds.parallel() : seeds)
                .mapToObj(this::failureOf)
                .flatMap(Optional::stream)
                .findFirst();
        if (failure.isPresent()) {
            throw failure.get();
        }
        done += count;
    }

    private Optional<Verdict> failureOf(long seed) {
        try {
            trial.run(seed);
            return Optional.empty();
        } catch (Exception | AssertionError e) {
            return Optional.of(new Verdict(
                    "seed %d fails; to repeat it, run this test with -D%s=%d: %s".formatted(seed, property, seed, e),
                    e));
        }
    }
}
