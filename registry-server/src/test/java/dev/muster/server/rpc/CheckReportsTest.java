// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.config.check.Check;
import dev.muster.config.check.CheckProblem;
import dev.muster.config.check.CheckResult;
import dev.muster.config.check.CheckerNames;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.ExpireLeases;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.check.CheckCensus;
import dev.muster.server.metrics.MetricsFormat;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.Endpoint;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.Moment;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Status;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What explanations, metrics and warnings say about health checks. The test writes what checkers would. */
final class CheckReportsTest {
    private static final String CHECK = "{\"tcp\":\"sql\"}";
    private static final CheckResult TIMEOUT = CheckResult.of(CheckProblem.TIMEOUT, "alpha");
    private static final String UNATTENDED =
            "; no checker of the group default runs its check, so its status stays as it is";

    private final TestNode node = TestNode.leader();
    private final CheckCensus census = new CheckCensus(node.replica::state);

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void resultIsExplainedAlsoForThePastAndAfterARemoval() {
        register("muster/checker.default/alpha", Status.STATUS_UP, 0, Map.of());
        checked("a", Status.STATUS_DOWN, TIMEOUT.confirmed("beta"));
        Moment then =
                Moment.newBuilder().setRevision(node.replica.state().revision()).build();
        String text = explain(lookup("a"));
        assertThat(text).contains("its status is down").endsWith("; its check fails (timeout, seen by alpha and beta)");

        deregister("default/db/a");
        deregister("muster/checker.default/alpha");

        assertThat(explain(lookup("a").setAt(then))).isEqualTo(text);
        assertThat(explain(lookup("a"))).endsWith("the last result of its check was: timeout, seen by alpha and beta");
    }

    @Test
    void checkIsUnattendedUnlessACheckerOfItsGroupAndServiceIsUp() {
        register("default/db/a", Status.STATUS_UP, 0, Map.of(Check.METADATA_KEY, CHECK));
        register("muster/checker.dmz/alpha", Status.STATUS_UP, 0, Map.of());
        register("muster/checker.default/beta", Status.STATUS_UP, 0, Map.of(CheckerNames.SERVICES, "default/web"));
        register("muster/checker.default/gamma", Status.STATUS_STARTING, 0, Map.of());

        assertThat(explain(lookup("a"))).endsWith(UNATTENDED);
        assertThat(metrics()).containsExactly("muster_checkers 2.0", checks("unattended"));
        assertThat(census.warnings())
                .singleElement()
                .asString()
                .startsWith("1 health check does not run (group default): no checker");

        register("muster/checker.default/gamma", Status.STATUS_UP, 0, Map.of(CheckerNames.SERVICES, "*/d*"));

        assertThat(explain(lookup("a"))).doesNotContain("check");
        assertThat(metrics()).containsExactly("muster_checkers 3.0", checks("passing"));
        assertThat(census.warnings()).isEmpty();
    }

    @Test
    void checkersThatOnlyTheExpiryBudgetKeepsListedRunNothing() {
        register("default/db/a", Status.STATUS_UP, 0, Map.of(Check.METADATA_KEY, CHECK));
        ExpireLeases.Builder all = ExpireLeases.newBuilder();
        for (int i = 0; i < 10; i++) {
            long lease = lease();
            all.addLeases(lease);
            register("muster/checker.default/c" + i, Status.STATUS_UP, lease, Map.of());
        }

        node.replica
                .submit(Command.newBuilder()
                        .setStamp(Stamp.newBuilder().setNode("node-1").setPrincipal("node-1"))
                        .setExpireLeases(all)
                        .build())
                .join();

        assertThat(node.replica.state().leases().heldCount()).isPositive();
        assertThat(explain(lookup("a"))).endsWith(UNATTENDED);
    }

    @Test
    void explanationSaysWhyNoCheckerCanRunACheck() {
        register("default/db/a", Status.STATUS_UP, 0, Map.of(Check.METADATA_KEY, CHECK.replace("sql", "web")));
        register("default/db/b", Status.STATUS_UP, lease(), Map.of(Check.METADATA_KEY, CHECK));

        assertThat(explain(lookup("a"))).contains("its check is invalid: tcp: \"web\" (expected: ");
        assertThat(explain(lookup("b"))).endsWith("nobody runs its check, because it has a lease");
        assertThat(metrics()).containsExactly(checks("unattended"));
    }

