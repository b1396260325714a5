// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.config.check.Check;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.ExpireLeases;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.metrics.MetricsFormat;
import dev.muster.server.replica.Replicas;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.EndMaintenanceRequest;
import dev.muster.v1.Explanation;
import dev.muster.v1.Instance;
import dev.muster.v1.ListServicesRequest;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.MaintenanceScope;
import dev.muster.v1.Metadata;
import dev.muster.v1.Moment;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Result;
import dev.muster.v1.ServiceSummary;
import dev.muster.v1.StartMaintenanceRequest;
import dev.muster.v1.Status;
import dev.muster.v1.UpdateRequest;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What explanations, metrics and the list of services say about maintenance, and about values that an operator has set. */
final class MaintenanceReportsTest {
    private static final MaintenanceScope HOST =
            MaintenanceScope.newBuilder().setHost("h1").build();
    private static final String CHECK = "{\"tcp\":\"http\"}";

    private final TestNode node = TestNode.leader();
    private final long lease = Replicas.granted(node.replica, 600_000);

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void maintenanceIsExplainedWithTheOwnStatus() {
        register(instance("web", "a", "h1").setStatus(Status.STATUS_DOWN), lease, 0);
        start(3_600_000);

        assertThat(explain("a").getExplanation())
                .matches("it is registered, but its status is draining; it is in the maintenance of host h1"
                        + " \\(\"kernel\", by alice, until [-0-9T:]+Z, not confirmed\\); its own status is down");
        assertThat(explain("a").getMaintenance().getScope()).isEqualTo(HOST);

        end();
        assertThat(explain("a").getExplanation()).endsWith("down (maintenance of host h1 has ended, by alice)");
        assertThat(explain("a").hasMaintenance()).isFalse();
    }

    @Test
    void pastIsNotExplainedByLaterMaintenance() {
        register(instance("web", "a", "h1"), lease, 0);
        register(instance("web", "b", "h1"), 0, 0);
        deregister(instance("web", "b", "h1"));
        start(0);
        Moment.Builder then =
                Moment.newBuilder().setRevision(node.replica.state().revision());
        end();
        start(3_600_000);

        assertThat(node.registry()
                        .explain(LookupRequest.newBuilder()
                                .setService("web")
                                .setAt(then)
                                .build())
                        .getInstancesList())
                .extracting(Explanation::getExplanation)
                .anyMatch(text -> text.contains("maintenance"))
                .noneMatch(text -> text.contains("until"));
    }

    @Test
    void endDuringMaintenanceIsExplainedAfterwards() {
        register(instance("web", "a", "h1"), lease, 0);
        register(instance("web", "b", "h1"), 0, 0);
        start(0);
        expire();
        deregister(instance("web", "b", "h1"));
        end();

        assertThat(explain("a").getExplanation())
                .endsWith(
                        "; that was during the maintenance of host h1 (\"kernel\", by alice, without an end, not confirmed)");
        assertThat(explain("b").getExplanation()).endsWith("; it left during maintenance");
    }

    @Test
    void valuesOfAnOperatorAreExplainedAfterANewRegistration() {
        Instance.Builder instance = instance("web", "a", "h1");
        long incarnation = register(instance, lease, 0);
        run(Command.newBuilder()
                .setUpdate(UpdateRequest.newBuilder()
                        .setKey(instance.getKey())
                        .setStatus(Status.STATUS_DRAINING)
                        .setWeight(7)
                        .setMetadata(Metadata.newBuilder().putEntries("team", "a"))));
        expire();
        register(instance, Replicas.granted(node.replica, 600_000), incarnation);

        assertThat(explain("a").getExplanation())
                .endsWith("; it was drained by alice, which its process cannot undo; its own status is up;"
                        + " an operator has changed its weight from 100 to 7; an operator has changed its metadata");
    }

