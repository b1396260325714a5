// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The files of variables while a deployment changes the secrets. A reboot at any point reads what the test sees. */
@EnabledOnOs(OS.LINUX)
final class ServiceVariablesTest {
    @TempDir
    private Path root;

    private ServiceVariables variables;

    /** The file that the running manifest names. */
    private Path inForce;

    @BeforeEach
    void deployFirstSecrets() throws IOException {
        Files.createDirectories(root.resolve("etc/muster/deployed/orders"));
        Files.writeString(root.resolve("etc/muster/environment"), "MUSTER_ENDPOINTS=alpha:7440\n");
        LocalHost host = new LocalHost(new HostSystem(root, Map.of(), ConditionPoller.REAL), "", new Reply() {
            @Override
            public void output(String line) {}

            @Override
            public void error(String line) {}
        });
        variables = host.service("orders").variables();
        inForce = variables.stage("PASSWORD=first\nOLD=1", "");
        variables.accept();
        variables.settle();
    }

    @Test
    void runningManifestKeepsItsSecretsUntilTheEndOfTheCommand() throws IOException {
        String before = variables.digest();
        Path staged = variables.stage("PASSWORD=second", inForce.toString());
        assertThat(variables.digest()).isEqualTo(before);

        variables.accept();
        variables.write();
        assertThat(variables.digest()).isNotEqualTo(before);
        assertThat(inForce).content().contains("PASSWORD=first");
        assertThat(staged)
                .content()
                .startsWith("MUSTER_ENDPOINTS=alpha:7440\n")
                .endsWith("\nPASSWORD=second")
                .doesNotContain("OLD");

        variables.settle();
        assertThat(inForce).hasSameTextualContentAs(staged).content().contains("second");
        assertThat(files()).allSatisfy(file -> {
            assertThat(file).content().doesNotContain("first");
            assertThat(OwnedFiles.modeOf(file)).isEqualTo(0600);
        });
    }

    @Test
    void secretsThatAreTakenBackOrNeverAcceptedLeaveNoTrace() throws IOException {
        Path staged = variables.stage("PASSWORD=wrong", inForce.toString());
        variables.accept();
        variables.discard();
        assertThat(staged).hasSameTextualContentAs(inForce);
        variables.settle();

        variables.stage("PASSWORD=wrong", inForce.toString());
        variables.settle();

        assertThat(inForce).content().contains("first");
        assertThat(files()).allSatisfy(file -> assertThat(file).content().doesNotContain("wrong"));
    }

    @Test
    void retryAfterAnInterruptedFailureSparesTheRunningManifest() throws IOException {
        Path failed = variables.stage("PASSWORD=wrong", inForce.toString());
        variables.discard();

        assertThat(variables.stage("PASSWORD=wrong-again", failed.toString())).isEqualTo(failed);
        assertThat(inForce).content().contains("first");
    }

    @Test
    void furtherSecretsAfterAnInterruptedSuccessSpareTheRunningManifest() throws IOException {
        Path running = variables.stage("PASSWORD=second", inForce.toString());
        variables.accept();

        assertThat(variables.stage("PASSWORD=wrong", running.toString())).isNotEqualTo(running);
        variables.discard();
        assertThat(List.of(running, inForce))
                .allSatisfy(file -> assertThat(file).content().endsWith("second"));
    }

    @Test
    void scriptOfAnEarlierReleaseTakesNoSecretsFromARunningManifest() throws IOException {
        Path later = variables.keep();
        Path plain = Files.writeString(inForce.resolveSibling("environment"), "MUSTER_ENDPOINTS=alpha:7440\n");

        assertThat(List.of(inForce, later))
                .allSatisfy(file -> assertThat(file).content().contains("first"));
        assertThat(variables.lacksSecrets(plain.toString())).isTrue();
        variables.write();
        assertThat(variables.lacksSecrets(plain.toString())).isFalse();
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(inForce.getParent())) {
            return files.toList();
        }
    }
}
