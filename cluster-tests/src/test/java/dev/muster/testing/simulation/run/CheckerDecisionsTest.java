// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import static dev.muster.testing.simulation.run.CheckedSite.instance;
import static dev.muster.testing.simulation.run.CheckedSite.key;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.CheckProblem;
import dev.muster.config.check.CheckerNames;
import dev.muster.config.system.SystemNames;
import dev.muster.support.Seeds;
import dev.muster.testing.simulation.kernel.Host;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What checkers decide, one case each, in virtual time. For target 1, beta is the first checker. */
@Tag("integration")
final class CheckerDecisionsTest {
    private static final CheckProblem ILL = CheckProblem.http(503);
    /** every + 4 * timeout + 3 s */
    private static final int PROMISED_SECONDS = 21;

    private CheckedSite site;
    private final Map<String, Host> checkers = new HashMap<>();
    private long revision;

    @AfterEach
    void closeSite() {
        site.close();
    }

    private void start(int targets, String settings, String... names) {
        site = new CheckedSite(Seeds.of("simulation.seed"));
        IntStream.rangeClosed(1, targets).forEach(target -> site.write(Change.register(instance(target, settings))));
        Stream.of(names).forEach(name -> checkers.put(name, site.startChecker(name)));
        pass(20);
        assertThat(count(targets, "up")).isEqualTo(targets);
        revision = site.state().revision();
    }

    private void pass(int seconds) {
        site.scheduler.runFor(ofSeconds(seconds));
    }

    private void becomes(String listed, int seconds) {
        var _ = site.scheduler.runUntil(() -> site.listed(1).equals(listed), ofSeconds(seconds));
        assertThat(site.listed(1)).isEqualTo(listed);
    }

    private void staysFor(int seconds) {
        long before = CheckedSite.find(site.state(), 1).modifyRevision();
        pass(seconds);
        assertThat(CheckedSite.find(site.state(), 1).modifyRevision())
                .as(site.listed(1))
                .isEqualTo(before);
    }

    private long count(int targets, String status) {
        return IntStream.rangeClosed(1, targets)
                .filter(target -> site.listed(target).startsWith(status))
                .count();
    }

    private long writes() {
        return site.state().revision() - revision;
    }

    private void awaitProbe() {
        site.probes.clear();
        assertThat(site.scheduler.runUntil(() -> !site.probes.isEmpty(), ofMinutes(1)))
                .isTrue();
    }

    private void setStatus(InstanceStatus status) {
        site.write(Change.update(key(1), InstanceUpdate.none().status(status)));
    }

    @Test
    void secondCheckerConfirmsSilenceInThePromisedTime() {
        start(1, "", "beta", "alpha");
        awaitProbe();
        site.problems.put(1, CheckProblem.TIMEOUT);
        becomes("down: timeout, seen by beta and alpha", PROMISED_SECONDS);
        staysFor(60);

        site.problems.clear();
        staysFor(9);
        becomes("up", 13);
        assertThat(writes()).isEqualTo(3);
    }

    @Test
    void answerOfTheTargetNeedsNoConfirmationButTwoProbes() {
        start(1, "", "beta", "alpha");
        site.problems.put(1, ILL);
        awaitProbe();
        site.problems.clear();
        staysFor(30);

        site.problems.put(1, ILL);
        becomes("down: HTTP 503, seen by beta", 12);
        assertThat(writes()).isEqualTo(1);
        assertThat(site.probes).containsOnly("beta");
    }

    @Test
    void targetThatOneCheckerReachesStaysUpWithTwoWrites() {
        start(1, "", "beta", "alpha");
        site.blind.add("beta");
        pass(120);
        assertThat(site.listed(1)).isEqualTo("up: timeout, seen by beta, but alpha reaches it");
        assertThat(writes()).isEqualTo(2);

        site.blind.add("alpha");
        becomes("down: timeout, seen by beta and alpha", PROMISED_SECONDS);
        site.blind.remove("alpha");
        becomes("up: timeout, seen by beta, but alpha reaches it", 32);

        checkers.get("alpha").kill();
        staysFor(20);
        site.startChecker("alpha");
        staysFor(60);
    }

