// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.host.control.Attribution;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.ManifestParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which release a rollback chooses, and when its files count as changed. */
final class HistoryTest {
    @TempDir
    private Path folder;

    @Test
    void rollbackThatWasInterruptedKeepsItsTargetAndTheNextOneGoesFurtherBack() {
        History begun = served("a", "b", "c").returningTo("b");

        assertThat(previous(begun, "c")).contains("b");
        assertThat(previous(begun, "b", "c")).contains("b");
        assertThat(previous(begun.served(release("b")), "b")).contains("a");
    }

    @Test
    void failedReleaseIsNoTargetUnlessItServesOn() {
        History history = served("a", "b", "c").failed(release("b"), "exit 1").failed(release("c"), "exit 1");

        assertThat(previous(history, "c")).contains("a");
        assertThat(previous(history.served(release("d")), "d")).contains("c");
    }

    @Test
    void releaseThatIsKeptAfterAFailedRollbackIsGoodAgain() {
        History history =
                served("a", "b").returningTo("a").failed(release("a"), "exit 1").returningTo("b");

        assertThat(previous(history.served(release("c")), "c")).contains("b");
    }

    @Test
    void failuresDisplaceNoGoodReleaseAndTheHistoryIsBounded() {
        History history = served("a", "b");
        for (int i = 0; i < 50; i++) {
            history = history.failed(release("bad" + i), "exit 1");
        }

        assertThat(history.releases()).hasSize(2 + History.REMEMBERED);
        assertThat(previous(history, "b")).contains("a");
    }

    @Test
    void programAndLinksCountButNeitherDataNorTheInterpreter() throws IOException {
        Files.writeString(folder.resolve("1.jar"), "one");
        Files.writeString(folder.resolve("2.jar"), "two");
        Files.writeString(folder.resolve("data.db"), "rows");
        Path link = Files.createSymbolicLink(folder.resolve("app.jar"), Path.of("1.jar"));
        Release release = withFiles("argv: [/bin/sh, -cp, 'app.jar:none.jar', data.db]", "folder: " + folder);

        assertThat(release.files()).doesNotContainKey("/bin/sh");
        Files.writeString(folder.resolve("data.db"), "more rows");
        assertThat(ReleaseFingerprints.change(release)).isEmpty();
        Files.delete(link);
        assertThat(ReleaseFingerprints.change(release)).contains(link + " is gone");
        Files.createSymbolicLink(link, Path.of("2.jar"));
        assertThat(ReleaseFingerprints.change(release)).contains(link + " now leads to " + link.toRealPath());
    }

    @Test
    void eachFileInTheDirectoryOfANamedReleaseCounts() throws IOException {
        Path file =
                Files.writeString(Files.createDirectory(folder.resolve("lib")).resolve("page.html"), "one");
        Release release = withFiles("argv: [/bin/sh]", "folder: " + folder, "release: {id: r1}");

        assertThat(release.id()).isEqualTo("r1");
        assertThat(ReleaseFingerprints.change(release)).isEmpty();
        Files.writeString(file, "other");
        assertThat(ReleaseFingerprints.change(release)).contains("a file in " + folder + " has changed");
    }

    @Test
    void releaseIsTheDefaultVersionAndItsVariablesComeFirst() {
        Manifest manifest = ManifestParser.parse(
                "argv: [/bin/sh]",
                "folder: /opt/r1",
                "environment-file: /etc/own",
                "release: {id: r1, environment-file: /etc/given}",
                "register: {service: a, endpoints: {http: {host: h, port: auto}}}");

        assertThat(manifest.listing().orElseThrow().version()).isEqualTo("r1");
        assertThat(manifest.launch().environmentFiles()).containsExactly(Path.of("/etc/given"), Path.of("/etc/own"));
    }

    @Test
    void historyThatTheDiskRefusesStaysInMemoryAndADamagedOneBeginsAnew() throws IOException {
        Path directory = Files.createFile(folder.resolve("history"));
        try (ReleaseHistoryStore histories = new ReleaseHistoryStore(directory)) {
            histories.served(manifest("a"), Map.of(), true, Attribution.NONE, Instant.EPOCH);
            assertThat(histories.read("orders").join().last()).isEqualTo("a");

            Files.delete(directory);
            histories.served(manifest("b"), Map.of(), true, Attribution.NONE, Instant.EPOCH);
        }
        try (ReleaseHistoryStore next = new ReleaseHistoryStore(directory)) {
            assertThat(next.read("orders").join().releases()).hasSize(2);
            Files.writeString(directory.resolve("orders.history"), "damaged");
            assertThat(next.read("orders").join()).isEqualTo(History.EMPTY);
        }
    }

    private static Release withFiles(String... lines) {
        Manifest manifest = ManifestParser.parse(lines);
        return Release.of(manifest, ReleaseFingerprints.of(manifest, Map.of()), Instant.EPOCH);
    }

    private static Optional<String> previous(History history, String... inForce) {
        return history.previous(Set.of(inForce)).map(Release::id);
    }

    private static History served(String... ids) {
        History history = History.EMPTY;
        for (Release release : Stream.of(ids).map(HistoryTest::release).toList()) {
            history = history.served(release);
        }
        return history;
    }

    private static Release release(String id) {
        return Release.of(manifest(id), Map.of(), Instant.EPOCH);
    }

    private static Manifest manifest(String id) {
        return ManifestParser.parse("argv: [/bin/sh]", "folder: /no/" + id, "release: {id: " + id + "}");
    }

    @Test
    void aReleaseKeepsItsDeployerWhenOnlyItsProcessIsReplaced() {
        History first = History.EMPTY.served(release("a").by(new Attribution("alice", "")));

        assertThat(first.served(release("a").by(new Attribution("bob", ""))).lastDeployer())
                .isEqualTo("alice");
        assertThat(first.served(release("b").by(new Attribution("bob", ""))).lastDeployer())
                .isEqualTo("bob");
    }

    @Test
    void labelStaysWithItsReleaseThroughARollback() {
        History history = History.EMPTY
                .served(release("a").by(new Attribution("alice", "1.0")))
                .served(release("b").by(new Attribution("alice", "2.0")))
                .served(release("a").by(new Attribution("bob", "")));

        assertThat(history.releases())
                .extracting(Release::attribution)
                .containsExactly(new Attribution("bob", "1.0"), new Attribution("alice", "2.0"));
    }
}
