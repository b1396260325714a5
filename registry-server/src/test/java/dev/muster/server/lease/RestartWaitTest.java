// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.LockInstanceNames;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.RestartNotice;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.ScriptedReplica;
import dev.muster.server.replica.SingleReplica;
import dev.muster.server.task.FakeEventLoop;
import dev.muster.v1.RegisterRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leases of a leader whose process has just started. */
final class RestartWaitTest {
    private static final int TTL = 10_000;

    @TempDir
    private Path folder;

    private final SingleReplica real = Replicas.inline();
    private final ScriptedReplica replica = new ScriptedReplica(real);
    private final List<String> reports = new ArrayList<>();
    private final long session = Replicas.opened(replica, TTL);
    private FakeEventLoop loop = new FakeEventLoop();
    private LeaseReaper reaper;

    @AfterEach
    void noTaskHasFailed() {
        assertThat(loop.failures()).isEmpty();
    }

    @Test
    void absentLeasesStayFor65SecondsAndTheEventLogSaysSo() {
        long plain = Replicas.granted(replica, TTL);
        restart();

        loop.advance(Duration.ofSeconds(30));
        assertThat(reports).singleElement().asString().contains("a majority of the nodes has restarted");
        assertThat(reaper.delaysExpiries()).as("crash detection goes on").isFalse();
        assertEndsAfter(35, session, plain);

        loop.advance(Duration.ofSeconds(2));
        assertThat(loop.waitingTasks()).isZero();
        assertThat(restartsFile()).doesNotExist();
    }

    @Test
    void returnedSessionAndNewOneHaveTheirOrdinaryTtl() {
        restart();
        loop.advance(Duration.ofSeconds(30));

        renew(session);

        assertEndsAfter(10, session, Replicas.opened(replica, TTL));
    }

    @Test
    void lockEndsAfterItsTtlAndSoDoesASessionThatCarriesOne() {
        long lease = Replicas.granted(replica, TTL);
        long holder = Replicas.opened(replica, TTL);
        Replicas.done(replica, lock("plain", lease));
        Replicas.done(
                replica,
                lock("of-session", 0).setSession(holder).setGeneration(1).setSequence(1));
        restart();

        assertEndsAfter(10, lease, holder);
        assertThat(exists(session)).isTrue();
    }

    @Test
    void expiryBudgetAppliesAtTheEndOfTheWait() {
        for (int i = 0; i < 4; i++) {
            Replicas.registered(replica, "orders", "i" + i, Replicas.granted(replica, TTL));
        }
        restart();

        loop.advance(Duration.ofSeconds(64));
        assertThat(real.state().leases().heldCount()).isZero();
        loop.advance(Duration.ofSeconds(2));
        assertThat(real.state().leases().heldCount()).isEqualTo(2);
    }

    @Test
    void nodeWithoutDataDoesNotWait() {
        start(0);

        assertEndsAfter(10, session);
    }

    @Test
    void restartedMinorityDoesNotWait() {
        threeMembers();
        restart();

        assertEndsAfter(10, session);
    }

    @Test
    void membersThatRestartedOneAfterAnotherDoNotWait() {
        threeMembers();
        newTerm();
        long stored = real.leadership().term();
        restart();

        reaper.onRestartNotice(away("node-2", 1, stored));

        assertEndsAfter(10, session);
    }

    @Test
    void survivorWaitsIfTheOthersHaveRestartedTogether() {
        threeMembers();
        start(0);

        reaper.onRestartNotice(away("node-2", 1, real.leadership().term()));
        reaper.onRestartNotice(away("node-3", 1, real.leadership().term()));

        assertEndsAfter(65, session);
    }

    @Test
    void furtherTermsNeitherEndNorExtendTheWaitAndKnowWhoHasReturned() {
        long returned = Replicas.opened(replica, TTL);
        restart();
        loop.advance(Duration.ofSeconds(20));
        renew(returned);
        loop.advance(Duration.ofSeconds(5));

        newTerm();
        assertEndsAfter(10, returned);
        loop.advance(Duration.ofMillis(4_700));
        newTerm();

        assertEndsAfter(25, session);
    }

