// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.namespaces;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.testing.history.StatusAnswer;
import dev.muster.tests.namespaces.Fleet.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Takes new clients through one case. Use it once. */
final class Round {
    /** The default ttl of a lease, and the time after which a holder gives up a lock with the default ttl. */
    private static final long HOLD_MILLIS = 1_000 * Long.getLong("network.hold", 10);

    /** For the leader to remove what has expired. */
    private static final long EXPIRY_MILLIS = 500;

    /** A fault during which no write has succeeded for this time is held for {@link #OUTAGE_MILLIS}, or until one succeeds. */
    private static final long NO_WRITE_MILLIS = 8_000;

    private static final long OUTAGE_MILLIS = 45_000;
    private static final long CALM_WRITE_MILLIS = 100;
    private static final long MAX_WARM_UP_MILLIS = 8_000;
    private static final long CLEAN_STATUS_MILLIS = 15_000;
    private static final long MTU_STATUS_MILLIS = 20_000;

    /** What {@code muster status} needs beside a silent node. */
    private static final long STATUS_MILLIS = 3_000;

    private final Lab lab;
    private final Fleet fleet;
    private final String name;
    private final Case scenario;
    private final List<StatusAnswer> duringOutage = new ArrayList<>();
    private List<Client> clients = List.of();

    Round(Lab lab, Fleet fleet, String name, Case scenario) {
        this.lab = lab;
        this.fleet = fleet;
        this.name = name;
        this.scenario = scenario;
    }

    Path statusFile() {
        return lab.folder.resolve(name + ".status.txt");
    }

    Outcome run() throws IOException {
        try {
            lab.awaitLeader();
            if (scenario.isBalanced()) {
                lab.startBalancer();
            }
            clients = fleet.start(name, scenario.isBalanced() ? List.of(lab.balancer) : lab.nodes);
            return measure();
        } finally {
            Files.write(
                    lab.folder.resolve(name + ".reports.txt"),
                    fleet.reports().stream().map(Report::toString).toList());
            fleet.stop();
            lab.stopBalancer();
        }
    }

    private Outcome measure() throws IOException {
        long started = System.currentTimeMillis();
        List<String> leases = leases();
        assertThat(leases).as("the leases before the fault").doesNotContain("0");
        awaitClients(started);
        // New JVMs are slow. On a machine that stays slow, the figures show that.
        await().pollInterval(Duration.ofMillis(100))
                .until(() -> observed().slowestOfLastWrites() < CALM_WRITE_MILLIS
                        || System.currentTimeMillis() > started + MAX_WARM_UP_MILLIS);
        Lab.Leadership before = lab.awaitLeader();
        Faults faults = new Faults(lab, fleet, before.leader());
        int status;
        try {
            status = hold(faults);
            assertThat(faults.hadEffect())
                    .as("the fault has hit a packet or a process")
                    .isTrue();
        } finally {
            faults.end();
        }
        long repaired = System.currentTimeMillis();
        lab.awaitLeader();
        awaitClients(repaired);
        Observations observed = observed();
        long end = System.currentTimeMillis();
        List<String> leasesAfter = leases();
        return new Outcome(
                faults,
                end,
                observed,
                IntStream.range(0, clients.size())
                        .filter(i -> !leases.get(i).equals(leasesAfter.get(i)))
                        .mapToObj(clients::get)
                        .toList(),
                observed.lostWrites(ask("changes " + name + " " + name + "-beacon")),
                Long.parseLong(lab.operator.ask("successor " + before.term())),
                lab.awaitLeader().term() - before.term(),
                status,
                List.copyOf(duringOutage));
    }

    /** Holds the fault until a lease without renewals has ended. Returns the exit code of {@code muster status}. */
    private int hold(Faults faults) throws IOException {
        CompletableFuture<String> status = CompletableFuture.supplyAsync(
                () -> lab.operator.ask("status " + statusFile().getFileName()),
                CompletableFuture.delayedExecutor(statusDelay(), TimeUnit.MILLISECONDS));
        scenario.fault().accept(faults);
        Faults.holdUntil(faults.start() + HOLD_MILLIS);
        // The claims about overload are those of a burst. If it lasts, the leader loses its quorum again and again.
        if (!scenario.claims().contains(Case.Claim.OVERLOAD)) {
            holdWhileWritesFail(faults);
        }
        // A new leader gives each lease its whole ttl again.
        long serving = scenario.claims().contains(Case.Claim.NO_ELECTION)
                ? faults.start()
                : observed().firstWriteDuring(faults).orElse(faults.start());
        Faults.holdUntil(serving + HOLD_MILLIS + EXPIRY_MILLIS);
        return Integer.parseInt(status.join());
    }

    /** Lets an outage last, and repeats {@code muster status} meanwhile. */
    private void holdWhileWritesFail(Faults faults) throws IOException {
        Path file = lab.folder.resolve(name + ".outage.txt");
        for (long now = System.currentTimeMillis();
                now < faults.start() + OUTAGE_MILLIS
                        && observed()
                                .firstAcknowledgement(now - NO_WRITE_MILLIS)
                                .isEmpty();
                now = System.currentTimeMillis()) {
            int exitCode = Integer.parseInt(lab.operator.ask("status " + file.getFileName()));
            duringOutage.add(new StatusAnswer(
                    Observations.span(now, System.currentTimeMillis()), exitCode, Files.readString(file)));
            Faults.holdUntil(now + STATUS_MILLIS);
        }
    }

    private long statusDelay() {
        if (scenario.claims().contains(Case.Claim.NAMES_MTU)) {
            return MTU_STATUS_MILLIS;
        }
        return scenario.claims().contains(Case.Claim.CLEAN_STATUS)
                ? CLEAN_STATUS_MILLIS
                : Math.max(STATUS_MILLIS, HOLD_MILLIS - STATUS_MILLIS);
    }

    private void awaitClients(long since) {
        await("no client is stalled without a fault, see " + lab.folder)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> observed().stalledSince(since), List::isEmpty);
    }

    private Observations observed() {
        return new Observations(clients, fleet.reports());
    }

    private List<String> leases() {
        return ask(clients.stream().map(Client::name).collect(Collectors.joining(" ", "leases ", "")));
    }

    private List<String> ask(String command) {
        return List.of(lab.operator.ask(command).split(" ", -1));
    }
}
