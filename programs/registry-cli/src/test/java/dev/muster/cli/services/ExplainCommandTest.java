// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.cli.FakeEvents;
import dev.muster.cli.FakeMuster;
import dev.muster.cli.Shell;
import dev.muster.client.EventType;
import dev.muster.client.Explanation;
import dev.muster.client.Explanation.Reason;
import dev.muster.client.Explanations;
import dev.muster.client.InstanceKey;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterException;
import dev.muster.client.Position;
import dev.muster.client.RegistryEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ExplainCommandTest {
    private static final Position POSITION = new Position(1, 1, 100);

    private final Shell shell = new Shell();
    private final FakeEvents events = shell.muster.events;

    @Test
    void explanationsOfTheNodeAreShownUnchanged() {
        RegistryEvent end = events.add(EventType.INSTANCE_EXPIRED, "a", null, 7, "lease 7 was not renewed");
        shell.muster.explanations = new Explanations(
                POSITION,
                List.of(
                        new Explanation("a", false, Reason.KEEPER_LOST, "it was lost", Optional.of(end)),
                        new Explanation("b", true, Reason.SERVING, "it serves", Optional.empty())));

        assertThat(shell.run("explain", "orders", "-w", "simple").data().lines())
                .containsExactly(
                        "a\tno\tkeeper-lost\t1970-01-01T00:00:01Z\t1\tit was lost", "b\tyes\tserving\t\t\tit serves");
        assertThat(shell.run("explain", "orders", "-w", "json").data())
                .contains("\"inLookup\": true", "\"reason\": \"serving\"", "\"sequence\": 1", "\"revision\": 100");
        assertThat(shell.muster.asked).contains(LookupQuery.of("orders").namespace("default"));
    }

    @Test
    void replacementForLackOfMemoryIsNamedForADay() {
        shell.muster.explanations = new Explanations(POSITION, List.of());
        addIncident("memory_error_with_restart_after", Duration.ofHours(25));
        addIncident("deployment_failed", Duration.ofHours(2));
        assertThat(shell.run("explain", "orders").messages()).doesNotContain("memory");

        addIncident("memory_error_with_restart_after", Duration.ofHours(1));
        assertThat(shell.run("explain", "orders").messages())
                .contains("a had a replacement for lack of memory", "OK: pid 7");
    }

    @Test
    void newerMemoryErrorHidesAReplacementThatHasEnded() {
        shell.muster.explanations = new Explanations(POSITION, List.of());
        addIncident("memory_error_with_restart_after", Duration.ofHours(3));
        addIncident("memory_error_without_restart", Duration.ofHours(2));
        assertThat(shell.run("explain", "orders").messages())
                .contains("a had a memory error and got no larger size")
                .doesNotContain("replacement");

        addIncident("memory_error_with_restart_before", Duration.ofHours(1));
        assertThat(shell.run("explain", "orders").messages()).contains("a began a replacement");
    }

    @Test
    void memoryErrorIsShortAndLeadsToItsIncident() {
        shell.muster.explanations = new Explanations(POSITION, List.of());
        String cause = "orders: MAX_SIZE; details [2026-03-01T02:05:07Z orders.m1 336f792e#9]";
        addIncident("memory_error_without_restart", Duration.ofHours(2), cause);
        assertThat(shell.run("explain", "orders").messages())
                .contains(": orders: MAX_SIZE; see 'muster keeper incident orders.m1' on its host\n");

        addIncident("memory_error_without_restart", Duration.ofHours(1), cause.replace("orders.m1", "$(id)"));
        assertThat(shell.run("explain", "orders").messages()).contains("see 'muster keeper incidents'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"microservices", "technical_processes"})
    void memoryErrorOfAnEarlierProcessSaysSo(String units) {
        shell.muster.explanations = new Explanations(POSITION, List.of());
        String restart = "start_" + units + "_stopped_outside_muster_after";
        addIncident("memory_error_without_restart", Duration.ofHours(3));
        addIncident(restart, Duration.ofHours(2), "FAILED: exit 1");
        assertThat(shell.run("explain", "orders").messages()).doesNotContain("new process");

        addIncident(restart, Duration.ofHours(1));
        assertThat(shell.run("explain", "orders").messages()).contains("has had a new process since");
    }

    @Test
    void searchForReplacementsEndsAmongManyEventsAndSaysSo() {
        shell.muster.explanations = new Explanations(POSITION, List.of());
        addIncident("memory_error_with_restart_after", Duration.ofHours(2));
        for (int i = 0; i < 2_001; i++) {
            addIncident("order_placed", Duration.ofHours(1));
        }
        assertThat(shell.run("explain", "orders").messages())
                .contains("searched only back to")
                .doesNotContain("had a replacement");
    }

    @Test
    void unreadableIncidentsAreMentionedUnlessTheCallerMayNotReadEvents() {
        shell.muster.explanations = new Explanations(POSITION, List.of());
        events.refusal = FakeMuster.refused(MusterException.Reason.UNAVAILABLE, "no answer");
        assertThat(shell.run("explain", "orders").messages())
                .contains("the incidents of keepers could not be read: no answer");

        events.refusal = FakeMuster.refused(MusterException.Reason.PERMISSION_DENIED, "no permission");
        assertThat(shell.run("explain", "orders").messages()).doesNotContain("incidents");
    }

    @Test
    void serviceWithoutEventsHasNoExplanation() {
        shell.muster.explanations = new Explanations(POSITION, List.of());

        assertThat(shell.run("explain", "orders").messages())
                .isEqualTo("no instance of default/orders occurs in the retained events\n");
    }

    private void addIncident(String kind, Duration age) {
        addIncident(kind, age, "OK: pid 7");
    }

    private void addIncident(String kind, Duration age, String cause) {
        long sequence = events.all.size() + 1L;
        events.all.add(new RegistryEvent(
                sequence,
                sequence,
                Instant.now().minus(age),
                EventType.CLIENT,
                kind,
                cause,
                "keeper",
                Optional.of(InstanceKey.of("default", "orders", "a")),
                0,
                Optional.empty(),
                "",
                Optional.empty(),
                0,
                0,
                0,
                Optional.empty(),
                Optional.empty()));
    }
}
