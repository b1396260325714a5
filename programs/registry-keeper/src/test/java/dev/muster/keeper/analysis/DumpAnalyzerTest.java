// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.analysis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.Gson;
import dev.muster.heap.HolderSearch;
import dev.muster.keeper.diagnostics.BundleCollector;
import dev.muster.keeper.incident.ArchiveBounds;
import dev.muster.keeper.incident.DumpAnalysis;
import dev.muster.keeper.incident.IncidentArchive;
import dev.muster.keeper.process.Account;
import dev.muster.reserved.IncidentFields;
import dev.muster.support.Child;
import dev.muster.support.Jvm;
import dev.muster.support.SampleDump;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DumpAnalyzerTest {
    private static final long ROOM = 1L << 30;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    private IncidentArchive archive;

    @BeforeEach
    void openArchive() {
        archive = IncidentArchive.open(folder.resolve("bundles"), ArchiveBounds.DEFAULT, InstantSource.system());
    }

    @Test
    void namesTheHolderOfACompressedDump() throws Exception {
        DumpAnalysis.Report report = analyse(SampleDump.gzip(SampleDump.of("A,\nLL", 1_000)), ROOM, TIMEOUT);

        assertThat(report.text()).startsWith("shop.Node.A??LL holds 100% of the live data");
        assertThat(report.fields())
                .containsEntry("path", "100,1,static Node.A??LL,Node[],1;100,1,,Node;100,1,next,Node");
    }

    @Tag("integration")
    @Test
    void saysWhyADumpWasNotAnalysed() throws Exception {
        byte[] dump = SampleDump.of("ALL", 1_000);

        assertThat(analyse(Arrays.copyOf(dump, 900), ROOM, TIMEOUT).text()).contains("is truncated");
        assertThat(analyse(dump, 100L << 20, TIMEOUT).text()).contains("only 100 MiB");
        assertThat(analyse(dump, ROOM, Duration.ofMillis(1)).text()).contains("took longer");
        assertThat(analyse(SampleDump.of("ALL", 2_000_000), 192L << 20, TIMEOUT).text())
                .contains("2000002 objects, too many");
    }

    @Tag("integration")
    @ParameterizedTest
    @ValueSource(strings = {"", "root", "nobody"})
    void runsAtTheLowestPriorityAsTheUnitsUserButNeverAsRoot(String user) throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
        String bundle = store(SampleDump.of("ALL", 1_000_000));
        ProcessHandle analysis;
        try (DumpAnalyzer analyzer = new DumpAnalyzer(archive, () -> ROOM, classPath(), TIMEOUT)) {
            var unused = analyzer.analyse(bundle, Optional.of(user).filter(name -> !name.isEmpty()));
            analysis = await().pollInterval(Duration.ofMillis(2))
                    .until(DumpAnalyzerTest::runningAnalysis, Optional::isPresent)
                    .orElseThrow();
            Child.signal("STOP", analysis.pid());

            String uid = user.equals("nobody") ? Account.named(user).uid() : "65533";
            assertThat(Path.of("/proc/" + analysis.pid() + "/status"))
                    .content()
                    .contains("Uid:" + ("\t" + uid).repeat(4), "NoNewPrivs:\t1");
            assertThat(Files.readString(Path.of("/proc/" + analysis.pid() + "/stat"))
                            .split(" ", -1)[18])
                    .isEqualTo("19");
        }
        await("closing has killed the analysis").until(() -> !analysis.isAlive());
    }

    @Test
    void forgedOutputIsRefusedOrBounded() {
        String name = "\"" + "\\u202e€".repeat(2_000) + "\"";
        String step = "{percent: 900, objects: -1, reference: " + name + ", className: " + name + "}";

        DumpAnalysis.Report report = Finding.parse("{heapBytes: 0, bytes: 9, holder: " + name + ", path: ["
                        + (step + ",").repeat(50) + step + "]}")
                .orElseThrow()
                .toReport();

        assertThat(report.text()).hasSizeLessThan(200).doesNotContain("\u202e").contains("100%");
        assertThat(IncidentFields.format(report.fields())).hasSizeLessThanOrEqualTo(IncidentFields.MAX_CHARS);
        assertThat(new String[] {"", "[", "{}", "{holder: a, path: [null]}", "[".repeat(4_000)})
                .allSatisfy(json -> assertThat(Finding.parse(json)).isEmpty());
    }

    private static Optional<ProcessHandle> runningAnalysis() {
        return ProcessHandle.current()
                .children()
                .filter(child -> child.info().command().orElse("").endsWith("/java")
                        && child.info().commandLine().orElse("").endsWith(AnalysisMain.class.getName()))
                .findFirst();
    }

    private DumpAnalysis.Report analyse(byte[] dump, long room, Duration timeout) throws Exception {
        try (DumpAnalyzer analyzer = new DumpAnalyzer(archive, () -> room, classPath(), timeout)) {
            return analyzer.analyse(store(dump), Optional.empty()).get().orElseThrow();
        }
    }

    private String store(byte[] dump) throws IOException {
        IncidentArchive.Draft draft =
                archive.create("orders", "m" + archive.list().size());
        Files.write(draft.folder().resolve(BundleCollector.HEAP_FILE), dump);
        return draft.complete().id();
    }

    private String classPath() throws Exception {
        return Jvm.copyForAllUsers(folder, AnalysisMain.class, HolderSearch.class, Gson.class);
    }
}
