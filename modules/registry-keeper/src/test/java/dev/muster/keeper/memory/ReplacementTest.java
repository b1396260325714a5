// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.keeper.memory.MemoryGrowth.Grown;
import dev.muster.keeper.memory.MemoryGrowth.Reason;
import dev.muster.keeper.memory.MemoryGrowth.Refused;
import dev.muster.keeper.memory.Replacement.Action;
import dev.muster.keeper.memory.Replacement.Event;
import dev.muster.keeper.memory.Replacement.EventType;
import dev.muster.keeper.memory.Replacement.Phase;
import dev.muster.keeper.memory.Replacement.Step;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Explores all orders of events with a model of two processes and a registry. In each of them, the keeper never stops a
 * serving instance before another one serves.
 */
final class ReplacementTest {
    private static final ReplacementTimes TIMES = new ReplacementTimes(
            Duration.ofSeconds(60),
            Duration.ofSeconds(1),
            Duration.ofSeconds(30),
            Duration.ofMinutes(6),
            Duration.ofSeconds(5),
            Duration.ofSeconds(1),
            2);
    private static final MemoryGrowth MORE =
            new Grown(MemoryOption.HEAP, 64, 74, new LaunchCommand(List.of("java", "-Xmx74", "Main"), Map.of()));
    private static final MemoryGrowth NO_MORE = new Refused(Reason.MAX_RESTARTS, "4 replacements did not help");

    /** The change that the registry is processing. */
    private enum RegistryChange {
        NOTHING,
        SWAP,
        RESTORE
    }

    /** The actual state of the processes, the registry and the journal. */
    private record World(
            boolean oldAlive,
            boolean newAlive,
            boolean oldUp,
            boolean newUp,
            RegistryChange change,
            boolean journalOpen) {
        static final World BEGIN = new World(true, false, true, false, RegistryChange.NOTHING, false);

        boolean serves() {
            return (oldAlive && oldUp) || (newAlive && newUp);
        }

        World withProcesses(boolean old, boolean fresh) {
            return new World(old, fresh, oldUp, newUp, change, journalOpen);
        }

        World withRegistry(boolean old, boolean fresh, RegistryChange next) {
            return new World(oldAlive, newAlive, old, fresh, next, journalOpen);
        }

        World withJournal(boolean open) {
            return new World(oldAlive, newAlive, oldUp, newUp, change, open);
        }
    }

    private record Situation(Replacement replacement, World world) {
        /** Removes the numbers, which grow without limit, to make equal situations comparable. */
        Situation withoutNumbers() {
            Replacement r = replacement;
            return new Situation(
                    new Replacement(
                            r.phase(),
                            0,
                            0,
                            r.attempts(),
                            0,
                            r.oldAlive(),
                            r.newAlive(),
                            r.errorPending(),
                            r.lastRefusal(),
                            r.growth()),
                    world);
        }
    }

    /** An event that may occur next, and the model after it. */
    private record PossibleEvent(Event event, World after) {}

    @Test
    void undisturbedReplacementGoesItsWay() {
        Replacement state = Replacement.NONE;
        List<Action> actions = new ArrayList<>();
        List<EventType> events = List.of(
                EventType.ERROR_SEEN,
                EventType.NEW_READY,
                EventType.REGISTRY_UPDATED,
                EventType.DRAINED,
                EventType.BUNDLE_DONE,
                EventType.OLD_EXITED);
        for (EventType type : events) {
            Event event = type == EventType.ERROR_SEEN ? Event.errorSeen(MORE) : Event.of(type, 1);
            Step step = state.handle(event, TIMES);
            actions.addAll(step.actions());
            state = step.next();
        }
        assertThat(actions)
                .containsExactly(
                        Action.JOURNAL_BEFORE,
                        Action.START_NEW,
                        Action.SWAP,
                        Action.REMEMBER_SIZE,
                        Action.DRAIN_OLD,
                        Action.DIAGNOSE_OLD,
                        Action.DESTROY_OLD,
                        Action.JOURNAL_AFTER_DONE);
        assertThat(state.phase()).isEqualTo(Phase.NONE);
        assertThat(state.restarts()).isEqualTo(1);
    }