    @Test
    void successorContinuesTheWaitOfTheNotices() {
        long returned = Replicas.opened(replica, TTL);
        restart();
        loop.advance(Duration.ofSeconds(20));
        renew(returned);
        loop.advance(Duration.ofSeconds(5));
        RestartNotice last = replica.notices().get(replica.notices().size() - 1).toBuilder()
                .setNode("node-2")
                .build();
        threeMembers();

        restart();
        reaper.onRestartNotice(last);

        assertEndsAfter(10, returned);
        loop.advance(Duration.ofMillis(700));
        assertEndsAfter(29, session);
    }

    @Test
    void noticesStaySmallAndAllOfALargeFleetIsAwaited() {
        long[] fleet = Stream.generate(() -> Replicas.granted(replica, TTL))
                .limit(MajorityRestartDetector.MAX_TOLD_LEASES + 5)
                .mapToLong(Long::longValue)
                .toArray();
        restart();

        assertEndsAfter(65, fleet);
        assertThat(replica.notices()).allMatch(notice -> notice.getAbsentLeasesCount() == 0);
    }

    @Test
    void crashLoopKeepsADeadSessionForThreeRunsOnly() {
        for (int run = 0; run < RestartWait.MAX_INTERRUPTED; run++) {
            restart();
            loop.advance(Duration.ofSeconds(40));
        }
        restart();

        assertEndsAfter(10, session);
        assertThat(reports).last().asString().contains("keeps restarting");
        loop.advance(Duration.ofSeconds(56));
        assertThat(restartsFile()).doesNotExist();
    }

    @Test
    void restartsAfterWhichAllReturnAreNoCrashLoop() {
        for (int run = 0; run < 2 * RestartWait.MAX_INTERRUPTED; run++) {
            restart();
            loop.advance(Duration.ofSeconds(30));
            renew(session);
            loop.advance(Duration.ofSeconds(3));
        }

        assertThat(exists(session)).isTrue();
    }

    @Test
    void damagedCountPermitsTheWait() throws IOException {
        Files.writeString(restartsFile(), "x");
        restart();

        assertEndsAfter(65, session);
    }

    private void restart() {
        start(real.leadership().term());
    }

    /** Ends the present process, and begins a term in a new one. */
    private void start(long storedTerm) {
        loop = new FakeEventLoop();
        replica.startedIn(storedTerm);
        newTerm();
        reaper = LeaseReaper.start(
                replica,
                loop,
                expired -> {},
                () -> false,
                InterruptedWaitCounter.in(restartsFile(), loop),
                reports::add);
        loop.run();
    }

    private void newTerm() {
        real.loseLeadership("", "").join();
        real.lead().join();
    }

    private void threeMembers() {
        replica.members(Stream.of(1, 2, 3)
                .map(number -> new Peer("node-" + number, "disk-" + number, "", ""))
                .toList());
    }

    private void renew(long lease) {
        reaper.renew(new LeaseRenewals(List.of(lease), loop.nanos()));
    }

    /** Takes 0.3 s longer than these seconds. */
    private void assertEndsAfter(int seconds, long... leases) {
        loop.advance(Duration.ofSeconds(seconds).minusMillis(200));
        assertThat(leases).matches(all -> Arrays.stream(all).allMatch(this::exists), "all exist");
        loop.advance(Duration.ofMillis(500));
        assertThat(leases).matches(all -> Arrays.stream(all).noneMatch(this::exists), "none exists");
    }

    private boolean exists(long lease) {
        return real.state().leases().get(lease) != null;
    }

    private Path restartsFile() {
        return folder.resolve("restarts");
    }

    private static RestartNotice away(String node, long storedTerm, long firstTerm) {
        return RestartNotice.newBuilder()
                .setNode(node)
                .setStoredTerm(storedTerm)
                .setFirstTerm(firstTerm)
                .build();
    }

    private static Command.Builder lock(String name, long lease) {
        RegisterRequest.Builder request = Replicas.register(name, LockInstanceNames.HOLDER, lease).toBuilder();
        request.getInstanceBuilder().getKeyBuilder().setNamespace(LockInstanceNames.NAMESPACE);
        return Command.newBuilder().setRegister(RegistrationEncoder.of(request.build()));
    }
}
