// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;

/**
 * What a chaos run consists of. A run repeats rounds, and each round has each fault and each action once, in random order. Immutable.
 *
 * @param actions the actions of the operator; each gets a further fault to run with. With actions, some steps are idle
 * @param holdsFaults whether each round also holds two faults for {@link #LONG_FAULT}: one that stops all writes, and one that must not
 */
public record Schedule(List<Nemesis> faults, List<OperatorAction> actions, boolean holdsFaults) {
    /** Long enough for the check of false health, which applies after 15 s. */
    static final Duration LONG_FAULT = Duration.ofSeconds(45);

    private static final int MIN_FAULT_MILLIS = 700;
    private static final int FAULT_MILLIS_SPREAD = 1_000;
    private static final int ONE_IDLE_STEP_IN = 3;

    /** Fails if an action fits none of the faults. */
    public Schedule {
        faults = List.copyOf(faults);
        actions = List.copyOf(actions);
        for (OperatorAction action : actions) {
            if (faults.stream().noneMatch(action::fits)) {
                throw new IllegalArgumentException(
                        "action: " + action.title() + " (expected: one that can run with one of " + faults + ")");
            }
        }
    }

    /** Returns a schedule of short faults, without an operator. */
    public static Schedule of(List<Nemesis> faults) {
        return new Schedule(faults, List.of(), false);
    }

    /** Draws the steps of the next round. */
    List<Step> round(Random random) {
        List<Step> steps = new ArrayList<>();
        faults.forEach(fault -> steps.add(shortStep(fault, Optional.empty(), random)));
        for (OperatorAction action : actions) {
            steps.add(shortStep(draw(action::fits, random).orElseThrow(), Optional.of(action), random));
        }
        if (holdsFaults) {
            draw(Nemesis::stopsWrites, random).ifPresent(fault -> steps.add(longStep(fault)));
            draw(Nemesis::sparesMajority, random).ifPresent(fault -> steps.add(longStep(fault)));
        }
        Collections.shuffle(steps, random);
        return steps;
    }

    private Step shortStep(Nemesis fault, Optional<OperatorAction> action, Random random) {
        Duration length = Duration.ofMillis(MIN_FAULT_MILLIS + random.nextInt(FAULT_MILLIS_SPREAD));
        // Some of the other faults wait for writes while they are injected.
        boolean isIdle = !actions.isEmpty() && fault.sparesMajority() && random.nextInt(ONE_IDLE_STEP_IN) == 0;
        return new Step(fault, action, length, isIdle);
    }

    private static Step longStep(Nemesis fault) {
        return new Step(fault, Optional.empty(), LONG_FAULT, false);
    }

    private Optional<Nemesis> draw(Predicate<Nemesis> filter, Random random) {
        List<Nemesis> fitting = faults.stream().filter(filter).toList();
        return fitting.isEmpty() ? Optional.empty() : Optional.of(fitting.get(random.nextInt(fitting.size())));
    }
}
