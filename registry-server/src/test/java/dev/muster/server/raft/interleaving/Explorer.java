// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.interleaving;

import static dev.muster.server.raft.interleaving.Idleness.awaitIdle;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Scale;
import dev.muster.support.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tries the orders of pairs of operations. Confined to the thread of the test.
 *
 * @param <O> the operations
 */
final class Explorer<O> {
    private static final int SAMPLED_PAIRS = 32;

    /** Prepares a new node for a pair. */
    @FunctionalInterface
    interface Setup<O> {
        Scenario<O> prepare(LoneNode node, List<O> pair) throws Exception;
    }

    private record Traces(Trace first, Trace second) {}

    private final Path root;
    private final Setup<O> setup;
    private final Random random = new Random(Seeds.of("interleaving.seed"));
    private final Map<O, List<Step>> steps = new HashMap<>();
    private final List<CompletableFuture<?>> stops = new ArrayList<>();
    private int held;
    private int heldTwice;
    private int missed;

    Explorer(Path root, Setup<O> setup) {
        this.root = root;
        this.setup = setup;
    }

    void explore(Stream<List<O>> pairs) throws Exception {
        String selected = System.getProperty("interleaving.pairs", ".*");
        List<List<O>> tried = new ArrayList<>(pairs.toList());
        tried.removeIf(pair -> !(pair.get(0) + "," + pair.get(1)).matches(selected));
        Collections.shuffle(tried, random);
        try {
            for (List<O> pair : tried.subList(0, Scale.of(Math.min(SAMPLED_PAIRS, tried.size()), tried.size()))) {
                explore(pair);
            }
        } finally {
            stops.forEach(CompletableFuture::join);
        }
        System.out.printf(
                "%d orders with one hold, %d with two; in %d further runs no thread reached a step%n",
                held, heldTwice, missed);
        assertThat(held).as("orders in which a thread was held").isGreaterThan(missed);
    }

    private void explore(List<O> pair) throws Exception {
        List<Step> way = stepsOfFirst(pair);
        for (Step hold : sample(way.stream().filter(step -> !step.isAtServerLock()))) {
            run(pair, hold, null);
        }
        for (Step hold : sample(way.stream().filter(Step::isAtServerLock))) {
            List<Step> wayOfSecond = run(pair, hold, null).second().steps();
            for (Step secondHold : sample(wayOfSecond.stream().filter(Step::isAtServerLock))) {
                run(pair, hold, secondHold);
            }
        }
    }

    private List<Step> stepsOfFirst(List<O> pair) throws Exception {
        if (!steps.containsKey(pair.get(0))) {
            // The first run also has the steps of class initializers.
            run(pair, null, null);
            steps.put(pair.get(0), run(pair, null, null).first().steps());
            System.out.printf(
                    "%s has %d steps%n", pair.get(0), steps.get(pair.get(0)).size());
        }
        return steps.get(pair.get(0));
    }

    private List<Step> sample(Stream<Step> candidates) {
        List<Step> all = candidates.toList();
        return Scale.isFull() || all.isEmpty() ? all : List.of(all.get(random.nextInt(all.size())));
    }

    private Traces run(List<O> pair, @Nullable Step firstHold, @Nullable Step secondHold) throws Exception {
        List<Trace> traces = new ArrayList<>();
        LoneNode node = new LoneNode(root, stops.size());
        try {
            Scenario<O> scenario = setup.prepare(node, pair);
            try {
                for (O operation : pair) {
                    awaitIdle();
                    traces.add(Trace.begin(node.threads, traces.isEmpty() ? firstHold : secondHold));
                    scenario.start(operation);
                }
                awaitIdle();
                Trace.end();
                if (secondHold == null && traces.get(0).isHeldInLogWriter()) {
                    scenario.checkWhileDiskHangs();
                }
                for (Trace trace : traces) {
                    if (trace.heldAt().isPresent()) {
                        scenario.checkMeanwhile();
                        trace.release();
                        awaitIdle();
                    }
                }
            } finally {
                traces.forEach(Trace::release);
            }
            scenario.checkAtEnd();
            assertThat(node.fatals()).as("reasons for which the node has ended").isEmpty();
        } catch (Exception | AssertionError e) {
            AssertionError failure =
                    new AssertionError(pair + ", held at " + firstHold + " and " + secondHold + ": " + e, e);
            traces.forEach(trace -> trace.heldAt().ifPresent(failure::addSuppressed));
            throw failure;
        } finally {
            stops.add(node.stop());
        }
        if (firstHold != null) {
            count(traces, secondHold == null ? 1 : 2);
        }
        return new Traces(traces.get(0), traces.get(1));
    }

    /** The way of an operation can vary, for example with the peer that answers first. */
    private void count(List<Trace> traces, int holds) {
        if (traces.stream().filter(trace -> trace.heldAt().isPresent()).count() < holds) {
            missed++;
        } else if (holds == 1) {
            held++;
        } else {
            heldTwice++;
        }
    }
}
