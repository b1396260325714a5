// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.cli.Shell;
import dev.muster.cli.Shell.Run;
import dev.muster.cli.TestRegistry;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each keeper is a session that registers what a keeper does. All units are instances of the service shop. */
final class KeeperMaintenanceTest {
    private static final String COVER = "maintenance start --yes --aliases --host ";

    @RegisterExtension
    private final TestRegistry registry = TestRegistry.own();

    private final Shell shell = registry.shell();
    private final List<MusterClient> sessions = new ArrayList<>();

    @AfterEach
    void closeSessions() {
        sessions.forEach(MusterClient::close);
    }

    @Test
    void unitsAreNamedWithoutAliasesAndCoveredWithThem() {
        new Keeper("web-1", "10.0.0.5,2001:db8::5").unit("a", "10.0.0.5").unit("b", "2001:db8::5");
        new Keeper("web-2", "10.0.0.6").unit("c", "10.0.0.6");

        Run plain = run("maintenance start --host WEB-1");
        assertThat(plain.exitCode()).isZero();
        assertThat(plain.messages())
                .contains("unit default/shop/a of keeper web-1 stays in service; cover it with --aliases", "shop/b")
                .doesNotContain("shop/c");

        for (int i = 0; i < 2; i++) {
            Run covering = run("maintenance start --host web-1 --aliases --require-instances");
            assertThat(covering.data()).contains("(also 10.0.0.5, 2001:db8::5)", "2 instances");
            assertThat(covering.messages()).isEmpty();
        }
        assertThat(serving()).containsExactly("c");
        run("maintenance end --host web-1");
        assertThat(serving()).hasSize(3);

        run(COVER + "10.0.0.5");
        assertThat(serving()).as("an address denotes its keeper").containsExactly("c");
    }

    @Test
    void loopbackAndUnitsWithoutAProcessNeedTheCommandThatTheWarningNames() {
        new Keeper("web-1", "127.0.0.1,localhost")
                .unit("a", "127.0.0.1")
                .unit("b", "localhost")
                .unit("db", "10.0.0.9");
        String instance = " --namespace default --instance shop/db";

        assertThat(run(COVER + "web-1").messages())
                .contains("127.0.0.1, because each host has", "localhost, because each host has")
                .contains("no unit with a process there; cover it with 'muster maintenance start" + instance + "'");
        assertThat(serving()).hasSize(3);

        run("maintenance start" + instance);
        assertThat(serving()).containsExactly("a", "b");
        assertThat(run(COVER + "web-1").messages()).doesNotContain("shop/db");
        assertThat(run("maintenance end --host web-1").messages())
                .contains("end it with 'muster maintenance end" + instance + "'");
    }

    @Test
    void addressOfTwoKeepersIsNotCovered() {
        new Keeper("web-1", "10.0.0.1,10.0.0.2").unit("a", "10.0.0.1").unit("b", "10.0.0.2");
        new Keeper("web-2", "10.0.0.1");
        new Keeper("web-3", "10.0.0.2").unit("c", "10.0.0.2");

        assertThat(run(COVER + "web-1").messages())
                .contains("10.0.0.1, because keeper web-2 uses it", "10.0.0.2, because keeper web-3 uses it");
        assertThat(run(COVER + "web-3").messages()).contains("unit default/shop/c of keeper web-3 stays in service");
        assertThat(serving()).hasSize(3);
    }

    @Test
    void endReleasesAllThatWasStartedAlthoughAnAddressHasMoved() {
        Keeper first = new Keeper("web-1", "10.0.0.5").unit("a", "10.0.0.5");
        run(COVER + "web-1");
        first.session.close();
        new Keeper("web-2", "10.0.0.5,10.0.0.6").unit("b", "10.0.0.5").unit("c", "10.0.0.6");

        assertThat(run(COVER + "web-2").messages()).contains("shop/b", "part of the maintenance of host web-1");
        run("maintenance end --host web-2");
        assertThat(serving()).as("web-1 is still in maintenance").containsExactly("c");

        new Keeper("web-1", "10.0.0.7").unit("a", "10.0.0.7");
        run(COVER + "web-1");
        assertThat(serving()).containsExactly("c");
        run("maintenance end --host web-1");
        assertThat(serving()).hasSize(3);
        assertThat(registry.client.maintenance().list()).isEmpty();
    }

    @Test
    void addressesBeyondTheLimitOfNamesAreNamed() {
        new Keeper(
                        "web-1",
                        IntStream.rangeClosed(10, 25)
                                .mapToObj(i -> "10.0.0." + i)
                                .collect(Collectors.joining(",")))
                .unit("a", "10.0.0.25");

        Run run = run(COVER + "web-1");

        assertThat(run.exitCode()).isZero();
        assertThat(run.messages()).contains("shop/a", "at most 16 names");
    }

    @Test
    void registryWithTooManyServicesIsNotTakenForOneWithoutUnits() {
        new Keeper("web-1", "10.0.0.5").unit("a", "10.0.0.5");

        assertThat(UnitCoverage.find(registry.client, List.of("web-1"), 1)
                        .orElseThrow()
                        .missed(false))
                .singleElement()
                .asString()
                .contains("not known");
    }

    @Test
    void callerThatMayNotReadKeepersStartsWithAWarning() {
        run("access set-role narrow read,operate:default/* operate:*/*");
        run("access grant script narrow");
        shell.environment.put("MUSTER_TOKEN", run("access token script").data().strip());
        assertThat(run("access restrict").exitCode()).isZero();

        Run run = run(COVER + "web-1");

        assertThat(run.exitCode()).as(run.messages()).isZero();
        assertThat(run.messages()).contains("not known whether units of a keeper");
    }

    @Test
    void keepWarnsThatItDoesNotCountTheNodeOfTheHost() {
        new Keeper("web-1", "127.0.0.1").unit("a", "127.0.0.1");
        new Keeper("web-2", "10.0.0.6").unit("b", "10.0.0.6");
        new Keeper("web-3", "10.0.0.7").unit("c", "10.0.0.7");

        Run withNode = run("maintenance start --host 127.0.0.1 --keep 1");
        Run withoutNode = run("maintenance start --host 10.0.0.6 --keep 1");

        assertThat(withNode.messages()).contains("this host runs node", "--keep and --wait do not count");
        assertThat(withoutNode.messages()).isEmpty();
        assertThat(serving()).containsExactly("c");
    }

    private Run run(String line) {
        return shell.run(line.split(" "));
    }

    private List<String> serving() {
        return registry.client.lookup("shop").instances().stream()
                .map(ServiceInstance::id)
                .toList();
    }

    private final class Keeper {
        final MusterClient session = MusterClient.connect(registry.server.endpoint());

        Keeper(String name, String addresses) {
            sessions.add(session);
            ServiceInstance own =
                    ServiceInstance.of("keeper", name).namespace("muster").endpoint("control", name, 1);
            var _ = session.register(own.metadata("addresses", addresses));
        }

        Keeper unit(String id, String host) {
            var _ = session.register(ServiceInstance.of("shop", id).endpoint("http", host, 80));
            return this;
        }
    }
}
