// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.cli.FakeCluster;
import dev.muster.cli.Shell;
import dev.muster.cli.Shell.Run;
import dev.muster.cli.TestRegistry;
import dev.muster.client.Endpoint;
import dev.muster.client.EventQuery;
import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.ServiceInstance;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class ServicesWriteTest {
    @RegisterExtension
    private final TestRegistry registry = TestRegistry.shared();

    private final Shell shell = registry.shell();
    /** For failures that one node does not have. */
    private final Shell failing = new Shell();

    private final String key = registry.namespace + "/orders/orders-1";

    @Test
    void everythingAnInstanceSaysOfItselfIsRegistered() {
        shell.run(
                "services",
                "register",
                "orders/orders-1",
                "--endpoint",
                "main=grpc://10.0.0.5:8080",
                "--endpoint",
                "http://[2001:db8::1]:80",
                "--zone",
                "eu-1",
                "--weight",
                "7",
                "--version",
                "1.4.2",
                "--metadata",
                "tier=gold",
                "--metadata",
                "note=a=b,c",
                "--status",
                "starting");
        assertThat(listed())
                .isEqualTo(ServiceInstance.of("orders", "orders-1")
                        .namespace(registry.namespace)
                        .listing(listed().listing())
                        .endpoint(new Endpoint("main", "grpc", "10.0.0.5", 8080))
                        .endpoint(new Endpoint("http", "http", "2001:db8::1", 80))
                        .zone("eu-1")
                        .weight(7)
                        .version("1.4.2")
                        .metadata(Map.of("tier", "gold", "note", "a=b,c"))
                        .status(InstanceStatus.STARTING));
    }

    @Test
    void registrationIsShownInEachFormat() {
        assertThat(register("table").data())
                .isEqualTo("registered %s: incarnation %d, revision %d\n".formatted(key, incarnation(), revision()));
        assertThat(register("simple").data()).isEqualTo(incarnation() + "\t" + revision() + "\n");
        Run run = register("json");
        assertThat(run.data()).isEqualTo("""
                {
                  "namespace": "%s",
                  "service": "orders",
                  "id": "orders-1",
                  "revision": %d,
                  "epochId": "%016x",
                  "epochOrdinal": 1,
                  "incarnation": %d
                }
                """.formatted(registry.namespace, revision(), epochId(), incarnation()));
        assertThat(run.exitCode()).isZero();
    }

    @Test
    void deregistrationIsShownInEachFormat() {
        register("table");
        assertThat(shell.run("services", "deregister", "orders/orders-1").data())
                .isEqualTo("deregistered " + key + ": revision " + lastEvent() + "\n");
        register("table");
        assertThat(shell.run("services", "deregister", "orders/orders-1", "--incarnation", "1")
                        .exitCode())
                .isEqualTo(4);
        assertThat(shell.run(
                                "services",
                                "deregister",
                                "orders/orders-1",
                                "--incarnation=" + incarnation(),
                                "-w",
                                "simple")
                        .data())
                .isEqualTo(lastEvent() + "\n");
        register("table");
        assertThat(shell.run("services", "deregister", "orders/orders-1", "-w", "json")
                        .data())
                .isEqualTo("""
                        {
                          "namespace": "%s",
                          "service": "orders",
                          "id": "orders-1",
                          "revision": %d,
                          "epochId": "%016x",
                          "epochOrdinal": 1
                        }
                        """.formatted(registry.namespace, lastEvent(), epochId()));
        assertThat(lookup().instances()).isEmpty();
    }

    @Test
    void updateChangesOnlyWhatIsGiven() {
        register("table");
        assertThat(update("--status", "draining").data())
                .isEqualTo("updated " + key + ": revision " + revision() + "\n");
        assertThat(listed().weight()).isEqualTo(100);

        assertThat(update("--weight", "0", "--if-revision", "1").messages()).endsWith("[CONFLICT]\n");
        update("--weight", "0", "--metadata", "a=b", "--if-revision=" + revision());
        assertThat(listed().metadata()).isEqualTo(Map.of("a", "b"));

        assertThat(update("--clear-metadata", "--incarnation", "1").messages()).endsWith("[CONFLICT]\n");
        update("--clear-metadata", "--incarnation=" + incarnation());
        assertThat(listed().metadata()).isEmpty();
        assertThat(listed().weight()).isZero();
        assertThat(listed().status()).isEqualTo(InstanceStatus.DRAINING);
    }

    @Test
    void instanceWithACheckBeginsAsStarting() {
        registerWithCheck("http=api:/health?a=b:c", "--check=every=5s");

        assertThat(listed().status()).isEqualTo(InstanceStatus.STARTING);
        assertThat(listed().metadata())
                .containsEntry("muster.check", "{\"http\":\"api\",\"path\":\"/health?a=b:c\",\"every\":\"5s\"}");
    }

    @Test
    void checkThatNoCheckerWouldRunIsInvalid() {
        assertThat(registerWithCheck("tcp=sql", "--zone=a").messages()).startsWith("--check tcp: \"sql\" (expected: ");
        assertThat(registerWithCheck("http=http://h/health", "--zone=a").messages())
                .contains("not an address");
        assertThat(registerWithCheck("tcp=api", "--hold").messages()).startsWith("--check: only without --hold");
    }

    private Run registerWithCheck(String check, String option) {
        return shell.run(
                "services", "register", "orders/orders-1", "--endpoint=api=http://h:1", "--check", check, option);
    }

    @Test
    void callerThatMayNotReadIsWarnedOnlyWithARevision() {
        try (TestRegistry own = TestRegistry.own()) {
            Shell caller = own.shell();
            caller.run("services", "register", "db/a", "--endpoint=tcp://h:1");
            caller.run("access", "set-role", "blind", "register,operate:*/*");
            caller.run("access", "grant", "script", "blind");
            caller.environment.put(
                    "MUSTER_TOKEN",
                    caller.run("access", "token", "script").data().strip());
            assertThat(caller.run("access", "restrict").exitCode())
                    .as(caller.messages::toString)
                    .isZero();

            Run run = caller.run("services", "update", "db/a", "--metadata", "a=b");

            assertThat(run.exitCode()).isZero();
            assertThat(run.messages()).isEmpty();
            assertThat(caller.run("services", "update", "db/a", "--metadata", "a=c", "--if-revision", "1")
                            .messages())
                    .contains("without the permission read");
        }
    }

    @Test
    void updateOfNothingIsInvalid() {
        Run nothing = shell.run("services", "update", "orders/orders-1");
        assertThat(nothing.exitCode()).isEqualTo(3);
        assertThat(nothing.messages())
                .isEqualTo(
                        "nothing to change (expected: --status, --weight, --metadata, --remove-metadata or --clear-metadata)\n");
        assertThat(shell.run("services", "update", "o/1", "--metadata", "a=b", "--clear-metadata")
                        .exitCode())
                .isEqualTo(3);
    }

    @Test
    void registrationWithoutWeightIsInvalid() {
        Run run = shell.run("services", "register", "orders/orders-1", "--endpoint", "grpc://h:1", "--weight", "0");
        assertThat(run.exitCode()).isEqualTo(3);
        assertThat(run.messages()).startsWith("weight of orders/orders-1: 0 (expected: 1 to 65535");
    }

    @Test
    void timeToLiveNeedsALease() {
        Run run = shell.run("services", "register", "orders/orders-1", "--endpoint", "grpc://h:1", "--ttl", "5s");
        assertThat(run.exitCode()).isEqualTo(3);
        assertThat(run.messages()).isEqualTo("--ttl: only with --hold (without it there is no lease)\n");
    }

    @Test
    void refusalIsToldWithItsReason() {
        Run run = update("--weight", "1");
        assertThat(run.exitCode()).isEqualTo(4);
        assertThat(run.data()).isEmpty();
        assertThat(run.messages()).contains(key).endsWith(" [NOT_FOUND]\n").hasLineCount(1);
    }

    @Test
    void unknownFateIsNeverCalledAFailureOnly() {
        failing.muster.refusal = new MusterException(Reason.UNKNOWN_OUTCOME, Fate.UNKNOWN, "the answer was lost");
        Run run = failing.run("services", "deregister", "orders/orders-1");
        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.messages())
                .isEqualTo("the answer was lost [UNKNOWN_OUTCOME]; it may have been executed: check with"
                        + " 'muster services get' or 'muster status' before trying again\n");
    }

    @Test
    void writeWithoutALeaderSaysWhoIsThere() {
        failing.muster.refusal = FakeCluster.unavailable("no leader within 5000 ms");
        failing.muster.cluster.status.add(FakeCluster.follower("b", 7450));
        Run run = failing.run("services", "deregister", "orders/orders-1");
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.messages())
                .isEqualTo(
                        "no leader within 5000 ms [UNAVAILABLE]: see who leads with 'muster status', then try again\n");
    }

    @Test
    void writeWithNobodyThereSaysWhatToDo() {
        failing.muster.refusal = FakeCluster.unavailable("no leader within 5000 ms");
        failing.muster.cluster.status.add(FakeCluster.down(7440));
        Run run = failing.run("services", "deregister", "orders/orders-1", "--endpoints", "127.0.0.1:7440");
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.messages())
                .startsWith(
                        "cannot reach any of 127.0.0.1:7440 (--endpoints): connection refused; check that a node runs there");
    }

    private Run register(String format) {
        return shell.run("services", "register", "orders/orders-1", "--endpoint", "grpc://h:1", "-w", format);
    }

    private Run update(String... options) {
        return shell.run(Stream.concat(Stream.of("services", "update", "orders/orders-1"), Stream.of(options))
                .toArray(String[]::new));
    }

    private LookupResult lookup() {
        return registry.client.lookup(LookupQuery.of("orders").withNotServing());
    }

    private ServiceInstance listed() {
        return lookup().instances().get(0);
    }

    private long incarnation() {
        return listed().listing().incarnation();
    }

    private long revision() {
        return listed().listing().modifyRevision();
    }

    private long epochId() {
        return lookup().position().epochId();
    }

    /** Returns the revision of the last event in the namespace of this test. */
    private long lastEvent() {
        return registry.client
                .events()
                .list(EventQuery.all().namespace(registry.namespace).newestFirst(true))
                .findFirst()
                .orElseThrow()
                .revision();
    }
}
