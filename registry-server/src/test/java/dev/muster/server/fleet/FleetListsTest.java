// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.muster.config.check.Check;
import dev.muster.config.check.CheckProblem;
import dev.muster.config.check.CheckResult;
import dev.muster.config.check.CheckerNames;
import dev.muster.config.system.SystemNames;
import dev.muster.internal.v1.Command;
import dev.muster.server.replica.Replicas;
import dev.muster.v1.AccessRole;
import dev.muster.v1.AccessRule;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.ChangeAccessRequest;
import dev.muster.v1.Condition;
import dev.muster.v1.ConditionCounts;
import dev.muster.v1.Credential;
import dev.muster.v1.ExplanationReason;
import dev.muster.v1.FleetHost;
import dev.muster.v1.FleetOrder;
import dev.muster.v1.FleetService;
import dev.muster.v1.InstanceCounts;
import dev.muster.v1.LaneSpan;
import dev.muster.v1.LaneState;
import dev.muster.v1.ListFleetServicesRequest;
import dev.muster.v1.ListFleetServicesResponse;
import dev.muster.v1.ListLanesRequest;
import dev.muster.v1.ListLossesRequest;
import dev.muster.v1.LossGroup;
import dev.muster.v1.LostInstance;
import dev.muster.v1.NameCount;
import dev.muster.v1.Permission;
import dev.muster.v1.Principal;
import dev.muster.v1.PrincipalCredential;
import dev.muster.v1.SummarizeFleetResponse;
import dev.muster.v1.UpdateRequest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FleetListsTest extends FleetFixture {
    @Test
    void servicesWithoutInstancesComeFirstAlthoughTheStateHasForgottenThem() {
        register(instance("api/1", "h1"), 0);
        register(instance("auth/1", "h1"), 0);
        expire(leased("h9", "batch-10/1", "batch-4/1", "auth/2", "web/1", "web/2", "locks/nightly/holder"));
        leased("h1", "locks/daily/holder");

        ListFleetServicesResponse first = services(query().setPageSize(2));
        ListFleetServicesResponse rest = services(query().setPageSize(3).setPageToken(first.getNextPageToken()));

        assertThat(replica.state().catalog().service("", "batch-10")).isNull();
        assertThat(first.getServicesList()).extracting(FleetService::getService).containsExactly("web", "batch-4");
        assertThat(rest.getServicesList())
                .extracting(FleetService::getService)
                .containsExactly("batch-10", "auth", "api");
        assertThat(rest.getNextPageToken()).isEmpty();
        assertThat(rest.getTotal()).isEqualTo(5);
        assertThat(first.getMatching())
                .isEqualTo(ConditionCounts.newBuilder()
                        .setTotal(5)
                        .setDown(3)
                        .setDegraded(1)
                        .setHealthy(1)
                        .build());
        assertThat(names(query().setContains("T/BATCH"))).containsExactly("batch-4", "batch-10");
        assertThat(names(query().setHost("H1").setOrder(FleetOrder.FLEET_ORDER_NAME)))
                .containsExactly("api", "auth");
        assertThat(names(query().addConditions(Condition.CONDITION_DEGRADED))).containsExactly("auth");
        assertThat(names(query().setNamespace("other"))).isEmpty();
        assertThatThrownBy(() -> names(query().setPageToken("nonsense"))).hasMessageContaining("page_token");
    }

    @Test
    void lossesOfAHostAreOneGroupAndOthersBelongToTheirService() {
        Stream.of("web/1", "test/api/1").forEach(name -> register(instance(name, "h1"), 0));
        List.of(leased("h2", "web/2"), leased("h3", "web/3"), leased("H9", "web/9", "batch/1"))
                .forEach(this::expire);

        SummarizeFleetResponse summary = summary();

        assertThat(summary.getGroupsList())
                .extracting(
                        LossGroup::getGroup,
                        LossGroup::getHost,
                        LossGroup::getService,
                        LossGroup::getLost,
                        LossGroup::getServicesDown)
                .containsExactly(tuple("host:h9", "h9", "", 2, 1), tuple("service:default/web", "", "web", 2, 0));
        assertThat(summary.getNamespacesList())
                .extracting(NameCount::getName, NameCount::getCount)
                .containsExactly(tuple("default", 2), tuple("test", 1));
        assertThat(summary.getHosts().getDown()).isEqualTo(3);
        assertThat(losses(ListLossesRequest.newBuilder().setGroup("service:default/web")))
                .extracting(LostInstance::getHost)
                .containsExactly("h2", "h3");
        assertThat(hosts())
                .extracting(FleetHost::getHost, FleetHost::getServices, FleetHost::getServicesDown)
                .containsExactly(tuple("h9", 2, 1), tuple("h2", 1, 0), tuple("h3", 1, 0), tuple("h1", 2, 0));
    }

    @Test
    void cutListsTellTheirTotal() {
        for (int i = 0; i < 101; i++) {
            register(instance("web/" + i, "h").setVersion("1." + Math.min(i, 6)), 0);
            expire(leased("h" + i, "batch-" + i + "/1"));
        }

        FleetService web = services(query().setService("web")).getServices(0);

        assertThat(web.getVersionsList())
                .extracting(NameCount::getName)
                .containsExactly("1.6", "1.0", "1.1", "1.2", "1.3");
        assertThat(web.getVersionsTotal()).isEqualTo(7);
        assertThat(web.getZonesTotal()).isZero();
        assertThat(summary().getGroupsCount()).isEqualTo(100);
        assertThat(summary().getGroupsTotal()).isEqualTo(101);
    }

    @Test
    void lossEndsWithAReturnAnAcknowledgementOrADay() {
        leased("h", "old/2");
        expire(leased("h", "back/1", "known/1", "old/1"));
        deregister("old/2");
        leased("h", "back/1");
        deregister("back/1");
        acknowledge("known/1", 0);
        pass(24 * 60 - 1);

        assertThat(names(query())).containsExactly("old");
        assertThat(losses(ListLossesRequest.newBuilder().setAll(true)))
                .extracting(LostInstance::getAcknowledgedBy)
                .containsExactly("alice", "");
        pass(1);
        assertThat(names(query())).isEmpty();
    }

    @Test
    void acknowledgementDoesNotCoverALaterLoss() {
        expire(leased("h", "api/1", "web/1"));
        long seen = summary().getHeader().getRevision();
        // The state keeps the tombstones of the last two.
        expire(leased("h", "api/1", "web/1", "web/2"));

        assertThat(acknowledge("api/1", seen).getAcknowledgeLosses().getSkipped())
                .isOne();
        assertThat(acknowledge("web/1", seen).getAcknowledgeLosses().getSkipped())
                .isOne();
        assertThat(summary().getCounts().getLost()).isEqualTo(3);
    }

    @Test
    void serviceIsDownIfAllItsWeightsAreZero() {
        leased("h", "all/1", "some/1", "some/2");
        for (String name : List.of("all/1", "some/1")) {
            run(Command.newBuilder()
                    .setUpdate(UpdateRequest.newBuilder().setKey(key(name)).setWeight(0)));
        }

        assertThat(services(query()).getServicesList())
                .extracting(FleetService::getService, FleetService::getCondition)
                .containsExactly(tuple("all", Condition.CONDITION_DOWN), tuple("some", Condition.CONDITION_DEGRADED));
        assertThat(summary().getCounts().getZeroWeight()).isEqualTo(2);
        assertThat(hosts()).extracting(FleetHost::getServicesDown).containsExactly(1);
    }

    @Test
    void heldInstancesAreNotLost() {
        long lease = leased("h", "web/1", "web/2", "web/3", "web/4");
        assertThat(summary().getServices().getHealthy()).isOne();
        pass(1);
        expire(lease);

        assertThat(summary().getCounts())
                .isEqualTo(InstanceCounts.newBuilder()
                        .setInstances(4)
                        .setServing(4)
                        .setHeld(4)
                        .build());
        assertThat(summary().getServices().getDegraded()).isOne();
        assertThat(lanes("web").getLanes(0).getSpansList())
                .extracting(LaneSpan::getState)
                .containsExactly(LaneState.LANE_STATE_UP, LaneState.LANE_STATE_HELD);
    }

    @Test
    void hostWithManyHeldInstancesPrecedesOneWithASingleLoss() {
        leased("h1", "api/1");
        expire(leased("h1", "api/2"));
        expire(leased("h2", "web/1", "web/2", "web/3", "web/4"));

        assertThat(hosts()).extracting(FleetHost::getHost).containsExactly("h2", "h1");
    }

    @Test
    void checkFailsOnlyWhileACheckerRunsIt() {
        String check = "{\"type\":\"tcp\"}";
        register(
                instance("db/1", "h")
                        .putMetadata(Check.METADATA_KEY, check)
                        .putMetadata(
                                CheckResult.METADATA_KEY,
                                CheckResult.of(new CheckProblem("timeout"), "alpha")
                                        .toJson()),
                0);
        assertThat(summary().getCounts())
                .extracting(InstanceCounts::getFailingChecks, InstanceCounts::getIdleChecks)
                .containsExactly(0, 1);

        leased("h", SystemNames.NAMESPACE + "/" + CheckerNames.service(Check.groupOf(check)) + "/alpha");

        assertThat(summary().getCounts())
                .extracting(InstanceCounts::getFailingChecks, InstanceCounts::getIdleChecks)
                .containsExactly(1, 0);
        assertThat(names(query().setChecked(true))).containsExactly("db");
    }

    @Test
    void reportsOfKeepersAreLossesWhileTheInstanceIsMissing() {
        leased("h", "web/1", "web/2", "web/3", "web/4");
        deregister("web/1");
        Stream.of("web/1", "web/2", "web/3", "web/4").forEach(name -> report(name, "gave_up"));
        deregister("web/2");
        report("web/3", "start_microservices_stopped_outside_muster_after");
        deregister("web/3");

        assertThat(losses(ListLossesRequest.newBuilder()))
                .extracting(loss -> loss.getKey().getId(), LostInstance::getHost, LostInstance::getCause)
                .containsExactly(tuple("1", "h", "web: exit 1"), tuple("2", "h", "web: exit 1"));
    }

    @Test
    void firstCrashOfATechnicalUnitIsALoss() {
        leased("h", "web/1");
        deregister("web/1");
        report("web/1", "process_pid_is_not_alive");
        report("web/1", "process_pid_is_not_alive_add_to_restart_list");
        report("web/1", "start_technical_processes_stopped_outside_muster_before");

        assertThat(losses(ListLossesRequest.newBuilder()))
                .extracting(LostInstance::getReason)
                .containsExactly(ExplanationReason.EXPLANATION_REASON_RESTARTING);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "memory_error_with_restart_before",
                "memory_error_with_restart_after",
                "memory_error_without_restart",
                "routes_kept_back"
            })
    void otherIncidentNeitherCausesNorTakesBackALoss(String kind) {
        leased("h", "web/1");
        deregister("web/1");
        report("web/1", kind);
        assertThat(losses(ListLossesRequest.newBuilder())).isEmpty();

        report("web/1", "start_microservices_stopped_outside_muster_before");
        report("web/1", kind);

        assertThat(losses(ListLossesRequest.newBuilder()))
                .extracting(LostInstance::getReason)
                .containsExactly(ExplanationReason.EXPLANATION_REASON_RESTARTING);
    }

    @Test
    void lostKeeperIsTheReasonForItsInstances() {
        long session = Replicas.opened(replica, 10_000);
        BatchRequest.Builder batch = BatchRequest.newBuilder();
        Stream.of("web/1", "muster/keeper/h")
                .forEach(name -> batch.addChangesBuilder().getRegisterBuilder().setInstance(instance(name, "h")));
        run(Command.newBuilder()
                .setSession(session)
                .setGeneration(1)
                .setSequence(1)
                .setBatch(batch));
        expire(session);
        report("web/1", "deployed");

        assertThat(losses(ListLossesRequest.newBuilder().setService("web")))
                .extracting(LostInstance::getReason)
                .containsExactly(ExplanationReason.EXPLANATION_REASON_KEEPER_LOST);
    }

    @Test
    void callerLearnsNothingOfServicesThatItMayNotRead() {
        leased("hidden", "secret/vault/1");
        expire(leased("h", "secret/vault/2", "web/1", "api/1"));
        AccessRule.Builder rule = AccessRule.newBuilder().setNamespace("default");
        access(ChangeAccessRequest.newBuilder()
                .setSetRole(AccessRole.newBuilder()
                        .setName("web")
                        .addRules(rule.clone().setName("*").addPermissions(Permission.PERMISSION_READ))
                        .addRules(rule.clone().setName("web").addPermissions(Permission.PERMISSION_REGISTER))));
        access(ChangeAccessRequest.newBuilder()
                .setSetPrincipal(Principal.newBuilder().setName("bob").addRoles("web")));
        access(ChangeAccessRequest.newBuilder()
                .setSetPrincipal(Principal.newBuilder().setName("root").addRoles("operator")));
        access(ChangeAccessRequest.newBuilder()
                .setAddCredential(PrincipalCredential.newBuilder()
                        .setPrincipal("root")
                        .setCredential(Credential.newBuilder().setId("c").setCertificate("root"))));
        access(ChangeAccessRequest.newBuilder()
                .setSetPrincipal(Principal.newBuilder().setName("anonymous")));
        identity = "root";
        assertThat(summary().getMayOperate()).isTrue();
        identity = "bob";
        assertThat(summary().getMayOperate()).isFalse();

        assertThat(services(query()).getServicesList())
                .extracting(FleetService::getService, FleetService::getMayChange)
                .containsExactly(tuple("api", false), tuple("web", true));
        assertThat(summary().getNamespacesTotal()).isOne();
        assertThat(summary().getGroupsList())
                .extracting(LossGroup::getLost, LossGroup::getMayChange, LossGroup::getPermitted)
                .containsExactly(tuple(2, false, 1));
        assertThat(hosts()).extracting(FleetHost::getHost).containsExactly("h");
        assertThat(names(query().setSearch("hidden"))).isEmpty();
        assertThat(read(FleetCountsSnapshot::of).services()).hasSize(2);
        assertThat(read(FleetCountsSnapshot::of).hosts())
                .extracting(FleetCountsSnapshot.Row::name)
                .containsExactly("h");
        assertThat(read(FleetCountsSnapshot::ofAll).services()).hasSize(3);
        assertThatThrownBy(() -> read(view -> LaneList.answer(
                        view,
                        ListLanesRequest.newBuilder()
                                .setNamespace("secret")
                                .setService("vault")
                                .build())))
                .hasMessageContaining("lacks the permission READ");
        assertThatThrownBy(() -> acknowledge("api/1", 0)).hasMessageContaining("lacks the permission REGISTER");
        acknowledge("web/1", 0);
        assertThat(names(query())).containsExactly("api");
    }

    @Test
    void namesHaveOneNaturalOrder() {
        List<String> names = List.of(
                "",
                "10.0.9.2",
                "10.0.9.10",
                "10.0.10.1",
                "a",
                "a-1",
                "a1",
                "a1-",
                "a1b",
                "a2",
                "a01",
                "a10",
                "a19",
                "a100",
                "ab");
        for (int i = 0; i < names.size(); i++) {
            for (int k = 0; k < names.size(); k++) {
                assertThat(Integer.signum(SortKey.compareNames(names.get(i), names.get(k))))
                        .as("%s, %s", names.get(i), names.get(k))
                        .isEqualTo(Integer.compare(i, k));
            }
        }
    }

    private void access(ChangeAccessRequest.Builder change) {
        run(Command.newBuilder().setChangeAccess(change));
    }

    private static ListFleetServicesRequest.Builder query() {
        return ListFleetServicesRequest.newBuilder();
    }

    private List<String> names(ListFleetServicesRequest.Builder request) {
        return services(request).getServicesList().stream()
                .map(FleetService::getService)
                .toList();
    }
}