    @Test
    void everyOrderOfEventsKeepsTheServiceServingAndTheJournalInPairs() {
        Set<Situation> seen = new LinkedHashSet<>();
        Deque<Situation> open = new ArrayDeque<>();
        open.add(new Situation(Replacement.NONE, World.BEGIN));
        Set<Phase> phases = new LinkedHashSet<>();
        while (!open.isEmpty()) {
            Situation situation = open.remove();
            if (!seen.add(situation.withoutNumbers())) {
                continue;
            }
            phases.add(situation.replacement().phase());
            for (PossibleEvent possible : possibleEvents(situation)) {
                open.add(after(situation, possible));
            }
        }
        assertThat(phases).containsExactlyInAnyOrder(Phase.values());
        assertThat(seen).hasSizeGreaterThan(100);
        System.out.println(seen.size() + " situations");
    }

    @Test
    void whateverWentWrongAWorldThatBehavesEndsTheReplacement() {
        for (int seed = 0; seed < 5_000; seed++) {
            Random random = new Random(seed);
            Situation situation = new Situation(Replacement.NONE, World.BEGIN);
            for (int i = random.nextInt(40); i > 0; i--) {
                List<PossibleEvent> next = possibleEvents(situation);
                situation = after(situation, next.get(random.nextInt(next.size())));
            }
            for (int i = 0; i < 20 && situation.replacement().phase() != Phase.STOPPED; i++) {
                Optional<Event> expected = expectedEvent(situation.replacement());
                if (expected.isEmpty()) {
                    break;
                }
                EventType type = expected.get().type();
                Situation now = situation;
                situation = possibleEvents(now).stream()
                        .filter(possible -> possible.event().type() == type)
                        .findFirst()
                        .map(possible -> after(now, possible))
                        .orElseThrow(() -> new AssertionError(type + " in " + now));
            }
            assertThat(situation.replacement().phase()).as("seed %d", seed).isIn(Phase.NONE, Phase.STOPPED);
            assertThat(situation.world().journalOpen()).as("seed %d", seed).isFalse();
        }
    }

    @Test
    void newInstanceThatDoesNotStartIsTriedAgainLaterAndGivenUpAtTheMaximum() {
        Step first = Replacement.NONE.handle(Event.errorSeen(MORE), TIMES);
        Step failed =
                first.next().handle(Event.of(EventType.NEW_EXITED, first.next().starts()), TIMES);
        assertThat(failed.actions()).isEmpty();
        assertThat(failed.timeout()).contains(Duration.ofSeconds(1));
        Step second =
                failed.next().handle(Event.of(EventType.TIMEOUT, failed.next().timer()), TIMES);
        assertThat(second.actions()).containsExactly(Action.START_NEW);
        Step late =
                second.next().handle(Event.of(EventType.NEW_READY, first.next().starts()), TIMES);
        assertThat(late.next()).isEqualTo(second.next());
        Step given =
                second.next().handle(Event.of(EventType.TIMEOUT, second.next().timer()), TIMES);
        assertThat(given.actions()).containsExactly(Action.DESTROY_NEW, Action.JOURNAL_AFTER_FAILED);
        assertThat(given.reason()).isEqualTo("the new instance did not serve within PT1M, 2 times");
    }

    @Test
    void refusalIsToldOnceUntilItIsQuietOrAnother() {
        Step first = Replacement.NONE.handle(Event.errorSeen(NO_MORE), TIMES);
        assertThat(first.actions()).containsExactly(Action.JOURNAL_WITHOUT_RESTART);
        assertThat(first.reason()).isEqualTo("MAX_RESTARTS: 4 replacements did not help");
        assertThat(first.next().handle(Event.errorSeen(NO_MORE), TIMES).actions())
                .isEmpty();
        assertThat(first.next()
                        .handle(Event.errorSeen(new Refused(Reason.NO_HOST_MEMORY, "")), TIMES)
                        .actions())
                .containsExactly(Action.JOURNAL_WITHOUT_RESTART);
        Replacement quiet = first.next()
                .handle(Event.of(EventType.QUIET_PERIOD_ENDED), TIMES)
                .next();
        assertThat(quiet.handle(Event.errorSeen(NO_MORE), TIMES).actions())
                .containsExactly(Action.JOURNAL_WITHOUT_RESTART);
    }

