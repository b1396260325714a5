// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.muster.config.check.Check;
import dev.muster.v1.Condition;
import dev.muster.v1.FleetHost;
import dev.muster.v1.FleetService;
import dev.muster.v1.Lane;
import dev.muster.v1.ListFleetServicesRequest;
import dev.muster.v1.ListLanesRequest;
import dev.muster.v1.LossGroup;
import dev.muster.v1.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WorstFirstTest extends FleetFixture {
    @Test
    void servicesAndHostsAreOrderedByTheShareThatDoesNotServe() {
        add("cache", 39, 0);
        expire(leased("cache", "cache/lost"));
        add("payments", 1, 19);
        add("half", 1, 1);
        add("large-half", 4, 4);
        add("well", 2, 0);

        assertThat(services(ListFleetServicesRequest.newBuilder()).getServicesList())
                .extracting(FleetService::getService)
                .containsExactly("payments", "large-half", "half", "cache", "well");
        assertThat(hosts())
                .extracting(FleetHost::getHost)
                .containsExactly("payments", "large-half", "half", "cache", "well");
    }

    @Test
    void troubleOfAtMostATenthIsMinor() {
        add("tenth", 9, 1);
        add("ninth", 8, 1);
        add("well", 1, 0);
        register(instance("unchecked/1", "unchecked").putMetadata(Check.METADATA_KEY, "{\"tcp\":\"http\"}"), 0);

        assertThat(services(ListFleetServicesRequest.newBuilder()).getServicesList())
                .filteredOn(FleetService::getMinor)
                .extracting(FleetService::getService, FleetService::getCondition)
                .containsExactly(tuple("tenth", Condition.CONDITION_DEGRADED));
        assertThat(hosts())
                .filteredOn(FleetHost::getMinor)
                .extracting(FleetHost::getHost)
                .containsExactly("tenth");
        assertThat(summary().getServices().getDegraded()).isEqualTo(3);
        assertThat(summary().getServices().getMinor()).isOne();
    }

    @Test
    void hostWithASingleInstanceIsAsMinorAsItsService() {
        add("cache", 39, 0);
        add("pair", 1, 0);
        List.of(leased("pod", "cache/a"), leased("dead", "cache/b", "cache/c")).forEach(this::expire);
        expire(leased("half", "pair/a"));

        assertThat(hosts())
                .filteredOn(FleetHost::getMinor)
                .extracting(FleetHost::getHost, FleetHost::getCondition)
                .containsExactly(tuple("pod", Condition.CONDITION_DOWN));
        assertThat(summary().getHosts().getDown()).isEqualTo(3);
        assertThat(summary().getHosts().getMinorDown()).isOne();
    }

    @Test
    void groupOfLossesIsAsBadAsItsHostOrItsWorstService() {
        add("cache", 39, 0);
        List.of(leased("dead", "cache/a", "cache/b"), leased("single", "cache/c"))
                .forEach(this::expire);

        assertThat(summary().getGroupsList())
                .extracting(LossGroup::getGroup, LossGroup::getCondition, LossGroup::getMinor)
                .containsExactly(
                        tuple("host:dead", Condition.CONDITION_DOWN, false),
                        tuple("service:default/cache", Condition.CONDITION_DEGRADED, true));
    }

    @Test
    void lanesBeginWithTroubleOnRequest() {
        add("web", 2, 1);
        expire(leased("h", "web/9"));
        ListLanesRequest request = ListLanesRequest.newBuilder()
                .setService("web")
                .setTroubleFirst(true)
                .build();

        assertThat(read(view -> LaneList.answer(view, request)).getLanesList())
                .extracting(Lane::getId)
                .containsExactly("9", "2", "0", "1");
        assertThat(lanes("web").getLanesList()).extracting(Lane::getId).containsExactly("0", "1", "2", "9");
    }

    /** Each service has a host of the same name. */
    private void add(String service, int up, int down) {
        for (int i = 0; i < up + down; i++) {
            register(instance(service + "/" + i, service).setStatus(i < up ? Status.STATUS_UP : Status.STATUS_DOWN), 0);
        }
    }
}
