// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.cli.FakeCluster;
import dev.muster.cli.Shell;
import dev.muster.cli.Shell.Run;
import dev.muster.cli.TestRegistry;
import dev.muster.client.Change;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.Listing;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code muster services update} beside a process, a check and maintenance. */
final class OperatorUpdateTest {
    private static final ServiceInstance INSTANCE =
            ServiceInstance.of("orders", "o1").endpoint("tcp", "h", 1);
    private static final ServiceInstance CHECKED = INSTANCE.metadata("muster.check", "{\"tcp\":\"tcp\"}");
    private static final MaintenanceScope ORDERS = MaintenanceScope.service("orders");

    @RegisterExtension
    private final TestRegistry registry = TestRegistry.shared();

    private final Shell shell = registry.shell();
    private final Shell faked = new Shell();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "--metadata a=b",
                "--clear-metadata --if-revision REVISION",
                "--incarnation NUMBER",
                "--incarnation NUMBER --metadata a=b --remove-metadata c --weight 5"
            })
    void drainDuringMaintenanceOutlastsItAndTheProcess(String options) {
        try (Registration process = registry.client.register(INSTANCE)) {
            registry.client.maintenance().start(ORDERS, "");
            Run run = update("--status draining "
                    + options.replace("NUMBER", "" + process.incarnation())
                            .replace("REVISION", "" + listed().listing().modifyRevision()));
            registry.client.maintenance().end(ORDERS);
            process.status(InstanceStatus.UP);

            assertThat(run.messages()).isEmpty();
            assertThat(listed().status()).isEqualTo(InstanceStatus.DRAINING);
        }
    }

    /** Without a revision, a lease that has no session would take it for an update of its process. */
    @Test
    void incarnationIsSentWithARevision() {
        ServiceInstance listed = INSTANCE.listing(new Listing(9, 17, 800, 801, Instant.EPOCH));
        faked.muster.lookup = new LookupResult(FakeCluster.POSITION, Duration.ZERO, List.of(listed), true, 0, 0);
        faked.run("services", "update", "orders/o1", "--weight=5", "--incarnation=17");

        assertThat(faked.muster.asked)
                .last()
                .isEqualTo(
                        new Change.Update(INSTANCE.key(), InstanceUpdate.none().weight(5), 17, 801));
    }

    @Test
    void instanceInMaintenanceIsSaidToDrainStill() {
        registry.client.writeDirect(Change.register(INSTANCE));
        assertThat(update("--status up").messages()).isEmpty();
        registry.client.maintenance().start(ORDERS, "");
        Run run = update("--status up");
        registry.client.maintenance().end(ORDERS);

        assertThat(run.exitCode()).isZero();
        assertThat(run.messages()).startsWith("note: it still drains, because maintenance covers it");
    }

    @Test
    void removedCheckLeavesTheStatus() {
        registry.client.writeDirect(
                Change.register(CHECKED.metadata("a", "b").metadata("c", "d").status(InstanceStatus.DOWN)));
        assertThat(update("--remove-metadata muster.check --remove-metadata a").messages())
                .contains("its status stays", "--status up");
        assertThat(listed().metadata()).containsOnlyKeys("c");
        assertThat(listed().status()).isEqualTo(InstanceStatus.DOWN);

        registry.client.writeDirect(Change.register(CHECKED));
        assertThat(update("--metadata e=f --remove-metadata muster.check").messages())
                .isEmpty();
        assertThat(listed().metadata()).containsOnlyKeys("e");
    }

    @Test
    void statusThatACheckRevisesPointsToTheOthers() {
        registry.client.writeDirect(Change.register(CHECKED));
        assertThat(update("--status down").messages()).contains("'draining'");
        assertThat(update("--status up").messages()).contains("'starting'");
        assertThat(update("--status starting").messages()).isEmpty();
    }

    private Run update(String options) {
        return shell.run(("services update orders/o1 " + options).split(" "));
    }

    private ServiceInstance listed() {
        return registry.client
                .lookup(LookupQuery.of("orders").withNotServing())
                .instances()
                .get(0);
    }
}