    @Test
    void errorDuringAReplacementIsJudgedAfterIt() {
        Replacement starting =
                Replacement.NONE.handle(Event.errorSeen(MORE), TIMES).next();
        Step again = starting.handle(Event.errorSeen(MORE), TIMES);
        assertThat(again.actions()).isEmpty();
        Replacement state = again.next();
        for (EventType type :
                List.of(EventType.NEW_READY, EventType.REGISTRY_UPDATED, EventType.DRAINED, EventType.BUNDLE_DONE)) {
            state = state.handle(Event.of(type, 1), TIMES).next();
        }
        assertThat(state.handle(Event.of(EventType.OLD_EXITED), TIMES).actions())
                .containsExactly(Action.JOURNAL_AFTER_DONE, Action.EVALUATE_AGAIN);
    }

    @Test
    void quietForgivesRestarts() {
        Replacement twice = Replacement.NONE;
        for (int i = 1; i <= 2; i++) {
            twice = twice.handle(Event.errorSeen(MORE), TIMES).next();
            for (EventType type : List.of(
                    EventType.NEW_READY,
                    EventType.REGISTRY_UPDATED,
                    EventType.DRAINED,
                    EventType.BUNDLE_DONE,
                    EventType.OLD_EXITED)) {
                twice = twice.handle(Event.of(type, i), TIMES).next();
            }
            assertThat(twice.restarts()).isEqualTo(i);
        }
        assertThat(twice.handle(Event.of(EventType.QUIET_PERIOD_ENDED), TIMES)
                        .next()
                        .restarts())
                .isZero();
    }

    /** The next event if nothing fails. */
    private static Optional<Event> expectedEvent(Replacement replacement) {
        return switch (replacement.phase()) {
            case NONE, STOPPED -> Optional.empty();
            case STARTING -> Optional.of(Event.of(EventType.NEW_READY));
            case BACKING_OFF, SWAP_WAITING, RESTORE_WAITING -> Optional.of(Event.of(EventType.TIMEOUT));
            case SWAPPING, RESTORING -> Optional.of(Event.of(EventType.REGISTRY_UPDATED));
            case DRAINING -> Optional.of(Event.of(EventType.DRAINED));
            case DIAGNOSING -> Optional.of(Event.of(EventType.BUNDLE_DONE));
            case DESTROYING -> Optional.of(Event.of(EventType.OLD_EXITED));
        };
    }

    /** All events that may occur now, including late and irrelevant ones. */
    private static List<PossibleEvent> possibleEvents(Situation situation) {
        Replacement r = situation.replacement();
        World w = situation.world();
        List<PossibleEvent> all = new ArrayList<>();
        all.add(new PossibleEvent(Event.errorSeen(MORE), w));
        all.add(new PossibleEvent(Event.errorSeen(NO_MORE), w));
        for (EventType type :
                List.of(EventType.DRAINED, EventType.BUNDLE_DONE, EventType.QUIET_PERIOD_ENDED, EventType.STOP)) {
            all.add(new PossibleEvent(Event.of(type), w));
        }
        all.add(new PossibleEvent(Event.of(EventType.TIMEOUT, r.timer()), w));
        if (w.newAlive()) {
            all.add(new PossibleEvent(Event.of(EventType.NEW_READY, r.starts()), w));
            all.add(new PossibleEvent(
                    Event.of(EventType.NEW_EXITED, r.starts()), w.withProcesses(w.oldAlive(), false)));
        }
        if (w.oldAlive()) {
            all.add(new PossibleEvent(Event.of(EventType.OLD_EXITED), w.withProcesses(false, w.newAlive())));
        } else if (r.phase() == Phase.DESTROYING) {
            all.add(new PossibleEvent(Event.of(EventType.OLD_EXITED), w));
        }
        boolean swap = w.change() == RegistryChange.SWAP;
        if (w.change() != RegistryChange.NOTHING) {
            World done = w.withRegistry(!swap, swap, RegistryChange.NOTHING);
            World undone = w.withRegistry(w.oldUp(), w.newUp(), RegistryChange.NOTHING);
            all.add(new PossibleEvent(Event.of(EventType.REGISTRY_UPDATED), done));
            all.add(new PossibleEvent(Event.of(EventType.REGISTRY_NOT_UPDATED), undone));
            all.add(new PossibleEvent(Event.of(EventType.REGISTRY_OUTCOME_UNKNOWN), done));
            all.add(new PossibleEvent(Event.of(EventType.REGISTRY_OUTCOME_UNKNOWN), undone));
        }
        all.add(new PossibleEvent(Event.of(EventType.TIMEOUT, r.timer() - 1), w));
        all.add(new PossibleEvent(Event.of(EventType.NEW_READY, r.starts() - 1), w));
        all.add(new PossibleEvent(Event.of(EventType.NEW_EXITED, r.starts() - 1), w));
        return all;
    }

