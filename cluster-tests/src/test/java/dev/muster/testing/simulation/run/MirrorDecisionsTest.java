// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import static dev.muster.testing.simulation.run.MirroredWorlds.STALE;
import static dev.muster.testing.simulation.run.MirroredWorlds.instance;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckProblem;
import dev.muster.config.check.CheckResult;
import dev.muster.config.check.ServicePatterns;
import dev.muster.config.site.SiteReport;
import dev.muster.core.Limits;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.sync.reconcile.ReservedNameRules;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.network.SimulatedNetwork.Cut;
import dev.muster.testing.simulation.node.SimulatedNode;
import dev.muster.testing.simulation.run.MirroredWorlds.Place;
import dev.muster.v1.Instance;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One case for each decision of {@code muster mirror}, in virtual time. */
@Tag("system")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SAME_THREAD)
final class MirrorDecisionsTest {
    private static final String ORDERS = "default/orders";
    private static final String COPIES = "east/orders";
    private static final Map<String, String> FROM_EAST = Map.of("muster.owner", "mirror:east");
    private static final Map<String, String> NOTE = Map.of("note", "slow");
    private static final int STALE_SECONDS = (int) STALE.toSeconds();

    private final MirroredWorlds worlds = new MirroredWorlds(1);
    private final Place home = worlds.places.get(0);
    private final Place east = worlds.places.get(1);
    private final Place west = worlds.places.get(2);
    private final List<String> logged = new ArrayList<>();
    private Host mirror;