    @Test
    void removedCheckIsExplained() {
        Instance.Builder instance = instance("web", "a", "h1").putMetadata(Check.METADATA_KEY, CHECK);
        register(instance, 0, 0);
        run(Command.newBuilder()
                .setUpdate(UpdateRequest.newBuilder().setKey(instance.getKey()).addRemoveMetadata(Check.METADATA_KEY)));

        assertThat(explain("a").getExplanation()).endsWith("; its check was removed by alice");
    }

    @Test
    void maintenanceImpairsNoServiceAndHidesNoTrouble() {
        register(instance("db", "a", "h1"), 0, 0);
        register(instance("web", "a", "h1"), 0, 0);
        register(instance("web", "b", "h2").setStatus(Status.STATUS_DOWN), 0, 0);
        start(0);

        assertThat(node.registry()
                        .listServices(ListServicesRequest.newBuilder()
                                .setImpaired(true)
                                .build())
                        .getServicesList())
                .extracting(ServiceSummary::getService)
                .containsExactly("web");
        assertThat(node.registry()
                        .explain(LookupRequest.newBuilder()
                                .setService("web")
                                .setLimit(1)
                                .build())
                        .getInstancesList())
                .extracting(Explanation::getId)
                .containsExactly("b");
    }

    @Test
    void metricsCountWhatMaintenanceAccountsFor() {
        Instance.Builder keeper = instance("keeper", "h1", "h1");
        keeper.getKeyBuilder().setNamespace("muster");
        register(keeper, lease, 0);
        register(instance("web", "a", "h1"), lease, 0);
        register(instance("web", "b", "h2"), lease, 0);
        register(instance("db", "a", "h1").putMetadata(Check.METADATA_KEY, CHECK), 0, 0);
        start(0);
        expire();

        assertThat(metrics())
                .containsExactly(
                        "muster_checks{state=\"maintenance\"} 1.0",
                        "muster_maintenance_absent_instances 2.0",
                        "muster_maintenance_absent_keepers 1.0");

        register(keeper, 0, 0);
        assertThat(metrics()).endsWith("muster_maintenance_absent_instances 1.0");

        end();
        assertThat(metrics()).containsExactly("muster_checks{state=\"unattended\"} 1.0");
    }

    /** The series that are not 0. */
    private Stream<String> metrics() {
        return new String(node.metrics.page().render(MetricsFormat.accepted("")).body(), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.matches("muster_(checks|maintenance).*") && !line.endsWith(" 0.0"));
    }

    private Explanation explain(String id) {
        return node.registry()
                .explain(LookupRequest.newBuilder().setService("web").setId(id).build())
                .getInstances(0);
    }

    private static Instance.Builder instance(String service, String id, String host) {
        Instance.Builder instance = Replicas.instance(service, id).toBuilder();
        instance.getEndpointsBuilder(0).setHost(host);
        return instance;
    }

    private long register(Instance.Builder instance, long under, long supersedes) {
        RegisterRequest request = RegisterRequest.newBuilder()
                .setInstance(instance)
                .setLease(under)
                .setSupersedes(supersedes)
                .build();
        return run(Command.newBuilder().setRegister(RegistrationEncoder.of(request)))
                .getRegister()
                .getIncarnation();
    }

    private void deregister(Instance.Builder instance) {
        run(Command.newBuilder().setDeregister(DeregisterRequest.newBuilder().setKey(instance.getKey())));
    }

    private void expire() {
        run(Command.newBuilder().setExpireLeases(ExpireLeases.newBuilder().addLeases(lease)));
    }

    private void start(long millis) {
        run(Command.newBuilder()
                .setStartMaintenance(StartMaintenanceRequest.newBuilder()
                        .setScope(HOST)
                        .setReason("kernel")
                        .setDurationMillis(millis)));
    }

    private void end() {
        run(Command.newBuilder()
                .setEndMaintenance(EndMaintenanceRequest.newBuilder().setScope(HOST)));
    }

    private Result run(Command.Builder command) {
        return Replicas.done(node.replica, command.setStamp(Stamp.newBuilder().setPrincipal("alice")));
    }
}
