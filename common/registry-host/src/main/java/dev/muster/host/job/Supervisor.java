// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import static com.google.common.collect.Comparators.min;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Lets a job run while a lock is held, and ends it before another process can acquire the lock. Use it once.
 *
 * <p>The lock stays held as long as a daemon that the command has started is running. If such processes outlive the command by 10
 * seconds, they are listed on standard error. On Linux, the job is managed with {@code /proc} and {@code setsid}.
 */
public final class Supervisor {
    /** How a job has ended. */
    public enum Outcome {
        /** It has exited by itself, or because of a signal from the caller. */
        FINISHED,
        /** It was ended because the lock was lost. */
        LOST,
        /** It was killed because the process that the caller had started was killed. */
        ABANDONED
    }

    /**
     * The job's time to shut down gracefully is the TTL of the lock divided by this number. The lock is considered lost after two thirds
     * of the TTL, so the job gets half of the remaining third.
     */
    private static final int PARTS_FOR_THE_END = 6;

    private static final int POLLS_IN_A_TTL = 12;
    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(10);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(250);

    /** After this delay, a message tells the user why {@code muster lock} has not exited yet. */
    private static final Duration NOTICE_DELAY = Duration.ofSeconds(10);

    private static final int NAMED_PROCESSES = 5;

    private final String lock;
    private final Supplier<Duration> remainingTime;
    private final Duration ttl;
    private final LongSupplier nanoTime;
    private final Consumer<String> messages;

    /**
     * Creates a supervisor for the lock with this name. {@code remainingTime} returns for how much longer the lock is certain to be held.
     */
    public Supervisor(
            String lock,
            Supplier<Duration> remainingTime,
            Duration ttl,
            LongSupplier nanoTime,
            Consumer<String> messages) {
        this.lock = lock;
        this.remainingTime = remainingTime;
        this.ttl = ttl;
        this.nanoTime = nanoTime;
        this.messages = messages;
    }

    /** Returns the time after which the job must be killed if the lock is not renewed. */
    public Duration limit() {
        return remainingTime.get().plus(timeForTheEnd());
    }

    /** Supervises the job, and blocks until none of its processes is left, so that the caller may release the lock. */
    public Outcome supervise(Job job) {
        long begin = nanoTime.getAsLong();
        long wrapperRan = begin;
        long firstRan = begin;
        boolean explained = false;
        while (job.poll()) {
            Job.Wrapper wrapper = job.wrapper();
            if (wrapper == Job.Wrapper.ENDED) {
                kill(job);
                return Outcome.ABANDONED;
            } else if (wrapper == Job.Wrapper.RUNS) {
                wrapperRan = nanoTime.getAsLong();
            }
            // The wrapper, the process that the caller has started, forwards no signals while it is suspended. So the
            // lock is then given up after the same time as when this JVM is suspended.
            Duration held =
                    min(remainingTime.get(), ttl.multipliedBy(2).dividedBy(3).minus(since(wrapperRan)));
            if (held.isNegative() || held.isZero() || job.wasKilled()) {
                return lose(job);
            }
            job.killAfter(held.plus(timeForTheEnd()));
            if (job.leftBehind().isEmpty()) {
                firstRan = nanoTime.getAsLong();
            } else if (!explained && since(firstRan).compareTo(NOTICE_DELAY) >= 0) {
                explained = true;
                messages.accept("the command has ended; the lock " + lock
                        + " is held until the processes that it has started end, too: " + names(job.leftBehind()));
            }
            job.await(min(held, pause(begin)));
        }
        return job.wasKilled() ? lose(job) : Outcome.FINISHED;
    }

    private Outcome lose(Job job) {
        long begin = nanoTime.getAsLong();
        job.terminate();
        messages.accept("the lock " + lock + " is lost; stopping the command");
        while (job.poll() && since(begin).compareTo(timeForTheEnd()) < 0) {
            job.await(min(timeForTheEnd().minus(since(begin)), pause(begin)));
        }
        kill(job);
        return Outcome.LOST;
    }

    /**
     * Kills the job, and waits until all its processes are gone. That includes processes that cannot be killed, because releasing
     * the lock would let the next holder run beside them.
     */
    private void kill(Job job) {
        long begin = nanoTime.getAsLong();
        boolean explained = false;
        for (job.kill(); job.poll(); job.kill()) {
            if (!explained && since(begin).compareTo(NOTICE_DELAY) >= 0) {
                explained = true;
                messages.accept("processes of the command cannot be killed, and may run without the lock " + lock
                        + "; see whether they belong to another user or wait for a device");
            }
            job.await(pause(begin));
        }
    }

    /** Returns the polling interval. It starts short and grows, so that a short job does not hold the lock much longer than it runs. */
    private Duration pause(long begin) {
        Duration growing = SHORTEST_PAUSE.plus(since(begin).dividedBy(10));
        return Collections.min(List.of(growing, LONGEST_PAUSE, ttl.dividedBy(POLLS_IN_A_TTL)));
    }

    private static String names(List<String> processes) {
        return processes.size() <= NAMED_PROCESSES
                ? String.join(", ", processes)
                : String.join(", ", processes.subList(0, NAMED_PROCESSES)) + " and "
                        + (processes.size() - NAMED_PROCESSES) + " more";
    }

    private Duration timeForTheEnd() {
        return ttl.dividedBy(PARTS_FOR_THE_END);
    }

    private Duration since(long time) {
        return Duration.ofNanos(nanoTime.getAsLong() - time);
    }
}
