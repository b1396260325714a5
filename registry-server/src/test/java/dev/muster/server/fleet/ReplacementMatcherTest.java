// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.internal.v1.Command;
import dev.muster.reserved.ReservedNames;
import dev.muster.v1.EndMaintenanceRequest;
import dev.muster.v1.ListLossesRequest;
import dev.muster.v1.LostInstance;
import dev.muster.v1.MaintenanceScope;
import dev.muster.v1.StartMaintenanceRequest;
import dev.muster.v1.Status;
import dev.muster.v1.UpdateRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReplacementMatcherTest extends FleetFixture {
    @Test
    void eachNewInstanceSettlesOneLossWhenItServes() {
        expire(leased("h1", "web/1", "web/2", "api/1"));
        pass(30);
        register(instance("web/3", "h2").setStatus(Status.STATUS_STARTING), 0);
        assertThat(lost()).isEqualTo(3);

        List.of(Status.STATUS_UP, Status.STATUS_DOWN, Status.STATUS_UP).forEach(status -> set("web/3", status));
        pass(1);

        assertThat(losses(ListLossesRequest.newBuilder().setAll(true)))
                .extracting(LostInstance::getAcknowledgedBy)
                .containsExactly("", "", "replacement");
        assertThat(text(lanes("web").getLanes(1))).isEqualTo("0-30 LOST @h1");
    }

    @Test
    void deploymentsThatStartTheNewPodFirstLeaveNoLoss() {
        long[] leases = {leased("a", "web/a"), leased("b", "web/b")};
        for (int pod = 0; pod < 6; pod++) {
            pass(2);
            long old = leases[pod % 2];
            leases[pod % 2] = leased("h" + pod, "web/" + pod);
            now += 10_000;
            expire(old);
            assertThat(lost()).isZero();
        }
        assertThat(hosts()).hasSize(2);

        expire(leases[0]);
        assertThat(lost()).isOne();
        fleet = newFleet();
        assertThat(lost()).as("read at once").isOne();
    }

    @Test
    void neitherASiblingNorAnEarlierGrowthIsAReplacement() {
        long web = leased("h", "web/1");
        long api = leased("h", "api/1");
        now += 20_000;
        leased("h", "web/2");
        pass(2);
        expire(web);
        leased("h", "api/2");
        pass(11);
        expire(api);

        assertThat(lost()).isEqualTo(2);
    }

    @Test
    void instanceThatStartsWhileAnotherIsDownReplacesIt() {
        long lease = leased("h", "web/1");
        now += 1_000;
        set("web/1", Status.STATUS_DOWN);
        now += 1_000;
        leased("h", "web/2");
        pass(30);
        expire(lease);

        assertThat(lost()).isZero();
    }

    @Test
    void restartOrSuccessorOfAnotherInstanceSettlesNothing() {
        leased("h", "web/1");
        expire(leased("h", "web/2", "web/3"));
        pass(20);
        leased("h", "web/2");
        deregister("web/1");
        pass(20);
        leased("h", "web/1");
        deregister("web/1");
        leased("h", "web/4");

        assertThat(lost()).isOne();
    }

    @Test
    void instanceThatCameAndWentReplacesNothing() {
        leased("h", "web/steady");
        long lease = leased("h", "web/1");
        pass(20);
        leased("h", "web/canary");
        pass(1);
        deregister("web/canary");
        expire(lease);

        assertThat(lost()).isOne();
    }

    @Test
    void copiesAndKeepersOfOtherHostsReplaceNothing() {
        expire(leased("h1", "web/1", "muster/keeper/h1"));
        leased("h2", "muster/keeper/h2");
        register(instance("web/east.1", "e").putMetadata(ReservedNames.OWNER, "mirror:east"), 0);

        assertThat(lost()).isEqualTo(2);
    }

    @Test
    void podThatMovesDuringMaintenanceIsNotMissedAfterwards() {
        MaintenanceScope host = MaintenanceScope.newBuilder().setHost("h1").build();
        long lease = leased("h1", "web/1");
        run(Command.newBuilder()
                .setStartMaintenance(StartMaintenanceRequest.newBuilder().setScope(host)));
        expire(lease);
        leased("h2", "web/2");
        run(Command.newBuilder()
                .setEndMaintenance(EndMaintenanceRequest.newBuilder().setScope(host)));

        assertThat(lost()).isZero();
    }

    private void set(String name, Status status) {
        run(Command.newBuilder()
                .setUpdate(UpdateRequest.newBuilder().setKey(key(name)).setStatus(status)));
    }

    private int lost() {
        return summary().getCounts().getLost();
    }
}
