// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.InstanceStatus;
import dev.muster.keeper.unit.Unit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a keeper does at its start with missing files, invalid manifests and lost writes. */
final class StartupManifestLoaderTest {
    private VirtualHost host;

    @BeforeEach
    void host(@TempDir Path directory) throws IOException {
        host = new VirtualHost(directory);
        host.install("v1");
        host.write("secrets", "PASSWORD=example");
    }

    @AfterEach
    void end() throws IOException {
        host.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void unitStartsWhenItsSecretsArrive(int budget) throws IOException {
        host.delete("secrets");
        start("restart: {budget: " + budget + "}");
        host.run(20);
        assertThat(host.incidents()).anyMatch(incident -> incident.contains("/secrets"));
        host.write("secrets", "PASSWORD=example");
        host.run(31);

        assertThat(versions()).containsExactly("v1");
    }

    @Test
    void migrationWithoutABudgetIsRetriedAndBlocksNoOtherUnit() throws IOException {
        host.delete("secrets");
        host.define("b", "argv: [/bin/sleep, 900]", "after: [a]");
        start("restart: {budget: 0}\nbefore: [/bin/true]");
        host.run(3);
        assertThat(host.programsOf("b")).hasSize(1);
        host.write("secrets", "PASSWORD=example");
        host.run(35);

        assertThat(versions()).containsExactly("v1");
    }

    @Test
    void manifestsMayBeOnADiskThatIsMountedLater() throws IOException {
        start("");
        host.delete("manifests");
        host.reboot();
        host.run(2);
        assertThat(versions()).containsExactly("v1");

        host.write("manifests/.empty-mount-point");
        host.reboot();
        host.run(2);
        assertThat(versions()).isEmpty();
        define("v1", "");
        host.run(8);
        assertThat(versions()).containsExactly("v1");
    }

    @Test
    void applyDoesNotWaitForTheNextRetry() throws IOException {
        host.delete("secrets");
        start("restart: {backoff: 1h, most: 1h}");
        host.write("secrets", "PASSWORD=example");
        host.apply("a");
        host.run(2);

        assertThat(versions()).containsExactly("v1");
    }

    @Test
    void invalidFileLeavesTheUnitSupervisedAndListed() throws IOException {
        start("");
        List<VirtualHost.Program> before = host.programsOf("a");
        define("v1", "drian: 5s");
        host.startKeeper();
        host.run(1);

        assertThat(host.programsOf("a")).isEqualTo(before);
        assertThat(host.keeper.listed.get("a").status()).isEqualTo(InstanceStatus.UP);
        assertThat(host.keeper.units.fileProblem("a").orElseThrow()).contains("drian");
        assertThat(host.incidents()).singleElement().asString().startsWith("MANIFEST_INVALID");
        define("v1", "");
        host.apply("a");
        assertThat(host.keeper.units.fileProblem("a")).isEmpty();
    }

    @Test
    void newReleaseOnALateDiskStartsWhenTheOldOneIsGone() throws IOException {
        start("");
        define("v2", "");
        host.delete("v1");
        host.reboot();
        host.run(3);
        host.install("v2");
        host.run(37);

        assertThat(versions()).containsExactly("v2");
        assertThat(host.keeper.units.fileProblem("a")).isEmpty();
    }

    @Test
    void failedVersionStaysWithheldAcrossAnInvalidFileAndANewHostName() throws IOException {
        start("");
        host.define("a", "argv: [/bin/sleep, bad]");
        host.apply("a");
        host.run(10);
        host.define("a", "no manifest");
        host.startKeeper();
        host.define("a", "argv: [/bin/sleep, bad]");
        host.name = "beta";
        host.reboot();
        host.run(2);

        assertThat(versions()).containsExactly("v1");
        assertThat(host.keeper.listed.get("a").endpoints().get(0).host()).isEqualTo("beta");
    }

    @Test
    void cycleOfAStoredManifestAndAFileBlocksNoStart() throws IOException {
        host.define("b", "argv: [/bin/sleep, 900]");
        start("after: [b]");
        host.define("a", "no manifest");
        host.define("b", "argv: [/bin/sleep, 900]", "after: [a]");
        host.reboot();
        host.run(2);

        assertThat(host.keeper.units.all()).hasSize(2).allMatch(Unit::isReady);
    }

    @Test
    void proxyIsSupervisedWhileItsTemplateIsMissing() throws IOException {
        start("routes: {orders: {file: DIR/orders.conf, template: DIR/orders.template}}");
        assertThat(versions()).containsExactly("v1");
        assertThat(host.unit("a").status().note()).contains("orders.template");
        host.write("orders.template", "${host}:${port}");
        host.run(6);

        assertThat(host.unit("a").status().note()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void startThatWasNotStoredIsStoppedBeforeTheNextOne(boolean hasMark) throws IOException {
        host.define(
                "a",
                "argv: [/usr/bin/env, " + (hasMark ? "" : "-uMUSTER_MARK, ") + "/bin/sleep, 900]",
                "stop: SIGWINCH",
                "grace: 3s");
        host.startKeeper();
        host.run(1);
        host.failWrites("a", true);
        host.crash("a");
        host.run(2);
        assertThat(host.unit("a").storageProblem()).isPresent();
        List<VirtualHost.Program> unrecorded = host.programsOf("a");
        if (hasMark) {
            host.loseNotes();
        }

        host.startKeeper();
        host.run(2);
        assertThat(host.programsOf("a")).isEqualTo(unrecorded);
        host.failWrites("a", false);
        host.run(4);
        assertThat(host.programsOf("a")).hasSize(1).doesNotContainAnyElementsOf(unrecorded);
        assertThat(host.unit("a").storageProblem()).isEmpty();
        assertThat(host.directory.resolve("data/units").toFile().list()).containsExactly("a.state");
    }

    private void start(String further) throws IOException {
        define("v1", further);
        host.startKeeper();
        host.run(2);
    }

    private void define(String version, String further) throws IOException {
        host.define(
                "a",
                "argv: [DIR/" + version + "/sleep, 900]",
                "environment: {VERSION: " + version + "}",
                "environment-file: DIR/secrets",
                "register: {service: a, endpoints: {http: {host: '${host}', port: auto}}}",
                further);
    }

    private List<String> versions() {
        return host.programsOf("a").stream()
                .map(program -> program.variables().get("VERSION"))
                .toList();
    }
}
