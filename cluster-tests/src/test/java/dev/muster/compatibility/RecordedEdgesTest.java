// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.backup.Restore;
import dev.muster.cli.InProcessCli;
import dev.muster.cli.InProcessCli.Result;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterLock;
import dev.muster.support.PortBlock;
import dev.muster.testing.StateHashes;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.naming.NamingException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Locks, bridges, regular backups and the standby site continue with the data that an earlier release has left. */
@Timeout(180)
final class RecordedEdgesTest {
    private static final String NODE = "node-edges";
    private static final String STANDBY = "standby";
    private static final Pattern CHANGING = Pattern.compile("revision|(.*\\.)?\\w*(Millis|Revision)");

    @TempDir
    private Path folder;

    static Stream<Release> releases() {
        return Release.with(NODE + ".zip");
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("integration")
    void bridgesAnswerAsBefore(Release release) throws IOException, InterruptedException, NamingException {
        Path files = release.unpack(NODE, folder);
        try (OpenedNode node =
                OpenedNode.open(files.resolve("data"), "--eureka=on", "--consul=on", "--dns=on", "--xds=on")) {
            assertThat(BridgeAnswers.of(node.port()))
                    .as("Clients depend on every line of bridges.txt of release %s. New lines are allowed.", release)
                    .containsAll(release.lines("bridges.txt"));
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("integration")
    void lockStaysHeldAndItsNextHolderGetsAHigherToken(Release release) throws IOException, InterruptedException {
        Path files = release.unpack(NODE, folder);
        Path token = folder.resolve("next-token");
        String[] job = {
            "lock", "billing", "--", "sh", "-c", "echo $MUSTER_FENCING_TOKEN >\"$0\"; exit 42", token.toString()
        };
        OpenedNode.assertShows(
                files.resolve("data"), endpoint -> Answers.of(endpoint, files), release.answers(NODE), CHANGING);
        try (OpenedNode node = OpenedNode.open(files.resolve("data"))) {
            Answers answers = Answers.of(node.endpoint(), files);
            assertThat(run(node.endpoint(), job).exitCode()).isEqualTo(8);
            assertThat(token).doesNotExist();

            answers.to("locks revoke billing --now");

            assertThat(run(node.endpoint(), job).exitCode()).isEqualTo(42);
            assertThat(Long.parseLong(Files.readString(token).strip())).isGreaterThan(recordedToken(files));
        }
    }

    /** The rules of level 3 would keep the lock, have no pause, and give the same tokens after both restores. */
    @Test
    @Tag("system")
    void eachRestoreOfABackupOfLevel3PausesLocksAndGivesHigherTokens() throws IOException {
        Path files = Release.named("0.3.0").unpack(NODE, folder);
        Path backup = backups(files).getFirst();
        try (TestCluster cluster = TestCluster.named("restored-level-3")
                .embedded(true)
                .setting("restore.lock-pause=20s")
                .restoredFrom(backup)
                .start()) {
            long first = tokenAfterThePause(cluster);
            cluster.destroy();
            cluster.restore(backup);

            assertThat(first).isGreaterThan(recordedToken(files));
            assertThat(tokenAfterThePause(cluster)).isGreaterThan(first);
        }
    }

    private static long tokenAfterThePause(TestCluster cluster) {
        try (MusterClient client = cluster.client()) {
            assertThatThrownBy(() -> client.lock("billing", Duration.ZERO))
                    .hasMessageContaining("no lock is granted in the first 20 s after a restore");
            StateHashes.awaitEqual(cluster);
            try (MusterLock lock = client.lock("billing", Duration.ofMinutes(1))) {
                return lock.token();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("system")
    void regularBackupsContinueInTheirFolder(Release release) throws IOException, InterruptedException {
        Path files = release.unpack(NODE, folder);
        List<Path> recorded = backups(files);
        assertThat(recorded).hasSize(1);
        try (OpenedNode node = OpenedNode.open(files.resolve("data"))) {
            String[] command = {"backup", "run", files.resolve("backups").toString(), "--every=1s", "--keep=1"};
            // When the second backup is reported, the round of the first one has ended.
            InProcessCli.run(environment(node.endpoint()), 2, command);
        }
        // It deletes only backups of its own cluster.
        assertThat(backups(files)).isNotEmpty().doesNotContainAnyElementsOf(recorded);
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("system")
    void promotedFolderStaysClosedAndItsBackupFoundsTheCluster(Release release)
            throws IOException, InterruptedException {
        Path files = release.unpack(STANDBY, folder);
        Restore.into(folder.resolve("restored"), files.resolve("promoted.backup"));
        try (OpenedNode node = OpenedNode.open(folder.resolve("restored"))) {
            assertThat(Answers.of(node.endpoint(), files).to("services get web").toString())
                    .contains("web-1", "web-2");
            Result follow = run(
                    node.endpoint(),
                    "backup",
                    "follow",
                    files.resolve("promoted").toString());
            assertThat(follow.exitCode()).isNotZero();
            assertThat(follow.err()).contains("a standby site was founded from this backup");
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("integration")
    void followedFolderCanBePromoted(Release release) throws IOException {
        try (PortBlock unused = PortBlock.reserve(1)) {
            Answers answers = Answers.of("127.0.0.1:" + unused.port(0), release.unpack(STANDBY, folder));
            release.answers(STANDBY)
                    .forEach((command, recorded) -> assertThat(JsonFieldNames.of(answers.to(command)))
                            .containsAll(JsonFieldNames.of(recorded)));
        }
    }

    private static long recordedToken(Path files) throws IOException {
        return Long.parseLong(Files.readString(files.resolve("fencing-token")).strip());
    }

    private static Result run(String endpoint, String... arguments) {
        return InProcessCli.run(environment(endpoint), arguments);
    }

    private static Map<String, String> environment(String endpoint) {
        return Map.of("MUSTER_ENDPOINTS", endpoint, "MUSTER_TIMEOUT", "60s");
    }

    private static List<Path> backups(Path files) throws IOException {
        try (Stream<Path> all = Files.list(files.resolve("backups"))) {
            return all.filter(file -> file.toString().endsWith(".backup")).toList();
        }
    }
}
