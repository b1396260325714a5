// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import static dev.muster.testing.simulation.run.MirroredWorlds.ids;
import static dev.muster.testing.simulation.run.MirroredWorlds.records;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.ServiceInstance;
import dev.muster.config.site.SiteState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.support.Scale;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.run.MirroredWorlds.Place;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three sites that mirror each other, under the faults that seeds choose: of nodes, links and mirrors, restores, and changed copies. */
final class MirrorSeedsTest {
    @Test
    @Tag("system")
    @Timeout(value = 12, unit = TimeUnit.HOURS)
    void manySeedsPass() {
        Simulations.of(scheduler -> {
                    new Course(new MirroredWorlds(scheduler)).run();
                })
                .run(Scale.of(5, 20));
    }

    private static final class Course {
        private static final Map<String, Integer> BELOW =
                new TreeMap<>(Map.of("orders", 1, "pay", 3, "search", 99, "plain", 0));

        private final MirroredWorlds worlds;
        private final World dice;
        private final Host[] mirrors = new Host[6];
        private final Map<String, Long> steadyCopies = new HashMap<>();
        private boolean hasFaults = true;

        Course(MirroredWorlds worlds) {
            this.worlds = worlds;
            this.dice = worlds.places.get(0).world;
        }

        void run() {
            worlds.places.forEach(place -> place.add("search", "steady"));
            Arrays.setAll(mirrors, this::startMirror);
            worlds.scheduler.runFor(ofSeconds(20));
            eachSecond();
            for (int fault = 0; fault < 5; fault++) {
                injectFaults(dice.anyOf(worlds.places));
            }
            hasFaults = false;
            // The leases of killed mirrors, and their hold.
            worlds.scheduler.runFor(MirroredWorlds.STALE.plusSeconds(80));
            worlds.places.forEach(Course::assertConverged);
            List<Long> revisions = worlds.revisions();
            worlds.scheduler.runFor(ofSeconds(40));
            assertThat(worlds.revisions())
                    .as("the revisions while nothing changes")
                    .isEqualTo(revisions);
        }

        private Host startMirror(int index) {
            return worlds.places.get(index / 2).startMirror();
        }

        /** The faults of one round overlap, and are shorter than {@code stale} together. */
        private void injectFaults(Place place) {
            place.disasters.takeBackup();
            dice.pass(ofSeconds(1), ofSeconds(10));
            if (dice.chance(50)) {
                var _ = worlds.scheduler.schedule(
                        dice.faultTime(), worlds.cut(place, dice.anyOf(place.others()))::repair);
            }
            for (int i = 0; i < 2; i++) {
                var _ = worlds.scheduler.schedule(
                        worlds.scheduler.between(Duration.ZERO, ofSeconds(15)), this::disturbMirror);
            }
            NodeFaults faults = new NodeFaults(place.world);
            Runnable fault = dice.chance(30)
                    ? place.disasters::restore
                    : dice.anyOf(dice.chance(60) ? faults.ofMinority() : faults.ofMajority());
            fault.run();
            place.world.awaitReady();
            dice.pass(ofSeconds(55), ofSeconds(65));
        }

        private void disturbMirror() {
            int index = worlds.scheduler.random().nextInt(mirrors.length);
            Host host = mirrors[index];
            if (!host.isRunning()) {
                return;
            }
            Fault fault =
                    dice.anyOf(List.of(Fault.APPLICATION_KILLED, Fault.APPLICATION_PAUSED, Fault.APPLICATION_CUT_OFF));
            fault.note(worlds.scheduler, host);
            Runnable repair;
            if (fault == Fault.APPLICATION_KILLED) {
                host.kill();
                repair = () -> mirrors[index] = startMirror(index);
            } else if (fault == Fault.APPLICATION_PAUSED) {
                host.pause();
                repair = host::resume;
            } else {
                repair = worlds.network.isolate(host.name())::repair;
            }
            var _ = worlds.scheduler.schedule(dice.faultTime(), repair);
        }

        private void eachSecond() {
            if (hasFaults) {
                ServiceInstance any = MirroredWorlds.instance(
                                dice.anyOf(List.copyOf(BELOW.keySet())), dice.anyOf(List.of("a", "b", "c")))
                        .version(dice.anyOf(List.of("1", "2")))
                        .status(dice.chance(70) ? InstanceStatus.UP : InstanceStatus.DRAINING);
                var _ = dice.anyOf(worlds.places)
                        .operator
                        .writeDirectAsync(dice.chance(50) ? Change.register(any) : Change.deregister(any.key()));
                if (dice.chance(20)) {
                    changeCopy(dice.anyOf(worlds.places), any.service());
                }
            }
            worlds.places.forEach(place -> place.others().forEach(other -> assertNoGap(place, other)));
            var _ = worlds.scheduler.schedule(ofSeconds(1), this::eachSecond);
        }

        /** An update with an expected revision replaces all metadata, and so deletes the owner. */
        private void changeCopy(Place place, String service) {
            String namespace = dice.chance(50) ? "default" : dice.anyOf(place.others()).name;
            List<InstanceRecord> copies = records(place.state(), namespace + "/" + service).stream()
                    .filter(each -> each.lease() != 0)
                    .toList();
            if (!copies.isEmpty()) {
                InstanceRecord copy = dice.anyOf(copies);
                var _ = place.operator.writeDirectAsync(new Change.Update(
                        InstanceKey.of(namespace, service, copy.id()),
                        InstanceUpdate.none().metadata(Map.of("note", "slow")),
                        0,
                        copy.modifyRevision()));
            }
        }

        /** A copy that was missing for a moment would have another revision of its creation. */
        private void assertNoGap(Place place, Place other) {
            String what = "the steady copy from " + other.name + " at " + place.name;
            long created = records(place.state(), other.name + "/search").stream()
                    .filter(copy -> copy.id().equals("steady"))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(what + " is missing"))
                    .toInstance()
                    .getCreateRevision();
            assertThat(created).as(what).isEqualTo(steadyCopies.computeIfAbsent(what, first -> created));
        }

        private static void assertConverged(Place place) {
            BELOW.forEach((service, below) -> {
                List<String> borrowed = new ArrayList<>();
                long serving =
                        own(place, service).filter(InstanceRecord::serving).count();
                for (Place other : place.others()) {
                    assertThat(records(place.state(), other.name + "/" + service).stream()
                                    .map(Course::values))
                            .as("%s/%s at %s", other.name, service, place.name)
                            .containsExactlyElementsOf(
                                    own(other, service).map(Course::values).toList());
                    assertThat(place.report(other).state(true)).isEqualTo(SiteState.CURRENT);
                    if (serving + borrowed.size() < below) {
                        own(other, service)
                                .filter(InstanceRecord::serving)
                                .forEach(each -> borrowed.add(other.name + "." + each.id()));
                    }
                }
                assertThat(ids(place.state(), "default/" + service))
                        .as("%s at %s", service, place.name)
                        .filteredOn(id -> id.contains("."))
                        .containsExactlyInAnyOrderElementsOf(borrowed);
                assertThat(ids(place.state(), "muster/mirror.failover").contains("default:" + service))
                        .isEqualTo(!borrowed.isEmpty());
            });
        }

        private static Stream<InstanceRecord> own(Place place, String service) {
            return records(place.state(), "default/" + service).stream().filter(each -> each.lease() == 0);
        }

        private static String values(InstanceRecord instance) {
            return instance.id() + " " + instance.status() + " "
                    + instance.toInstance().getVersion();
        }
    }
}
