// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.cli.InProcessCli;
import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckProblem;
import dev.muster.config.check.CheckResult;
import dev.muster.config.system.SystemNames;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code muster doctor} says about health checks. The test writes what checkers would. */
@ClusterTest(embedded = true, nodes = 1)
@Tag("system")
final class DiagnosisTest {
    @Test
    void doctorNamesTenInstancesAndFirstThoseWhoseCheckersHaveAProblem(TestCluster cluster, @TempDir Path empty) {
        MusterClient client = cluster.client();
        client.register(instance("checker.default", "alpha").namespace(SystemNames.NAMESPACE));
        CheckResult refused = CheckResult.of(CheckProblem.REFUSED, "alpha");
        IntStream.range(0, 10).forEach(number -> client.writeDirect(checked("a" + number, refused)));
        client.writeDirect(checked("b", refused.overruled("beta")));
        client.writeDirect(checked("c", CheckResult.of(CheckProblem.NOT_ALLOWED, "alpha")));

        Map<String, String> host = Map.of(
                "MUSTER_CONFIG", empty.resolve("muster.yaml").toString(), "MUSTER_KEEPER_DATA", empty.toString());
        assertThat(InProcessCli.run(
                                host, "doctor", "--endpoints", cluster.node(1).endpoint())
                        .out())
                .contains(
                        "warning: default/db/b: its check fails for one checker",
                        "warning: default/db/c: its check does not run (not allowed",
                        "note: default/db/a7: its check fails (refused",
                        "these are 10 of 12 health checks")
                .doesNotContain("default/db/a8");
    }

    private static Change checked(String id, CheckResult result) {
        return Change.register(instance("db", id)
                .metadata(Check.METADATA_KEY, "{\"tcp\":\"sql\"}")
                .metadata(CheckResult.METADATA_KEY, result.toJson()));
    }

    private static ServiceInstance instance(String service, String id) {
        return ServiceInstance.of(service, id).endpoint("sql", "127.0.0.1", 5432);
    }
}