    @Test
    void resultThatWaitsIsExplainedAndWarnedOf() {
        register("muster/checker.default/alpha", Status.STATUS_UP, 0, Map.of());
        checked("a", Status.STATUS_UP, TIMEOUT.waiting());
        checked("b", Status.STATUS_UP, TIMEOUT.waiting());

        assertThat(explain(lookup("a")))
                .contains("its check fails (timeout, seen by alpha, waiting): most hosts")
                .endsWith("for up to 60 s");
        assertThat(census.warnings())
                .singleElement()
                .asString()
                .startsWith("2 health checks fail, but their instances stay up (group default): most hosts");

        deregister("muster/checker.default/alpha");

        assertThat(explain(lookup("a"))).contains("(timeout, seen by alpha);").endsWith(UNATTENDED);
        assertThat(census.warnings()).singleElement().asString().contains("no checker is responsible");

        register("muster/checker.default/alpha", Status.STATUS_UP, 0, Map.of());
        checked("a", Status.STATUS_DOWN, TIMEOUT);
        checked("b", Status.STATUS_UP, TIMEOUT.waiting().overruled("beta"));

        assertThat(census.warnings()).isEmpty();
    }

    @Test
    void validCheckThatACheckerCallsInvalidNeedsANewerChecker() {
        register("muster/checker.default/alpha", Status.STATUS_UP, 0, Map.of());
        checked("a", Status.STATUS_UP, CheckResult.of(CheckProblem.INVALID, "alpha"));

        assertThat(explain(lookup("a"))).endsWith("the checker alpha does not know a key of it: upgrade that checker");
    }

    @Test
    void countsFollowChangesAndRemovals() {
        register("muster/checker.default/alpha", Status.STATUS_UP, 0, Map.of());
        checked("a", Status.STATUS_DOWN, TIMEOUT);
        checked("b", Status.STATUS_UP, TIMEOUT.overruled("beta"));
        checked("c", Status.STATUS_UP, CheckResult.of(CheckProblem.NOT_ALLOWED, "alpha"));
        assertThat(metrics())
                .containsExactly("muster_checkers 1.0", checks("disputed"), checks("failing"), checks("rejected"));
        assertThat(census.warnings()).singleElement().asString().contains("invalid or not allowed");

        register("default/db/a", Status.STATUS_STARTING, 0, Map.of(Check.METADATA_KEY, CHECK));
        register("default/db/b", Status.STATUS_UP, 0, Map.of("note", Check.METADATA_KEY));
        deregister("default/db/c");

        assertThat(metrics()).containsExactly("muster_checkers 1.0", checks("pending"));
        assertThat(census.warnings()).isEmpty();
    }

    private static String checks(String state) {
        return "muster_checks{state=\"" + state + "\"} 1.0";
    }

    /** The series about checks that are not 0. */
    private Stream<String> metrics() {
        return new String(node.metrics.page().render(MetricsFormat.accepted("")).body(), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith("muster_check") && !line.endsWith(" 0.0"));
    }

    private static LookupRequest.Builder lookup(String id) {
        return LookupRequest.newBuilder().setService("db").setId(id);
    }

    private String explain(LookupRequest.Builder request) {
        return node.registry().explain(request.build()).getInstances(0).getExplanation();
    }

    private long lease() {
        return node.leases()
                .grant(GrantLeaseRequest.newBuilder().setTtlMillis(600_000).build())
                .getLease();
    }

    private void checked(String id, Status status, CheckResult result) {
        register(
                "default/db/" + id,
                status,
                0,
                Map.of(Check.METADATA_KEY, CHECK, CheckResult.METADATA_KEY, result.toJson()));
    }

    private void register(String name, Status status, long lease, Map<String, String> metadata) {
        Endpoint.Builder sql = Endpoint.newBuilder()
                .setName("sql")
                .setProtocol("tcp")
                .setHost("127.0.0.1")
                .setPort(5432);
        Instance.Builder instance = Instance.newBuilder()
                .setKey(key(name))
                .addEndpoints(sql)
                .setStatus(status)
                .putAllMetadata(metadata);
        node.registry()
                .register(RegisterRequest.newBuilder()
                        .setInstance(instance)
                        .setLease(lease)
                        .build());
    }

    private void deregister(String name) {
        node.registry()
                .deregister(DeregisterRequest.newBuilder().setKey(key(name)).build());
    }

    private static InstanceKey key(String name) {
        String[] parts = name.split("/", -1);
        return InstanceKey.newBuilder()
                .setNamespace(parts[0])
                .setService(parts[1])
                .setId(parts[2])
                .build();
    }
}
