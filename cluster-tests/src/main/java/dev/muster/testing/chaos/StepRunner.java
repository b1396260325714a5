// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

import static org.awaitility.Awaitility.await;

import dev.muster.testing.StateHashes;
import dev.muster.testing.TestCluster;
import dev.muster.testing.history.Fault;
import dev.muster.testing.history.History;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the steps of a {@link Schedule}: injects the fault, lets the operator act, and heals the cluster. Not thread-safe. */
final class StepRunner {
    private static final Logger LOG = LoggerFactory.getLogger(StepRunner.class);

    /** The time for which a transfer may pause writes: twice the longest election timeout of the chaos tests. */
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(2);

    /** An action that precedes its fault does so by up to this time. */
    private static final int MAX_LEAD_MILLIS = 300;

    private final TestCluster cluster;
    private final History history;
    private final ClientThreads clients;
    private final Liveness liveness;
    private final Operator operator;

    StepRunner(TestCluster cluster, History history, ClientThreads clients, Liveness liveness) {
        this.cluster = cluster;
        this.history = history;
        this.clients = clients;
        this.liveness = liveness;
        this.operator = new Operator(cluster);
    }

    /** Executes one step, and returns its record for the history. All nodes serve before and afterwards. */
    Fault run(Step step, Random random) {
        long start = System.nanoTime();
        if (step.isIdle()) {
            clients.pause();
            StateHashes.awaitQuiet(cluster);
        }
        Optional<Operator.Task> task = step.action().map(action -> operator.prepare(action, random));
        boolean actsFirst = step.action().filter(OperatorAction::precedesFault).isPresent();
        CompletableFuture<String> early = begin(task.filter(any -> actsFirst), "");
        if (actsFirst) {
            LockSupport.parkNanos(
                    Duration.ofMillis(random.nextInt(MAX_LEAD_MILLIS)).toNanos());
        }
        Nemesis.InjectedFault fault = step.fault().inject(cluster, random);
        CompletableFuture<String> action = actsFirst ? early : begin(task, fault.target());
        hold(step, action);
        String proof = fault.proof() + action.join();
        cluster.endFaults();
        task.ifPresent(begun -> begun.completion().run());
        cluster.heal();
        Fault ended = new Fault(step.fault().title(), fault.target(), proof, start, System.nanoTime());
        history.add(ended);
        LOG.info(
                "{}: {} for at least {} ms: {}",
                step.title(),
                fault.target(),
                step.length().toMillis(),
                proof);
        requireWritesAfter(step);
        return ended;
    }

    /** Runs the command of the operator on a thread of its own. The result is a part of the proof of the fault. */
    private static CompletableFuture<String> begin(Optional<Operator.Task> task, String target) {
        return task.map(command -> CompletableFuture.supplyAsync(
                        () -> "; operator: " + command.run(target), work -> new Thread(work, "operator").start()))
                .orElseGet(() -> CompletableFuture.completedFuture(""));
    }

    /** Lets the fault last for its length and beyond the action. With a majority, it lasts until a further write is acknowledged. */
    private void hold(Step step, CompletableFuture<String> action) {
        long end = System.nanoTime() + step.length().toNanos();
        if (step.isIdle()) {
            awaitTime(end);
            clients.resume();
        }
        int nodes = cluster.nodes().size();
        Duration bound = step.action().isPresent() ? Liveness.BOUND.plus(TRANSFER_TIMEOUT) : Liveness.BOUND;
        String situation = "during " + step.title();
        boolean judges = step.sparesMajorityAfterAction(nodes);
        while (judges && step.sparesMajorityDuringAction(nodes) && !action.isDone()) {
            judges = liveness.requireWrite(bound, situation);
        }
        action.join();
        while (judges) {
            judges = liveness.requireWrite(bound, situation) && System.nanoTime() - end < 0;
        }
        awaitTime(end);
    }

    /** If the healed cluster does not write, the next fault waits, so that the check of false health sees the outage. */
    private void requireWritesAfter(Step step) {
        if (!liveness.requireWrite(Liveness.BOUND, "after " + step.title())) {
            liveness.awaitWrite(System.nanoTime(), Schedule.LONG_FAULT);
        }
    }

    private static void awaitTime(long end) {
        await().forever().pollDelay(Duration.ZERO).until(() -> System.nanoTime() - end >= 0);
    }
}
