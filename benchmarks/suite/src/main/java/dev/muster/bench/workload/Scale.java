// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import java.time.Duration;
import java.util.List;

/**
 * The sizes and durations of all workloads. Each element of a list is one workload. Immutable.
 *
 * @param rounds the number of rounds; the systems alternate within each round
 * @param warmUp the longest {@link WarmUp} of a workload, and the wait of the workloads that have no load to warm up with
 * @param time the duration of each measurement
 * @param firstMinute the duration of the measurement on a cluster that has just started
 * @param samples the fewest operations on which a p99 rests
 * @param watchRate the changes a second with which the delay of watches at each node is measured without a burst
 * @param faults the number of faults of each kind in all rounds together
 * @param watchers the numbers of watchers of one service
 * @param services the number of health checks and of pods, and a tenth of the instances for large reads, a catch-up, a burst and
 *     the comparison of memory
 * @param clients the numbers of clients in the workloads with many connections
 */
public record Scale(
        int rounds,
        Duration warmUp,
        Duration time,
        Duration firstMinute,
        int samples,
        int watchRate,
        int faults,
        List<Integer> watchers,
        int services,
        ClientCounts clients) {
    /**
     * Numbers of clients.
     *
     * @param returning those that return to idle nodes after a restart
     * @param storming the Java clients that return to a busy machine
     * @param connected those with a lease and a watch each
     */
    public record ClientCounts(int returning, int storming, int connected) {}

    /** For the published figures. */
    public static final Scale FULL = new Scale(
            5,
            Duration.ofSeconds(60),
            Duration.ofSeconds(5),
            Duration.ofMinutes(1),
            1_000,
            WatchSuite.CHANGES_PER_SECOND,
            20,
            List.of(1, 100, 1000),
            10_000,
            new ClientCounts(5_000, 10_000, 20_000));

    /** For a quick estimate. */
    public static final Scale QUICK = new Scale(
            2,
            Duration.ofSeconds(10),
            Duration.ofSeconds(3),
            FULL.firstMinute(),
            FULL.samples(),
            FULL.watchRate(),
            6,
            List.of(1, 100),
            10_000,
            FULL.clients());

    /** For a test of the benchmark itself. The figures mean nothing. */
    public static final Scale SMOKE = new Scale(
            1,
            Duration.ZERO,
            Duration.ofSeconds(1),
            Duration.ofSeconds(5),
            1,
            FULL.watchRate(),
            1,
            List.of(1, 20),
            100,
            new ClientCounts(100, 100, 100));

    /** Returns a copy with this number of rounds. */
    public Scale rounds(int newRounds) {
        return new Scale(newRounds, warmUp, time, firstMinute, samples, watchRate, faults, watchers, services, clients);
    }

    /** Returns a copy with this warm-up. */
    public Scale warmUp(Duration newWarmUp) {
        return new Scale(rounds, newWarmUp, time, firstMinute, samples, watchRate, faults, watchers, services, clients);
    }

    /** Returns a copy with this number of faults. */
    public Scale faults(int newFaults) {
        return new Scale(rounds, warmUp, time, firstMinute, samples, watchRate, newFaults, watchers, services, clients);
    }

    /** Returns a copy with this number of clients in all workloads with many connections. */
    public Scale clients(int count) {
        ClientCounts all = new ClientCounts(count, count, count);
        return new Scale(rounds, warmUp, time, firstMinute, samples, watchRate, faults, watchers, services, all);
    }

    /** Returns a copy with this rate of changes for the delay of watches. */
    public Scale watchRate(int perSecond) {
        return new Scale(rounds, warmUp, time, firstMinute, samples, perSecond, faults, watchers, services, clients);
    }

    /** The duration of a measurement at a fixed rate: twice the usual time, or as long as the samples of a p99 need. */
    Duration timeAt(int perSecond) {
        return Duration.ofSeconds(Math.max(2 * time.toSeconds(), (samples + perSecond - 1) / perSecond));
    }

    /** The number of instances in a burst, and in the comparison of memory. */
    int fleetSize() {
        return 10 * services;
    }

    /** The number of faults in each round, rounded up. */
    int faultsPerRound() {
        return (faults + rounds - 1) / rounds;
    }
}