    @BeforeEach
    @Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SAME_THREAD)
    void start() {
        home.add("orders", "h1");
        east.add("orders", "e1");
        west.add("orders", "w1");
        mirror = home.startMirror(logged::add);
        pass(15);
        assertThat(ids(COPIES)).containsExactly("e1");
    }

    @AfterEach
    void close() {
        worlds.close();
    }

    @Test
    void changesArriveInTimeAndIdleSitesMakeNoRevision() {
        east.add("orders", "e2");
        within(1, COPIES, "e1", "e2");
        east.write(Change.register(instance("cart", "c1").namespace("shop")));
        within(3, "east-shop/cart", "c1");
        remove(east, "e1");
        remove(east, "e2");
        within(1, COPIES);
        assertIdle();
        east.add("orders", "e3");
        within(3, COPIES, "e3");
    }

    @Test
    void mirrorOwnsAllValuesOfACopyAndDropsReservedEntries() {
        east.write(Change.register(instance("orders", "e1")
                .zone("z")
                .version("2")
                .weight(7)
                .metadata(Map.of("a", "b", "muster.check", "{}"))));
        pass(1);
        home.write(Change.update(
                InstanceKey.of("east", "orders", "e1"),
                InstanceUpdate.none().status(InstanceStatus.DOWN).weight(0)));
        drain(home, "h1");
        pass(1);

        for (String service : List.of(COPIES, ORDERS)) {
            Instance copy = first(service).toInstance();
            assertThat(copy.getMetadataMap()).isEqualTo(Map.of("a", "b", "muster.owner", "mirror:east"));
            assertThat(copy.getZone() + copy.getVersion() + copy.getWeight() + copy.getStatus())
                    .isEqualTo("z27STATUS_UP");
        }
        east.write(Change.update(
                InstanceKey.of("orders", "e1"), InstanceUpdate.none().weight(0)));
        pass(1);
        assertThat(first(COPIES).status().name()).isEqualTo("STATUS_DRAINING");
        assertThat(ids(ORDERS)).containsExactly("h1", "west.w1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"note=slow", "muster.owner=mirror", "muster.owner=file:a", "muster.owner=mirror:west"})
    void copyWithOtherMetadataIsRepairedAndIsNoOwnInstance(String entry) {
        east.add("orders", "e2");
        remove(home, "h1");
        within(1, ORDERS, "east.e1", "east.e2");
        pass(1);
        String[] parts = entry.split("=", -1);
        replaceMetadata(COPIES, "e1", Map.of(parts[0], parts[1]));
        replaceMetadata(ORDERS, "east.e1", Map.of(parts[0], parts[1]));

        stays(35, ORDERS, "east.e1", "east.e2");
        assertThat(List.of(metadata(COPIES), metadata(ORDERS))).containsOnly(FROM_EAST);
        assertThat(logged).filteredOn(line -> line.contains(ORDERS)).hasSize(1);
        remove(east, "e1");
        within(1, ORDERS, "east.e2");
        within(1, COPIES, "e2");
    }

    @Test
    void changedCopyAndItsReportStayUntilTheFailoverEnds() {
        drain(home, "h1");
        within(1, ORDERS, "east.e1", "h1");
        home.add("orders", "h1");
        pass(1);
        replaceMetadata(ORDERS, "east.e1", NOTE);
        replaceMetadata("muster/mirror.failover", "default:orders", NOTE);
        stays(25, ORDERS, "east.e1", "h1");
        within(6, ORDERS, "h1");
        within(1, "muster/mirror.failover");
    }

    @Test
    void changedCopyOfASiteWithoutContactStaysUntilStale() {
        var _ = worlds.cut(home, east);
        pass(20);
        replaceMetadata(COPIES, "e1", NOTE);
        stays(STALE_SECONDS - 30, COPIES, "e1");
        assertThat(metadata(COPIES)).containsAllEntriesOf(FROM_EAST);
        within(15, COPIES);
    }

    @Test
    void successorRepairsAndRemovesChangedCopiesWithTheLeaseOfItsPredecessor() {
        remove(home, "h1");
        east.add("orders", "e2");
        within(1, ORDERS, "east.e1", "east.e2");
        mirror.kill();
        for (String id : List.of("e1", "e2")) {
            replaceMetadata(COPIES, id, NOTE);
            replaceMetadata(ORDERS, "east." + id, NOTE);
        }
        remove(east, "e2");
        home.startMirror();

        within(15, ORDERS, "east.e1");
        within(1, COPIES, "e1");
        assertThat(List.of(metadata(COPIES), metadata(ORDERS))).containsOnly(FROM_EAST);
    }

    @Test
    void changedCopyWithALeaseFromBeforeARestoreIsRepaired() {
        home.disasters.takeBackup();
        long restored = first(COPIES).lease();
        home.disasters.restore();
        worlds.scheduler.runUntil(() -> first("muster/mirror.lease").lease() != restored, ofSeconds(30));
        replaceMetadata(COPIES, "e1", NOTE);
        assertThat(metadata(COPIES)).isEqualTo(NOTE);
        assertThat(first(COPIES).lease()).isEqualTo(restored);
        mirror.kill();
        home.startMirror();

        stays(60, COPIES, "e1");
        assertThat(metadata(COPIES)).isEqualTo(FROM_EAST);
    }

    @Test
    void changedCopyIsNotCopiedAgainWhileNoMirrorRepairsIt() {
        east.startMirror();
        remove(home, "h1");
        pass(15);
        mirror.kill();
        replaceMetadata(COPIES, "e1", NOTE);
        replaceMetadata(ORDERS, "east.e1", NOTE);
        west.startMirror();

        for (int second = 0; second < 20; second++) {
            pass(1);
            for (Place place : home.others()) {
                assertThat(MirroredWorlds.ids(place.state(), "home/orders")).isEmpty();
                assertThat(MirroredWorlds.ids(place.state(), "home-east/orders"))
                        .isEmpty();
            }
        }
        assertThat(MirroredWorlds.ids(west.state(), COPIES)).containsExactly("e1");
    }

    @Test
    void instanceThatCannotBeCopiedIsReportedAndStopsNoOther() {
        home.write(Change.register(instance("orders", "taken").namespace("east").version("local")));
        east.write(Change.register(
                instance("orders", "full").metadata("a", "x".repeat(Limits.MAX_METADATA_BYTES - 1))));
        east.add("orders", "taken", "e2");
        assertIdle();
        assertThat(ids(COPIES)).containsExactly("e1", "e2", "taken");
        assertThat(home.report(east).problem()).startsWith("east/orders/full is not written: metadata");
        remove(east, "full");
        pass(2);
        assertThat(home.report(east).problem()).contains("taken is not written: a local instance has this id");
        remove(east, "taken");
        stays(2, COPIES, "e1", "e2", "taken");
        assertThat(home.report(east).problem()).isEmpty();

        east.write(Change.register(instance("orders", "a").namespace("n".repeat(Limits.MAX_NAME_CHARS))));
        assertIdle();
        assertThat(home.report(east).problem()).startsWith("the local registry refuses east-nnn");
    }

    @Test
    void instanceWhoseIdIsTakenDoesNotCountForItsSite() {
        home.write(Change.register(instance("orders", "east.e1").status(InstanceStatus.DOWN)));
        remove(home, "h1");
        within(1, ORDERS, "east.e1", "west.w1");
    }

    @Test
    void onlyTheActiveMirrorLogsFailovers() {
        List<String> log = new ArrayList<>();
        home.startMirror(log::add);
        pass(15);
        east.add("search", "s1");
        remove(home, "h1");
        pass(5);
        east.write(Change.deregister(InstanceKey.of("search", "s1")));
        pass(5);
        assertThat(log).noneMatch(line -> line.startsWith("default/"));

        mirror.kill();
        pass(20);
        home.add("orders", "h1");
        pass(35);
        assertThat(log)
                .filteredOn(line -> line.startsWith("default/"))
                .containsExactly(
                        "default/orders is served from east (failover: its own instances fell below 1)",
                        "default/orders has no instances of other sites any more: its own instances suffice");
    }

    @Test
    void logSaysWhyNothingServes() {
        String warning = "warning: default/orders has no instances of other sites any more: %s; nothing serves it now";
        remove(west, "w1");
        remove(home, "h1");
        within(1, ORDERS, "east.e1");
        pass(1);
        drain(east, "e1");
        pass(2);
        assertThat(logged).containsOnlyOnce(warning.formatted("east has none that takes requests"));

        east.add("orders", "e1");
        within(1, ORDERS, "east.e1");
        var _ = worlds.cut(home, east);
        pass(STALE_SECONDS + 2);
        assertThat(logged)
                .containsOnlyOnce(
                        "warning: removing stale copies of the site east: it has not confirmed them for 2m",
                        warning.formatted("east sends no current list"));
    }

    @Test
    void logWarnsOfListingsOnlyIfTheyKeepFailingAfterAnOutage() {
        Cut cut = worlds.cut(home, east);
        east.failsListings = true;
        pass(65);
        cut.repair();
        worlds.scheduler.runUntil(() -> home.report(east).hasContact(), ofSeconds(30));
        pass(5);
        assertThat(logged).endsWith("contact with the site east");

        pass(15);
        assertThat(home.report(east).problem()).startsWith("its services cannot be listed");
        east.failsListings = false;
        pass(5);
        assertThat(logged)
                .endsWith(
                        "warning: site east: its services cannot be listed, so new ones are not found: no answer",
                        "site east: the problem has ended");
    }

    @Test
    void longIdsStayDistinctInAFailover() {
        east.add("search", "x".repeat(127) + "1", "x".repeat(127) + "2");
        pass(3);
        assertThat(ids("default/search")).hasSize(2).allMatch(id -> id.startsWith("east.xxx"));
    }

    @Test
    void failoverEndsWhenTheOwnInstancesHaveSufficedFor30Seconds() {
        drain(home, "h1");
        within(1, ORDERS, "east.e1", "h1");
        within(1, "muster/mirror.failover", "default:orders");
        home.add("orders", "h1");
        stays(20, ORDERS, "east.e1", "h1");
        drain(home, "h1");
        pass(1);
        home.add("orders", "h1");
        stays(29, ORDERS, "east.e1", "h1");
        within(2, ORDERS, "h1");
        within(1, "muster/mirror.failover");
    }

    @Test
    void sitesAreAddedInTheirOrderUntilThereAreEnough() {
        for (String service : List.of("pay", "search", "plain")) {
            home.add(service, "h1");
            east.add(service, "e1", "e2");
            west.add(service, "w1");
        }
        pass(3);
        assertThat(ids("default/pay")).containsExactly("east.e1", "east.e2", "h1");
        assertThat(ids("default/search")).containsExactly("east.e1", "east.e2", "h1", "west.w1");
        home.write(Change.deregister(InstanceKey.of("pay", "h1")));
        home.write(Change.deregister(InstanceKey.of("plain", "h1")));
        within(1, "default/pay", "east.e1", "east.e2", "west.w1");
        stays(3, "default/plain");
        var _ = worlds.cut(home, east);
        within(16, "default/search", "h1", "west.w1");
    }

    @Test
    void heldInstancesCountAtNeitherSite() {
        List<Host> local = IntStream.range(0, 6)
                .mapToObj(i -> home.startProgram("orders", "p" + i))
                .toList();
        Host remote = east.startProgram("orders", "a", "b", "c", "d");
        remove(home, "h1");
        remove(east, "e1");
        pass(5);

        local.forEach(Host::kill);
        pass(13);
        assertThat(ids(ORDERS)).contains("east.a").anyMatch(id -> id.startsWith("p"));
        remote.pause();
        pass(13);
        assertThat(ids(COPIES)).hasSize(4);
        assertThat(ids(ORDERS)).contains("west.w1").doesNotContain("east.a");
        remote.resume();
        pass(5);
        assertThat(ids(ORDERS)).contains("east.a").doesNotContain("west.w1");
    }

    @Test
    void instancesWhoseResultWaitsCountAtNeitherSite() {
        CheckResult timeout = CheckResult.of(CheckProblem.TIMEOUT, "alpha");
        setResult(home, "h1", timeout);
        stays(3, ORDERS, "h1");

        setResult(home, "h1", timeout.waiting());
        within(1, ORDERS, "east.e1", "h1");

        setResult(east, "e1", timeout.waiting());
        within(1, ORDERS, "h1", "west.w1");
    }

    private static void setResult(Place place, String id, CheckResult result) {
        place.write(Change.register(instance("orders", id)
                .metadata(
                        Map.of(Check.METADATA_KEY, "{\"tcp\":\"http\"}", CheckResult.METADATA_KEY, result.toJson()))));
    }

    @Test
    void cutLinkMovesTheFailoverAndCopiesEndAfterStale() {
        remove(home, "h1");
        within(1, ORDERS, "east.e1");
        Cut cut = worlds.cut(home, east);
        Instant then = Instant.ofEpochMilli(worlds.scheduler.epochMillis());
        east.add("orders", "e2");
        stays(17, COPIES, "e1");
        assertThat(ids(ORDERS)).containsExactly("west.w1");
        assertThat(home.report(east).lastContact().orElseThrow()).isBetween(then.minusSeconds(5), then);
        long revision = home.state().revision();
        stays(STALE_SECONDS - 22, COPIES, "e1");
        assertThat(home.state().revision()).isEqualTo(revision);
        within(6, COPIES);
        cut.repair();
        within(30, COPIES, "e1", "e2");
        within(1, ORDERS, "east.e1", "east.e2");
    }

    @Test
    void siteWithoutAMajorityHasNoContactAndServesAsTheLastResort() {
        remove(west, "w1");
        east.world.cluster().nodes().stream().skip(1).forEach(SimulatedNode::kill);
        pass(17);
        assertThat(home.report(east).hasContact()).isFalse();
        remove(home, "h1");
        within(1, ORDERS, "east.e1");
        within(STALE_SECONDS, ORDERS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void successorTakesTheCopiesOverWithoutAGap(boolean isKilled) {
        remove(home, "h1");
        home.startMirror();
        pass(15);
        InstanceRecord before = first(COPIES);
        Runnable fault = isKilled ? mirror::kill : mirror::pause;

        fault.run();
        stays(12, ORDERS, "east.e1");
        assertThat(first(COPIES).lease()).isNotEqualTo(before.lease());
        stays(2 * STALE_SECONDS, ORDERS, "east.e1");
        assertThat(first(COPIES).incarnation()).isEqualTo(before.incarnation());
        if (!isKilled) {
            mirror.resume();
        }
        stays(20, COPIES, "e1");
        assertIdle();
    }

    @Test
    void successorWithoutAListRemovesNothingBeforeStale() {
        remove(home, "h1");
        remove(west, "w1");
        pass(1);
        var _ = worlds.cut(home, east);
        pass(20);
        SiteReport report = home.report(east);
        mirror.kill();
        home.startMirror();

        stays(STALE_SECONDS - 1, ORDERS, "east.e1");
        assertThat(ids(COPIES)).containsExactly("e1");
        assertThat(home.report(east).lastContact()).isEqualTo(report.lastContact());
        within(15, COPIES);
        within(1, ORDERS);
    }

    @Test
    void successorDoesNotWriteItsOlderList() {
        Host second = home.startMirror();
        pass(15);
        var _ = worlds.network.cut((from, to) -> from.startsWith("east") && to.equals(second.name()));
        east.add("orders", "e2");
        pass(2 * STALE_SECONDS);
        mirror.kill();
        stays(STALE_SECONDS, COPIES, "e1", "e2");
    }

    @Test
    void copiesExpireWithoutAMirrorAndTheReportStays() {
        east.add("orders", "e2", "e3", "e4");
        pass(1);
        mirror.kill();
        within(STALE_SECONDS + 65, COPIES);
        assertThat(ids("muster/mirror")).containsExactly("east", "west");
    }

    @Test
    void successorRemovesWhatHasGoneMeanwhileOrIsNoLongerInTheFile() {
        east.add("search", "s1");
        within(3, "default/search", "east.s1");
        pass(1);
        mirror.kill();
        remove(east, "e1");
        home.rules = List.of();
        home.selected = ServicePatterns.parse(List.of("orders"), "default");
        home.startMirror();
        for (String service : List.of(COPIES, "east/search", "default/search", "muster/mirror.failover")) {
            within(15, service);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void removalsWaitAfterARestoreOfTheSource(boolean withNewMirror) {
        east.disasters.takeBackup();
        east.add("orders", "e2");
        remove(east, "e1");
        within(1, COPIES, "e2");
        east.disasters.restore();
        if (withNewMirror) {
            mirror.kill();
            home.startMirror(logged::add);
        }
        within(40, COPIES, "e1", "e2");
        stays(45, COPIES, "e1", "e2");
        assertThat(home.report(east).isRestored()).isTrue();
        assertThat(home.report(east).problem()).startsWith("it was restored from a backup, so removals wait for 60 s");
        assertThat(logged).contains("warning: site east: " + home.report(east).problem());
        within(17, COPIES, "e1");
        pass(1);
        assertThat(home.report(east).problem()).isEmpty();
        assertThat(logged).containsOnlyOnce("site east: removals no longer wait");
    }

    @Test
    void copiesOfARestoredLocalClusterAreCorrectedAndOutlastTheirOldLease() {
        east.add("orders", "e2");
        pass(1);
        home.disasters.takeBackup();
        east.add("orders", "e3");
        remove(east, "e2");
        home.disasters.restore();
        within(45, COPIES, "e1", "e3");
        stays(2 * STALE_SECONDS, COPIES, "e1", "e3");
    }

    @Test
    void sitesThatMirrorEachOtherCopyNoCopy() {
        east.startMirror();
        west.startMirror();
        remove(home, "h1");
        remove(east, "e1");
        stays(20, "east-west/orders");
        assertThat(ids(ORDERS)).containsExactly("west.w1");
        remove(west, "w1");
        assertIdle();
        for (Place place : worlds.places) {
            assertThat(place.state().catalog().services())
                    .allMatch(service -> service.size() == 0 || ReservedNameRules.isNamespace(service.namespace()));
        }
    }

    private void assertIdle() {
        pass(5);
        List<Long> before = worlds.revisions();
        pass(STALE_SECONDS);
        assertThat(worlds.revisions()).isEqualTo(before);
    }

    private void within(int seconds, String service, String... expected) {
        worlds.scheduler.runUntil(() -> ids(service).equals(List.of(expected)), ofSeconds(seconds));
        assertThat(ids(service)).as("%s within %d s", service, seconds).containsExactly(expected);
    }

    private void stays(int seconds, String service, String... expected) {
        worlds.scheduler.runUntil(() -> !ids(service).equals(List.of(expected)), ofSeconds(seconds));
        assertThat(ids(service)).as("%s for %d s", service, seconds).containsExactly(expected);
    }

    private void pass(int seconds) {
        worlds.scheduler.runFor(ofSeconds(seconds));
    }

    private List<String> ids(String service) {
        return MirroredWorlds.ids(home.state(), service);
    }

    private InstanceRecord first(String service) {
        return MirroredWorlds.records(home.state(), service).get(0);
    }

    private Map<String, String> metadata(String service) {
        return first(service).toInstance().getMetadataMap();
    }

    /** Also replaces or removes the owner, which a plain update of the metadata keeps. */
    private void replaceMetadata(String service, String id, Map<String, String> metadata) {
        String[] name = service.split("/", -1);
        InstanceUpdate update = InstanceUpdate.none().metadata(metadata);
        home.write(Change.update(
                InstanceKey.of(name[0], name[1], id),
                metadata.containsKey("muster.owner") ? update : update.removeMetadata("muster.owner")));
    }

    private static void drain(Place place, String id) {
        place.write(Change.update(
                InstanceKey.of("orders", id), InstanceUpdate.none().status(InstanceStatus.DRAINING)));
    }

    private static void remove(Place place, String id) {
        place.write(Change.deregister(InstanceKey.of("orders", id)));
    }
}
