// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.core.event.EventRecord;
import dev.muster.core.lock.EventBudget;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BusyLocksTest {
    private final List<Event> events = new ArrayList<>();
    private RegistryState state = RegistryState.empty();

    BusyLocksTest() {
        apply("term 1 node-1");
        events.clear();
    }

    @Test
    void busyLockStopsFillingTheLogAndSaysSo() {
        long before = state.revision();
        for (int i = 0; i < 200; i++) {
            hold("busy", "");
        }

        assertThat(state.revision()).isEqualTo(before + 400);
        assertThat(events).hasSize(100);
        assertThat(events.get(96).getCause()).doesNotContain("missing");
        assertThat(events.get(98).getCause()).contains("the next ones may be missing");
        RegistryInvariants.check(state);
    }

    @Test
    void otherLocksAndLaterGrantsAreLogged() {
        exhaust("busy");

        hold("nightly", "");
        hold("busy", "");
        hold("busy", " at=+15m");

        assertThat(events)
                .extracting(event -> event.getKey().getService())
                .containsExactly("nightly", "nightly", "busy", "busy");
    }

    @Test
    void lossOfALockIsAlwaysLogged() {
        exhaust("busy");

        apply("acquire busy ann");
        apply("count-down busy " + state.revision() + " 0");
        apply("acquire busy bob");
        apply("take-away busy");

        assertThat(events)
                .extracting(Event::getType)
                .containsExactly(EventType.EVENT_TYPE_INSTANCE_EXPIRED, EventType.EVENT_TYPE_INSTANCE_DEREGISTERED);
    }

    @Test
    void listOfThePastHasNoLaterHolder() {
        exhaust("busy");
        long past = state.revision();
        apply("acquire busy ann");

        assertThat(new StateRewind(state).stateAt(past, 0).catalog().instance(LockInstanceNames.key("busy")))
                .isNull();
    }

    @Test
    void locksWithAlwaysNewNamesGetAFifthOfAMillionEventsInThirtyDays() {
        EventBudget budget = EventBudget.full();
        long end = Duration.ofDays(30).toMillis();
        int grants = 0;
        for (long millis = 0; millis < end; millis += 20_000) {
            String name = "order-" + millis;
            if (budget.allows(name, millis)) {
                budget = budget.spend(name, millis);
                grants++;
            }
        }

        assertThat(2 * grants).isBetween(150_000, 200_000);
    }

    private void exhaust(String lock) {
        for (int i = 0; i < 50; i++) {
            hold(lock, "");
        }
        events.clear();
    }

    private void hold(String lock, String options) {
        apply("acquire " + lock + " ann" + options);
        apply("release " + lock + " contender=contender-named-ann");
    }

    private void apply(String line) {
        Outcome outcome = Registry.apply(state, TranscriptLanguage.parse(state, line));
        assertThat(outcome.result().hasError()).as("%s", outcome.result()).isFalse();
        state = outcome.state();
        outcome.events().stream().map(EventRecord::toEvent).forEach(events::add);
    }
}
