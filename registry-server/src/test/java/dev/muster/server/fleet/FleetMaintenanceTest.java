// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.muster.config.check.Check;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.ExpireLeases;
import dev.muster.v1.Condition;
import dev.muster.v1.EndMaintenanceRequest;
import dev.muster.v1.FleetHost;
import dev.muster.v1.FleetService;
import dev.muster.v1.InstanceCounts;
import dev.muster.v1.ListFleetServicesRequest;
import dev.muster.v1.ListLossesRequest;
import dev.muster.v1.LossGroup;
import dev.muster.v1.LostInstance;
import dev.muster.v1.MaintenanceScope;
import dev.muster.v1.StartMaintenanceRequest;
import dev.muster.v1.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FleetMaintenanceTest extends FleetFixture {
    private static final MaintenanceScope HOST =
            MaintenanceScope.newBuilder().setHost("h1").build();
    private static final MaintenanceScope WEB =
            MaintenanceScope.newBuilder().setService("web").build();

    @Test
    void onlyInstancesOutsideOfMaintenanceAreJudged() {
        leased("h1", "web/1", "alone/1", "sick/1");
        leased("h2", "web/2");
        register(instance("sick/2", "h2").setStatus(Status.STATUS_DOWN), 0);
        start(HOST);

        assertThat(conditions()).containsExactly("sick DOWN", "alone MAINTENANCE", "web HEALTHY");
        assertThat(summary().getServices().getMaintenance()).isEqualTo(1);
        assertThat(summary().getCounts().getInMaintenance()).isEqualTo(3);
        assertThat(hosts())
                .extracting(
                        FleetHost::getCondition,
                        FleetHost::getServicesDown,
                        host -> host.getMaintenance().getReason())
                .containsExactly(
                        tuple(Condition.CONDITION_DEGRADED, 1, ""),
                        tuple(Condition.CONDITION_MAINTENANCE, 1, "kernel"));
    }

    @Test
    void hostAndServiceInMaintenanceAreListedWithoutInstances() {
        start(HOST);
        start(WEB);

        assertThat(hosts()).extracting(FleetHost::getHost).containsExactly("h1");
        assertThat(conditions()).containsExactly("web MAINTENANCE");
        assertThat(services(ListFleetServicesRequest.newBuilder())
                        .getServices(0)
                        .getMaintenance()
                        .getReason())
                .isEqualTo("kernel");

        end(HOST);
        assertThat(summary().getHosts().getTotal()).isZero();
    }

    @Test
    void lossDuringMaintenanceCountsAfterTheEndUnlessTheInstanceHasReturned() {
        long lease = leased("h1", "web/1", "muster/keeper/h1");
        start(HOST);
        pass(1);
        expire(lease);

        assertThat(conditions()).containsExactly("web MAINTENANCE", "keeper MAINTENANCE");
        assertThat(summary().getCounts().getLost()).isZero();
        assertThat(losses(ListLossesRequest.newBuilder())).isEmpty();
        assertThat(losses(ListLossesRequest.newBuilder().setAll(true)))
                .extracting(LostInstance::getInMaintenance, LostInstance::getAcknowledged)
                .containsExactly(tuple(true, true), tuple(true, true));

        leased("h1", "muster/keeper/h1");
        pass(1);
        end(HOST);
        pass(1);

        assertThat(conditions()).containsExactly("web DOWN", "keeper HEALTHY");
        assertThat(text(lanes("web").getLanes(0))).isEqualTo("0-1 MAINTENANCE @h1, 2-3 LOST @h1");
        acknowledge("web/1", 0);
        assertThat(conditions()).containsExactly("keeper HEALTHY");
    }

    @Test
    void lossCountsOnlyWhenTheLastMaintenanceThatCoversItHasEnded() {
        MaintenanceScope one = WEB.toBuilder().setId("1").build();
        long both = leased("h1", "web/1", "api/1");
        long other = leased("h2", "web/2");
        List.of(HOST, WEB, one).forEach(this::start);
        expire(both);
        expire(other);

        end(WEB);
        assertThat(losses(ListLossesRequest.newBuilder()))
                .extracting(LostInstance::getHost)
                .containsExactly("h2");
        end(HOST);
        assertThat(summary().getCounts().getLost()).isEqualTo(2);
        end(one);
        assertThat(summary().getCounts().getLost()).isEqualTo(3);
    }

    @Test
    void serviceThatWasStoppedDuringTheMaintenanceOfItsHostIsListedUntilTheEnd() {
        leased("h1", "web/1", "before/1");
        deregister("before/1");
        start(HOST);
        deregister("web/1");

        assertThat(conditions()).containsExactly("web MAINTENANCE");
        end(HOST);
        assertThat(conditions()).isEmpty();
    }

    @Test
    void earlierLossDoesNotCountWhileMaintenanceLasts() {
        expire(leased("h1", "web/1", "web/2"));
        pass(1);
        start(HOST);
        pass(1);

        assertThat(conditions()).containsExactly("web MAINTENANCE");
        assertThat(summary().getGroupsList()).isEmpty();
        assertThat(losses(ListLossesRequest.newBuilder())).isEmpty();
        assertThat(text(lanes("web").getLanes(0))).isEqualTo("0-1 LOST @h1");

        end(HOST);
        assertThat(summary().getGroupsList())
                .extracting(LossGroup::getLost, LossGroup::getServicesDown)
                .containsExactly(tuple(2, 1));
    }

    @Test
    void reportOfAKeeperCountsOnlyAfterTheEnd() {
        leased("h1", "web/1", "web/2", "web/3");
        start(HOST);
        report("web/1", "gave_up");
        List.of("web/1", "web/2", "web/3").forEach(this::deregister);
        report("web/2", "gave_up");
        pass(1);
        assertThat(losses(ListLossesRequest.newBuilder())).isEmpty();
        end(HOST);
        report("web/3", "gave_up");

        assertThat(losses(ListLossesRequest.newBuilder()))
                .extracting(loss -> loss.getKey().getId())
                .containsExactlyInAnyOrder("1", "2", "3");
    }

    @Test
    void heldInstancesAndIdleChecksDoNotCountInMaintenance() {
        register(instance("db/1", "h1").putMetadata(Check.METADATA_KEY, "{\"tcp\":\"http\"}"), 0);
        ExpireLeases.Builder all = ExpireLeases.newBuilder();
        for (int i = 0; i < 10; i++) {
            all.addLeases(leased("h1", "web/" + i));
        }
        run(Command.newBuilder().setExpireLeases(all));
        InstanceCounts before = summary().getCounts();
        assertThat(List.of(before.getHeld(), before.getIdleChecks())).doesNotContain(0);

        start(HOST);

        InstanceCounts during = summary().getCounts();
        assertThat(List.of(during.getHeld(), during.getIdleChecks(), during.getLost()))
                .containsOnly(0);
        assertThat(during.getChecks()).isEqualTo(1);
    }

    @Test
    void drawingsTellMaintenanceFromAnOutage() {
        long lease = leased("h1", "web/1");
        now += MINUTE / 2;
        pass(1);
        start(WEB);
        pass(1);
        expire(lease);
        pass(2);
        lease = leased("h1", "web/1");
        pass(1);
        end(WEB);
        pass(2);
        expire(lease);
        pass(1);

        assertThat(text(lanes("web").getLanes(0)))
                .isEqualTo("0-1 UP @h1, 1-2 MAINTENANCE @h1, 4-5 MAINTENANCE @h1, 5-7 UP @h1, 7-8 LOST @h1");
        assertThat(strip(3_600).getLowestList()).endsWith(1, 0, 0, 0, 0, 0, 1, 0, 0);
        assertThat(strip(3_600).getPlannedList()).endsWith(false, true, true, true, true, true, false, false, false);
        assertThat(strip(3_600).getLostList()).endsWith(0, 0, 0, 0, 0, 0, 0, 1, 0);
    }

    private List<String> conditions() {
        return services(ListFleetServicesRequest.newBuilder()).getServicesList().stream()
                .map(FleetMaintenanceTest::condition)
                .toList();
    }

    private static String condition(FleetService service) {
        return service.getService() + service.getCondition().name().replace("CONDITION_", " ");
    }

    private void start(MaintenanceScope scope) {
        run(Command.newBuilder()
                .setStartMaintenance(StartMaintenanceRequest.newBuilder()
                        .setScope(scope)
                        .setReason("kernel")
                        .setConfirmed(true)));
    }

    private void end(MaintenanceScope scope) {
        run(Command.newBuilder()
                .setEndMaintenance(EndMaintenanceRequest.newBuilder().setScope(scope)));
    }
}