    @Test
    void firstCheckerDecidesAloneIfTheSecondSaysNothingFor30Seconds() {
        start(1, "", "beta", "alpha");
        site.exhausted.add("alpha");
        site.problems.put(1, CheckProblem.REFUSED);
        becomes("up: refused, seen by beta", 12);
        staysFor(29);
        becomes("down: refused, seen by beta", 3);
    }

    @Test
    void checksOfADeadCheckerMoveAndWithoutCheckersNothingChanges() {
        start(1, "", "beta", "alpha");
        checkers.get("beta").kill();
        site.problems.put(1, CheckProblem.REFUSED);
        becomes("down: refused, seen by alpha", 11 + PROMISED_SECONDS);
        site.problems.clear();
        becomes("up", 22);

        checkers.get("alpha").kill();
        site.problems.put(1, CheckProblem.REFUSED);
        staysFor(120);
    }

    @Test
    void checkerThatWasCutOffWritesNothingOld() {
        start(1, ",'every':'1s'", "beta");
        var cut = site.world.network.isolate("beta");
        pass(9);
        site.problems.put(1, ILL);
        site.probes.clear();
        pass(20);
        assertThat(site.probes).isEmpty();
        site.problems.clear();
        cut.repair();
        staysFor(40);
        assertThat(site.probes).isNotEmpty();
    }

    @Test
    void ownPauseAndLackOfSocketsAreNoResults() {
        start(1, ",'failures':1", "beta");
        site.problems.put(1, ILL);
        awaitProbe();
        checkers.get("beta").pause();
        site.problems.clear();
        pass(3);
        checkers.get("beta").resume();
        site.exhausted.add("beta");

        staysFor(70);
        assertThat(site.log).anyMatch(line -> line.endsWith("too many open files"));
    }

    @Test
    void flappingTargetStaysDownAfterItsThirdFall() {
        start(1, ",'every':'1s'", "beta", "alpha");
        for (int round = 0; round < 12; round++) {
            pass(5);
            site.problems.put(1, ILL);
            pass(5);
            site.problems.clear();
        }
        assertThat(writes()).isEqualTo(5);
        staysFor(59);
        becomes("up", 4);
    }

    @Test
    void drainDuringAProbeStays() {
        start(1, ",'failures':1,'remove-after':'10s'", "beta");
        site.problems.put(1, ILL);
        awaitProbe();
        // The checker writes before it learns of the drain.
        var cut = site.world.network.isolate("beta");
        setStatus(InstanceStatus.DRAINING);
        pass(1);
        cut.repair();
        becomes("draining: HTTP 503, seen by beta", 20);
        staysFor(30);

        site.problems.clear();
        becomes("draining", 22);
    }

    private void failAll(int targets, CheckProblem problem) {
        IntStream.rangeClosed(1, targets).forEach(target -> site.problems.put(target, problem));
    }

    private long waiting(int targets) {
        return IntStream.rangeClosed(1, targets)
                .filter(target -> site.listed(target).matches("up: .*, waiting"))
                .count();
    }

    @ParameterizedTest
    @CsvSource({"refused, beta", "refused, alpha beta", "bad answer, beta", "certificate, alpha beta"})
    void serviceWhoseHostsAllAnswerIsDownInThePromisedTime(String problem, String names) {
        start(10, "", names.split(" "));
        failAll(10, new CheckProblem(problem));

        pass(PROMISED_SECONDS);

        assertThat(count(10, "down: " + problem)).isEqualTo(10);
    }

    @Test
    void secondCheckerOverrulesAFirstOneWhoseFirewallRefusesAll() {
        start(20, "", "beta", "alpha");
        site.walledIn.add("beta");

        assertThat(site.scheduler.runUntil(() -> count(20, "down") > 0, ofMinutes(2)))
                .isFalse();
        assertThat(site.listed(1)).isEqualTo("up: refused, seen by beta, but alpha reaches it");
    }

    @ParameterizedTest
    @ValueSource(strings = {"beta", "alpha beta"})
    void silenceOfMostHostsWaitsVisiblyForAMinute(String names) {
        start(40, "", names.split(" "));
        failAll(40, CheckProblem.TIMEOUT);

        pass(PROMISED_SECONDS);
        long waiting = waiting(40);
        assertThat(waiting).isGreaterThanOrEqualTo(20).isEqualTo(40 - count(40, "down"));
        assertThat(site.log).anyMatch(line -> line.contains("most hosts have fallen silent"));
        pass(60 - PROMISED_SECONDS);
        assertThat(waiting(40)).isEqualTo(waiting);

        pass(PROMISED_SECONDS);
        assertThat(count(40, "down")).isEqualTo(40);
        assertThat(writes()).isLessThanOrEqualTo(2 * 40);
    }

