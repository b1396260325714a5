// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.muster.backup.Restore;
import dev.muster.cli.InProcessCli;
import dev.muster.cli.output.InstanceView;
import dev.muster.client.BackupNeeds;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceView;
import dev.muster.config.system.BackupNames;
import dev.muster.config.system.SystemNames;
import dev.muster.support.Child;
import dev.muster.support.PortBlock;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The current release opens the data of an earlier release and shows everything that the earlier release showed. The subclasses
 * select the releases, so that the gate runs only the previous one. A test has no case if none of them has recorded its files.
 */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RecordedData {
    private static final Duration LONGEST_START = Duration.ofMinutes(3);
    /** Fields that change with time. */
    private static final Pattern CHANGING =
            Pattern.compile("revision|(.*\\.)?(ageMillis|sinceMillis|rate\\.(ceiling|safePoint|lastsUntil))");
    /** A restored cluster begins a new epoch, and held leases get their full time again. */
    private static final Pattern CHANGED_BY_RESTORE = Pattern.compile(CHANGING + "|epochId|epochOrdinal|held");
    /** A unit gets another automatic port if the keeper of a parallel test uses the recorded one. */
    private static final Pattern CHANGING_OR_PORT = Pattern.compile(CHANGING + "|.*\\.ports\\.http");

    private static final String KEYED = "services get once --all";
    private static final String RESTRICTED = "node-restricted";
    private static final String RESTORED = "node-restored";
    private static final String DEPLOYED = "keeper-deployed";
    private static final String HISTORY = "keeper-history";
    private static final String AFTER_CHANGE = "backup-after-change";

    @TempDir
    private Path folder;

    abstract boolean selects(Release release);

    Stream<Release> releases() {
        return Release.all().filter(this::selects);
    }

    Stream<Release> restrictedReleases() {
        return Release.with(RESTRICTED + ".txt").filter(this::selects);
    }

    Stream<Release> restoredReleases() {
        return Release.with(RESTORED + ".txt").filter(this::selects);
    }

    Stream<Release> deployingReleases() {
        return Release.with(DEPLOYED + ".txt").filter(this::selects);
    }

    Stream<Release> releasesWithHistory() {
        return Release.with(HISTORY + ".txt").filter(this::selects);
    }

    Stream<Release> releasesWithBackupsAfterChanges() {
        return Release.with(AFTER_CHANGE + ".zip").filter(this::selects);
    }

    Stream<Release> releasesWithBackupsAfterChangesOfAccess() {
        return Release.with(AFTER_CHANGE + ".txt").filter(this::selects);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void dataOfAKilledNode(Release release) throws IOException, InterruptedException {
        assertNodeContinues(release, "node-killed");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void dataOfAStoppedNodeWithASnapshot(Release release) throws IOException, InterruptedException {
        assertNodeContinues(release, "node-stopped");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void savedBackup(Release release) throws IOException, InterruptedException {
        assertBackupIsRestored(release, "backup-saved", "file");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void followedBackup(Release release) throws IOException, InterruptedException {
        assertBackupIsRestored(release, "backup-followed", "");
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("releasesWithBackupsAfterChanges")
    void backupAfterAChangeHasTheKeyspace(Release release) throws IOException, InterruptedException {
        Path files = release.unpack(AFTER_CHANGE, folder);
        Restore.into(folder.resolve("restored"), backupsAfterChanges(files).getFirst());
        for (Path data : List.of(files.resolve("data"), folder.resolve("restored"))) {
            try (OpenedNode node = OpenedNode.open(data)) {
                JsonObject keys =
                        Answers.of(node.endpoint(), files).to("keys ls").getAsJsonObject();
                assertThat(keys.getAsJsonArray("keyspaces").asList())
                        .extracting(keyspace -> text(keyspace, "keyspace"))
                        .containsExactly("late");
            }
        }
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("releasesWithBackupsAfterChangesOfAccess")
    void backupAfterAChangeHasTheAccess(Release release) throws IOException, InterruptedException {
        Path files = release.unpack(AFTER_CHANGE, folder);
        Restore.into(folder.resolve("restored"), backupsAfterChanges(files).getLast());
        try (OpenedNode node = OpenedNode.open(folder.resolve("restored"))) {
            assertSameAnswers(release.answers(AFTER_CHANGE), Answers.of(node.endpoint(), files), CHANGED_BY_RESTORE);
        }
    }

    /** With another fingerprint, an upgraded node would warn that the backup lacks a change of access. */
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("releasesWithBackupsAfterChangesOfAccess")
    void accessHasTheFingerprintOfItsBackup(Release release) throws IOException, InterruptedException {
        try (OpenedNode node =
                        OpenedNode.open(release.unpack(AFTER_CHANGE, folder).resolve("data"));
                MusterClient client =
                        MusterClient.builder().endpoints(node.endpoint()).connect()) {
            BackupNeeds.Access access =
                    client.cluster().backupNeeds().flatMap(BackupNeeds::access).orElseThrow();
            LookupQuery backups = LookupQuery.of(BackupNames.SERVICE)
                    .namespace(SystemNames.NAMESPACE)
                    .withNotServing();

            assertThat(client.lookup(backups).instances())
                    .extracting(backup -> backup.metadata().get(BackupNames.ACCESS))
                    .containsOnly(Long.toHexString(access.fingerprint()));
        }
    }

    /** Returns the backups that changes have caused, the oldest first. Their names have to sort behind that of the regular one. */
    private static List<Path> backupsAfterChanges(Path files) throws IOException {
        try (Stream<Path> all = Files.list(files.resolve("backups"))) {
            List<Path> later = all.filter(file -> file.toString().endsWith(".backup"))
                    .sorted()
                    .skip(1)
                    .toList();
            assertThat(later).isNotEmpty().allMatch(file -> file.toString().endsWith(".after-change.backup"));
            return later;
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void dataOfAKeeper(Release release) throws IOException {
        Path files = release.unpack("keeper", folder);
        Path routes = files.resolve("orders.conf");
        String recordedRoutes = Files.readString(routes);
        Files.delete(routes);
        Child keeper = startKeeper(files);
        try {
            keeper.awaitOutput("supervising the units", LONGEST_START);
            assertSameAnswers(release.answers("keeper"), Answers.of("none", files), CHANGING_OR_PORT);
            assertThat(routes).hasContent(recordedRoutes);
        } finally {
            keeper.kill();
        }
    }

    @ParameterizedTest
    @MethodSource("deployingReleases")
    void keeperStartsTheLastManifestThatWorked(Release release) throws IOException {
        Path files = release.unpack(DEPLOYED, folder);
        Answers answers = Answers.of("none", files);
        Child keeper = startKeeper(files);
        try {
            keeper.awaitOutput("supervising the units", LONGEST_START);
            await().untilAsserted(() -> assertThat(commandsOfUnits(answers))
                    .hasSize(2)
                    .allMatch(command -> command.endsWith("sleep 1001")));
            assertSameAnswers(release.answers(DEPLOYED), answers, CHANGING);
        } finally {
            // Units outlive their keeper.
            InProcessCli.run(Map.of(), "keeper", "shutdown", "--data=" + files.resolve("data"));
            keeper.kill();
        }
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("releasesWithHistory")
    void keeperKeepsItsHistoryAndRollsBackToARecordedRelease(Release release) throws IOException {
        Path files = release.unpack(HISTORY, folder);
        String data = "--data=" + files.resolve("data");
        Answers answers = Answers.of("none", files);
        Child keeper = startKeeper(files);
        try {
            keeper.awaitOutput("supervising the units", LONGEST_START);
            await().untilAsserted(() -> assertSameAnswers(release.answers(HISTORY), answers, CHANGING));
            assertThat(commandsOfUnits(answers)).singleElement().asString().endsWith("sleep 1001");

            InProcessCli.Result rollback =
                    InProcessCli.run(Map.of(), Integer.MAX_VALUE, "keeper", "rollback", "job", data);

            assertThat(rollback.exitCode()).as(rollback.err()).isZero();
            assertThat(commandsOfUnits(answers)).singleElement().asString().endsWith("sleep 1000");
        } finally {
            InProcessCli.run(Map.of(), "keeper", "shutdown", data);
            keeper.kill();
        }
    }

    private static List<String> commandsOfUnits(Answers answers) {
        JsonObject status = answers.to("keeper ps --data FOLDER/data").getAsJsonObject();
        return status.getAsJsonArray("units").asList().stream()
                .filter(unit -> text(unit, "phase").equals("ready"))
                .flatMap(unit -> ProcessHandle.of(Long.parseLong(text(unit, "pid"))).stream())
                .flatMap(process -> process.info().commandLine().stream())
                .toList();
    }

    private Child startKeeper(Path files) {
        return dev.muster.testing.Release.startCurrent(
                folder,
                "keeper",
                "dev.muster.keeper.Main",
                List.of(
                        "run",
                        "--manifests=" + files.resolve("manifests"),
                        "--data=" + files.resolve("data"),
                        "--host=host-1",
                        "--endpoints=none"));
    }

    @ParameterizedTest
    @MethodSource("restoredReleases")
    void restoredNodeStillClosesNewKeyspaces(Release release) throws IOException, InterruptedException {
        Path data = release.unpack(RESTORED, folder);
        OpenedNode.assertShows(data, endpoint -> Answers.of(endpoint, data), release.answers(RESTORED), CHANGING);
        try (OpenedNode node = OpenedNode.open(data)) {
            assertThat(text(Answers.of(node.endpoint(), data).to("keys create later"), "closed"))
                    .isEqualTo("true");
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void diskCacheOfAClient(Release release) throws IOException {
        try (PortBlock unused = PortBlock.reserve(1);
                MusterClient client = MusterClient.builder()
                        .endpoints("127.0.0.1:" + unused.port(0))
                        .diskCache(release.unpack("disk-cache", folder))
                        .connect()) {
            for (JsonElement answer : release.answers("disk-cache").values()) {
                JsonObject recorded = answer.getAsJsonObject();
                ServiceView view = client.view(recorded.get("service").getAsString());
                JsonArray instances = new JsonArray();
                view.snapshot().all().forEach(instance -> instances.add(InstanceView.json(instance)));
                assertThat(view.isFromDisk()).isTrue();
                assertThat(JsonDifferences.between(recorded.get("instances"), instances, CHANGING))
                        .isEmpty();
            }
        }
    }

    /** The registry was founded with TLS, so that callers without credentials may do nothing. */
    @ParameterizedTest
    @MethodSource("restrictedReleases")
    void accessStaysRestrictedAndTokensStayValid(Release release) throws IOException, InterruptedException {
        Path files = release.unpack(RESTRICTED, folder);
        OpenedNode.assertShows(
                files.resolve("data"),
                endpoint -> Answers.of(endpoint, files, files.resolve("token")),
                release.answers(RESTRICTED),
                CHANGING);
        try (OpenedNode node = OpenedNode.open(files.resolve("data"))) {
            assertThatThrownBy(() -> Answers.of(node.endpoint(), files).to("services ls"))
                    .hasMessageContaining("a caller without credentials lacks the permission");
        }
    }

    private void assertNodeContinues(Release release, String name) throws IOException, InterruptedException {
        Map<String, JsonElement> recorded = release.answers(name);
        Path data = release.unpack(name, folder);
        OpenedNode.assertShows(data, endpoint -> Answers.of(endpoint, data), recorded, CHANGING);
        try (OpenedNode node = OpenedNode.open(data)) {
            Answers answers = Answers.of(node.endpoint(), data);
            if (recorded.containsKey(KEYED)) {
                // If the node executed it again, the instance had another revision.
                KeyedWrite.send(node.endpoint());
                assertSameAnswers(Map.of(KEYED, recorded.get(KEYED)), answers, CHANGING);
            }
            assertEventsAreComplete(answers);
            issuing(recorded.get("keys ls"))
                    .forEach((keyspace, before) -> assertThat(text(answers.to("keys next " + keyspace), "first"))
                            .isEqualTo(text(before, "next")));
        }
    }

    private void assertBackupIsRestored(Release release, String name, String backup)
            throws IOException, InterruptedException {
        Path files = release.unpack(name, folder);
        Path data = folder.resolve("restored");
        Restore.into(data, files.resolve(backup));
        OpenedNode.assertShows(
                data, endpoint -> Answers.of(endpoint, files), release.answers(name), CHANGED_BY_RESTORE);
        try (OpenedNode node = OpenedNode.open(data)) {
            Map<String, JsonElement> now =
                    issuing(Answers.of(node.endpoint(), files).to("keys ls"));
            // The recorded node went on issuing numbers after the backup.
            Map<String, JsonElement> before =
                    issuing(release.answers("node-stopped").get("keys ls"));
            assertThat(now).containsKey("ticket");
            now.forEach((keyspace, rest) -> assertNoNumberRepeats(before.get(keyspace), rest));
        }
    }

    static void assertSameAnswers(Map<String, JsonElement> recorded, Answers answers, Pattern ignored) {
        recorded.forEach((command, answer) -> assertThat(JsonDifferences.between(answer, answers.to(command), ignored))
                .as("output of 'muster %s' compared with the recorded output", command)
                .isEmpty());
    }

    /** The sequence numbers of events begin with 1 and have no gaps. */
    private static void assertEventsAreComplete(Answers answers) {
        JsonArray events =
                answers.to("events ls --limit 1000000").getAsJsonObject().getAsJsonArray("events");
        for (int i = 0; i < events.size(); i++) {
            assertThat(text(events.get(i), "sequence")).isEqualTo(Integer.toString(i + 1));
        }
    }

    /** Returns the keyspaces that are neither closed nor exhausted, by name. */
    private static Map<String, JsonElement> issuing(JsonElement list) {
        return list.getAsJsonObject().getAsJsonArray("keyspaces").asList().stream()
                .filter(keyspace -> !text(keyspace, "next").isEmpty()
                        && text(keyspace, "closed").equals("false"))
                .collect(Collectors.toMap(keyspace -> text(keyspace, "keyspace"), keyspace -> keyspace));
    }

    /** A wide keyspace gets another range with each epoch, which may be below the former one. */
    private static void assertNoNumberRepeats(JsonElement before, JsonElement now) {
        assertThat(now)
                .as("the keyspace that was %s", before)
                .satisfiesAnyOf(
                        rest -> assertThat(number(rest, "next")).isGreaterThanOrEqualTo(number(before, "next")),
                        rest -> assertThat(number(rest, "max")).isLessThan(number(before, "start")));
    }

    private static BigInteger number(JsonElement keyspace, String field) {
        return new BigInteger(text(keyspace, field));
    }

    private static String text(JsonElement object, String field) {
        return object.getAsJsonObject().get(field).getAsString();
    }
}