    private static Situation after(Situation before, PossibleEvent possible) {
        Step step = before.replacement().handle(possible.event(), TIMES);
        World world = possible.after();
        boolean stopped = step.next().phase() == Phase.STOPPED;
        for (Action action : step.actions()) {
            World next = act(world, action, before, possible);
            boolean kills = action == Action.DESTROY_OLD || action == Action.DESTROY_NEW;
            if (kills && !stopped && world.serves()) {
                assertThat(next.serves())
                        .as("%s after %s in %s", action, possible, before)
                        .isTrue();
            }
            world = next;
        }
        if (before.replacement().phase() == Phase.NONE && !world.oldAlive()) {
            // Outside of a replacement, the unit's own state machine restarts the process.
            world = world.withProcesses(true, false);
        }
        if (step.next().phase() == Phase.NONE && before.replacement().phase() != Phase.NONE) {
            boolean handedBack = step.actions().contains(Action.RESTART_UNIT);
            assertThat(world.serves() || handedBack)
                    .as("%s after %s", before, possible)
                    .isTrue();
            // The remaining instance is the old one of the next replacement.
            world = World.BEGIN.withRegistry(true, false, world.change());
        }
        assertThat(world.journalOpen())
                .as("journal after %s in %s", possible, before)
                .isEqualTo(step.next().phase() != Phase.NONE && !stopped);
        return new Situation(step.next(), world);
    }

    private static World act(World world, Action action, Situation before, PossibleEvent possible) {
        String where = action + " after " + possible + " in " + before;
        return switch (action) {
            case JOURNAL_BEFORE -> {
                assertThat(world.journalOpen()).as(where).isFalse();
                yield world.withJournal(true);
            }
            case JOURNAL_AFTER_DONE, JOURNAL_AFTER_FAILED, JOURNAL_INTERRUPTED -> {
                assertThat(world.journalOpen()).as(where).isTrue();
                yield world.withJournal(false);
            }
            case START_NEW -> {
                assertThat(world.newAlive()).as(where).isFalse();
                yield world.withProcesses(world.oldAlive(), true);
            }
            case SWAP, RESTORE_OLD -> {
                assertThat(world.change()).as(where).isEqualTo(RegistryChange.NOTHING);
                yield world.withRegistry(
                        world.oldUp(),
                        world.newUp(),
                        action == Action.SWAP ? RegistryChange.SWAP : RegistryChange.RESTORE);
            }
            case DESTROY_OLD -> world.withProcesses(false, world.newAlive());
            case DESTROY_NEW -> world.withProcesses(world.oldAlive(), false);
            case REMEMBER_SIZE, DRAIN_OLD, DIAGNOSE_OLD, JOURNAL_WITHOUT_RESTART, EVALUATE_AGAIN, RESTART_UNIT -> world;
        };
    }
}
