// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.namespaces;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Scale;
import dev.muster.support.Verdict;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.check.Violation;
import dev.muster.tests.namespaces.Fleet.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Takes one cluster, and clients in all languages, through each {@link Case}. See the package comment. */
@Tag("nightly")
@Tag("timed")
@ExtendWith(ProcessLock.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class NetworkFaultsTest {
    private static final long MAX_WRITE_MILLIS = 6_000;
    private static final long REST_MILLIS = Scale.of(0L, 60_000L);

    private @Nullable Lab started;
    private @Nullable Fleet fleet;
    private int rounds;
    private long lastElection;

    static Stream<Case> cases() {
        List<Case> selected = Case.select(System.getProperty("network.cases", ""));
        return Collections.nCopies(Integer.getInteger("network.repeat", 1), selected).stream()
                .flatMap(List::stream);
    }

    @BeforeAll
    void start() throws IOException {
        Lab lab = Lab.start();
        started = lab;
        fleet = new Fleet(lab);
        lab.awaitLeader();
        // Loads the classes of the command, which would disturb the first case.
        lab.operator.ask("status start.status.txt");
    }

    @AfterAll
    void stop() {
        if (started != null) {
            started.close();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void clientsGoOnAndLoseNothing(Case scenario) throws IOException {
        Lab lab = requireNonNull(started);
        if (scenario.needsRest()) {
            Faults.holdUntil(lastElection + REST_MILLIS);
        }
        rounds++;
        String name = scenario + "-" + rounds;
        Round round = new Round(lab, requireNonNull(fleet), name, scenario);

        Outcome outcome = round.run();

        lastElection = Math.max(lastElection, outcome.successor());
        String status = Files.readString(round.statusFile());
        List<String> misses = misses(scenario, outcome, status);
        boolean passed = misses.isEmpty() && outcome.lostWrites().isEmpty();
        String line = (passed ? "PASS " : "FAIL ") + name + " " + outcome.figures() + "\n";
        System.out.print(line);
        Files.writeString(
                lab.folder.resolve("figures.txt"), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        String context = line + status + "see " + lab.folder;
        Verdict.require(() ->
                assertThat(outcome.lostWrites()).as("lost writes: %s", context).isEmpty());
        assertThat(misses)
                .withFailMessage("%s%n%s", String.join("\n", misses), context)
                .isEmpty();
    }

    private static List<String> misses(Case scenario, Outcome outcome, String status) {
        return Stream.of(
                        lossesAtDefaultTtl("leases", outcome.lostLeases()),
                        lossesAtDefaultTtl(
                                "locks",
                                scenario.mayLoseLocks()
                                        ? List.of()
                                        : outcome.observed().lostLocks()),
                        outcome.observed().falseHealth().check(outcome.duringOutage()).stream()
                                .map(Violation::text),
                        scenario.claims().stream().flatMap(claim -> misses(claim, outcome, status)))
                .flatMap(misses -> misses)
                .toList();
    }

    private static Stream<String> misses(Case.Claim claim, Outcome outcome, String status) {
        List<String> slow = outcome.longestWrites().stream()
                .filter(wait -> wait.millis() > MAX_WRITE_MILLIS)
                .map(wait -> wait.client().name())
                .toList();
        return switch (claim) {
            case NO_ELECTION -> unless(outcome.elections() == 0, outcome.elections() + " elections (expected: none)");
            case NO_SERIES -> unless(outcome.elections() <= 1, outcome.elections() + " elections (expected: 0 or 1)");
            case OVERLOAD -> Stream.empty();
            case OUTAGE -> unless(outcome.healthChecks() > 0, "writes have succeeded (expected: an outage of 15 s)");
            case FAILOVER -> unless(outcome.successor() != 0, "the leader has stayed (expected: a new one)");
            case CLEAN_STATUS ->
                unless(outcome.status() == 0, "status ended with " + outcome.status() + " (expected: 0)");
            case NAMES_MTU -> unless(status.contains("the MTU is probably wrong"), "status does not name the MTU");
            case BOUNDED_WRITES -> unless(slow.isEmpty(), "writes took more than " + MAX_WRITE_MILLIS + " ms: " + slow);
        };
    }

    private static Stream<String> lossesAtDefaultTtl(String what, List<Client> losers) {
        List<String> names = losers.stream()
                .filter(client -> client.ttl() == 0)
                .map(Client::name)
                .toList();
        return unless(names.isEmpty(), what + " with the default ttl were lost: " + names);
    }

    private static Stream<String> unless(boolean holds, String miss) {
        return holds ? Stream.empty() : Stream.of(miss);
    }
}