    @Test
    void partitionedSoleCheckerSetsNoInstanceDownInEachEpisode() {
        start(100, "", "beta");
        for (int episode = 0; episode < 2; episode++) {
            site.blind.add("beta");
            pass(30 + 20 * episode);
            assertThat(waiting(100)).isEqualTo(100);
            site.blind.clear();
            pass(22);
        }
        assertThat(count(100, "down")).isZero();
    }

    @Test
    void silenceOfAThirdOfTheHostsDoesNotWait() {
        start(90, "", "beta");
        failAll(30, CheckProblem.TIMEOUT);

        pass(PROMISED_SECONDS);

        assertThat(count(90, "down")).isEqualTo(30);
    }

    @Test
    void secondCheckerOverrulesResultsThatWait() {
        start(40, "", "beta", "alpha");
        site.blind.add("beta");

        pass(PROMISED_SECONDS);
        assertThat(waiting(40)).isZero();
        assertThat(site.listed(1)).isEqualTo("up: timeout, seen by beta, but alpha reaches it");
        staysFor(120);
        assertThat(count(40, "up")).isEqualTo(40);
    }

    @Test
    void refusalThatOnlyTheSecondCheckerGetsEndsTheWait() {
        start(40, "", "beta", "alpha");
        site.blind.add("beta");
        failAll(40, CheckProblem.REFUSED);

        pass(PROMISED_SECONDS);

        assertThat(count(40, "down")).isEqualTo(40);
    }

    @Test
    void resultsThatWaitDisappearWhenTheHostsAnswerAgain() {
        start(10, "", "beta");
        site.blind.add("beta");
        pass(PROMISED_SECONDS);
        assertThat(waiting(10)).isPositive();

        site.blind.clear();
        pass(25);

        assertThat(IntStream.rangeClosed(1, 10).mapToObj(site::listed)).containsOnly("up");
    }

    @Test
    void instanceIsRemovedAfterItsTimeWithoutInterruption() {
        start(1, ",'remove-after':'1m'", "beta");
        site.problems.put(1, ILL);
        pass(40);
        site.problems.clear();
        becomes("up", 22);
        site.problems.put(1, ILL);
        becomes("down: HTTP 503, seen by beta", 12);
        staysFor(59);
        becomes("removed", 3);

        pass(10);
        site.problems.clear();
        site.write(Change.register(instance(1, "")));
        becomes("up", 20);
    }

    @Test
    void newAddressIsProbedAtOnceAndLeasesAndOtherGroupsNever() {
        start(1, ",'every':'1h'", "beta");
        site.write(Change.register(instance(2, ",'group':'dmz'")));
        site.finish(site.operator.registerAsync(instance(3, "")));
        ServiceInstance moved =
                instance(1, ",'every':'1h'").endpoints(List.of(new Endpoint("http", "http", "db.test", 1)));
        site.write(new Change.Register(moved, CheckedSite.find(site.state(), 1).incarnation()));

        becomes("down: unknown name, seen by beta", 2);
        assertThat(count(3, "starting")).isEqualTo(2);
    }

    @Test
    void instanceWithFullMetadataStillGoesDown() {
        start(1, "", "beta", "alpha");
        site.write(Change.register(instance(1, "").metadata("notes", "x".repeat(4_050))));
        site.problems.put(1, CheckProblem.REFUSED);

        becomes("down", PROMISED_SECONDS);
        assertThat(site.log).anyMatch(line -> line.contains("has no room for a result"));
    }

    @Test
    void checkerThatSomebodyRemovesRegistersAgain() {
        start(1, "", "beta");
        site.write(Change.deregister(InstanceKey.of(SystemNames.NAMESPACE, CheckerNames.service("default"), "beta")));
        site.problems.put(1, ILL);

        becomes("down: HTTP 503, seen by beta", 6 + PROMISED_SECONDS);
    }
}
