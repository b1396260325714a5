// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.keeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.cli.FakeCluster;
import dev.muster.cli.FakeMuster;
import dev.muster.cli.Shell;
import dev.muster.cli.Shell.Run;
import dev.muster.cli.output.Console;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.support.SampleDump;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands against a fake keeper. Its answers are recorded from a real one. */
@Timeout(30)
final class KeeperCommandTest {
    private static final String UNITS = """
            {"units":[{"unit":"orders","kind":"service","wanted":true,"phase":"ready","pid":4711,"sinceMillis":5000,\
            "starts":2,"restarts":1,"pausedUntilMillis":0,"note":"","ports":{"http":22000}},\
            {"unit":"proxy","phase":"invalid","note":"argv: missing [proxy.yaml:1]"}]}""";
    private static final String INCIDENTS = """
            {"incidents":[{"number":7,"id":"orders.2","atMillis":5000,"type":"GAVE_UP","unit":"orders","text":"exit 1"}]}""";

    private final Shell shell = new Shell();
    private final List<String> orders = new CopyOnWriteArrayList<>();
    /** Answers that are sent once each, before {@link #answer}. */
    private final Queue<String> answers = new ConcurrentLinkedQueue<>();

    private volatile String answer = "{\"said\":\"orders is stopped, and stays so\"}";

    @TempDir
    private Path folder;

    private ServerSocketChannel keeper;

    @BeforeEach
    void listen() throws IOException {
        keeper = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        keeper.bind(UnixDomainSocketAddress.of(folder.resolve("control")));
        var _ = CompletableFuture.runAsync(this::serve);
    }

    @AfterEach
    void end() throws IOException {
        keeper.close();
    }

    @Test
    void routesOfAProxyAreShownWithTheirAge() {
        answer = """
                {"units":[{"unit":"proxy","kind":"technical","wanted":true,"phase":"ready","pid":1,"sinceMillis":5000,\
                "starts":1,"routes":[{"route":"orders","service":"orders","ageMillis":65000},\
                {"route":"pay","service":"pay"}]}]}""";

        assertThat(run("keeper", "ps").data()).contains("ROUTES", "orders 1m5s old, pay none");
    }

    @Test
    void onlyATerminalShowsVersionPortAndMaintenance() {
        answer = UNITS.replace("\"ports\"", "\"version\":\"1.4\",\"maintenance\":\"yes\",\"ports\"");
        StringWriter screen = new StringWriter();
        Console terminal = new Console(
                new PrintWriter(screen),
                new PrintWriter(new StringWriter()),
                question -> Optional.empty(),
                OptionalInt.of(120));

        shell.run(terminal, "keeper", "ps", "--data", folder.toString());

        assertThat(screen.toString()).containsPattern("VERSION +PORT +MAINTENANCE +NOTE\n.* 1.4 +22000 +yes\n");
        assertThat(orders).singleElement().asString().contains("\"maintenance\":true");
        assertThat(run("keeper", "ps").data()).doesNotContain("VERSION", "PORT", "MAINTENANCE");
        assertThat(run("keeper", "ps", "-w", "wide").data()).doesNotContain("VERSION", "PORT", "MAINTENANCE");
        assertThat(run("keeper", "ps", "-w", "simple").data()).doesNotContain("1.4", "22000");
    }

    @Test
    void onlyATerminalShowsResidentMemoryWithItsLimit() {
        answer = UNITS.replace("\"ports\"", "\"memoryBytes\":52428800,\"memoryLimitBytes\":83886080,\"ports\"");
        StringWriter screen = new StringWriter();
        Console terminal = new Console(
                new PrintWriter(screen),
                new PrintWriter(new StringWriter()),
                question -> Optional.empty(),
                OptionalInt.of(120));

        shell.run(terminal, "keeper", "ps", "--data", folder.toString());

        assertThat(screen.toString()).containsPattern("RESIDENT.*\n.* 50.0 MiB of 80.0 MiB");
        assertThat(run("keeper", "ps").data()).doesNotContain("RESIDENT", "MiB");
    }

    @Test
    void capAndLimitWithoutEffectAreNamed() {
        answer = """
                {"units":[{"unit":"web","phase":"ready","capHasNoEffect":true},\
                {"unit":"hidden","phase":"ready","memoryBytes":0,"memoryLimitBytes":83886080},\
                {"unit":"fine","phase":"ready","capHasNoEffect":false,"memoryBytes":9,"memoryLimitBytes":83886080}]}""";

        assertThat(run("keeper", "ps").messages().lines())
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("web: memory.cap has no effect"),
                        line -> assertThat(line).startsWith("hidden: memory.limit has no effect"));
    }

    @Test
    void unitsAreListed() {
        answer = UNITS;
        assertThat(run("keeper", "ps").data()).isEqualTo("""
                UNIT    KIND     PHASE     PID  SINCE                 STARTS  WANTED  NOTE
                orders  service  ready    4711  1970-01-01T00:00:05Z       2  yes
                proxy   -        invalid     -  -                          -  yes     argv: missing [proxy.yaml:1]
                """);
        assertThat(run("keeper", "ps", "-w", "json").data()).contains("\"pid\": 4711", "\"http\": 22000");
        assertThat(run("keeper", "ps", "-w", "simple").data()).startsWith("orders\tservice\tready\t4711\t");
        assertThat(orders).contains("{\"do\":\"ps\"}");
    }

    @Test
    void registryThatCannotBeReachedIsNamedBesideTheUnits() {
        answer = UNITS.replace("]}", "],\"registry\":\"no node of the registry serves\"}");
        Run run = run("keeper", "ps", "-w", "simple");
        assertThat(run.messages()).isEqualTo("no node of the registry serves\n");
        assertThat(run.data()).doesNotContain("registry");
        assertThat(run("keeper", "ps", "-w", "json").data()).contains("no node of the registry serves");
    }

    @Test
    void ordersAreGivenInOneLineAndTheAnswerIsPrinted() {
        Run run = run("keeper", "stop", "orders");
        assertThat(orders).containsExactly("{\"do\":\"stop\",\"unit\":\"orders\"}");
        assertThat(run.data()).isEqualTo("orders is stopped, and stays so\n");
        assertThat(run.exitCode()).isZero();
        for (String verb : List.of("start", "restart", "reload", "resume", "reset-memory")) {
            assertThat(run("keeper", verb, "orders").exitCode()).isZero();
            assertThat(orders).contains("{\"do\":\"" + verb + "\",\"unit\":\"orders\"}");
        }
        run("keeper", "pause", "orders", "--for", "1h30m");
        assertThat(orders).contains("{\"do\":\"pause\",\"unit\":\"orders\",\"millis\":5400000}");
    }

    @Test
    void historyBeginsWithTheColumnsThatHostsShReads() {
        answers.add("{\"busy\":true,\"state\":\"running\"}");
        answer = """
                {"releases":[{"release":"0a1b2c3d","state":"current","atMillis":5000,"version":"2","cause":""}]}""";

        assertThat(run("keeper", "history", "orders", "--wait", "-w", "simple").data())
                .startsWith("0a1b2c3d\tcurrent\t1970-01-01T00:00:05Z\t2");
    }

    @Test
    void rollbackThatWaitsForItsFormerRunAsksForTheSameRelease() {
        answers.add("{\"busy\":true,\"state\":\"running\",\"to\":\"0a1b2c3d\"}");
        answer = "{\"changes\":[],\"release\":\"0a1b2c3d\"}";

        assertThat(run("keeper", "rollback", "orders").messages()).contains("the target is release 0a1b2c3d");
        assertThat(orders).extracting(order -> order.contains("0a1b2c3d")).containsExactly(false, true);
    }

    @Test
    void stopReturnsWhenTheUnitIsDownAndSaysWhenItWasKilled() {
        String unit = "{\"units\":[{\"unit\":\"orders\",\"phase\":\"%s\",\"end\":\"%s\"}]}";
        answers.add("{\"said\":\"orders is stopped, and stays so\",\"longestMillis\":12000}");
        answers.add(unit.formatted("draining", ""));
        answers.add(unit.formatted("stopping", ""));
        answer = unit.formatted("down", "it did not end within its grace of 10s and was killed");

        Run run = run("keeper", "stop", "orders");
        assertThat(orders)
                .containsExactly(
                        "{\"do\":\"stop\",\"unit\":\"orders\"}",
                        "{\"do\":\"ps\"}",
                        "{\"do\":\"ps\"}",
                        "{\"do\":\"ps\"}");
        assertThat(run.data()).isEqualTo("orders is stopped, and stays so\n");
        assertThat(run.messages()).isEqualTo("orders: it did not end within its grace of 10s and was killed\n");
        assertThat(run.exitCode()).isZero();

        orders.clear();
        answer = "{\"said\":\"orders is stopped, and stays so\",\"longestMillis\":12000}";
        assertThat(run("keeper", "stop", "orders", "--no-wait").exitCode()).isZero();
        assertThat(orders).hasSize(1);
    }

    @Test
    void restartReturnsWhenTheNextProcessIsReady() {
        answers.add("{\"said\":\"orders is restarted\",\"start\":3,\"longestMillis\":102000}");
        answers.add(unit("draining", 2, ""));
        answers.add(unit("starting", 3, ""));
        answer = unit("ready", 3, "");

        Run run = run("keeper", "restart", "orders");
        assertThat(orders).hasSize(4).startsWith("{\"do\":\"restart\",\"unit\":\"orders\"}");
        assertThat(run.data()).isEqualTo("orders is restarted\n");
        assertThat(run.exitCode()).isZero();

        orders.clear();
        answer = "{\"said\":\"orders is restarted\",\"start\":4,\"longestMillis\":102000}";
        assertThat(run("keeper", "restart", "orders", "--no-wait").exitCode()).isZero();
        assertThat(orders).hasSize(1);
    }

    @Test
    void startFailsWhenTheProcessEndsBeforeItIsReady() {
        String started = "{\"said\":\"orders is started\",\"start\":3,\"longestMillis\":102000}";
        for (String failed : List.of(
                unit("gave-up", 3, "exit code 1"),
                unit("hung", 3, "exit code 1"),
                unit("starting", 4, "exit code 1"))) {
            answers.add(started);
            answers.add(unit("starting", 3, ""));
            answer = failed;

            Run run = run("keeper", "start", "orders");
            assertThat(run.exitCode()).isEqualTo(1);
            assertThat(run.data()).isEmpty();
            assertThat(run.messages())
                    .isEqualTo(
                            "orders was not ready when it ended: exit code 1 (expected: ready); see 'muster keeper logs"
                                    + " orders'\n");
        }
    }

    private static String unit(String phase, long starts, String note) {
        return "{\"units\":[{\"unit\":\"orders\",\"phase\":\"%s\",\"starts\":%d,\"note\":\"%s\"}]}"
                .formatted(phase, starts, note);
    }

    @Test
    void failingProbesOfBothProcessesAreNamed() {
        answer = """
                {"units":[{"unit":"orders","phase":"unready","probe":"the probe ready fails: timeout",\
                "second":{"role":"successor","pid":7,"phase":"starting","probe":"the probe ready fails: HTTP 404"}}]}""";

        assertThat(run("keeper", "ps").messages()).isEqualTo("""
                orders: the probe ready fails: timeout
                orders: its successor, pid 7, is starting; the probe ready fails: HTTP 404
                """);
    }

    @Test
    void incidentsAreListed() {
        answer = INCIDENTS;
        assertThat(run("keeper", "incidents", "--unit", "orders", "--limit", "5")
                        .data())
                .isEqualTo("""
                NUMBER  TIME                  INCIDENT  TYPE     TEXT
                     7  1970-01-01T00:00:05Z  orders.2  GAVE_UP  exit 1
                """);
        assertThat(orders).containsExactly("{\"do\":\"incidents\",\"unit\":\"orders\",\"limit\":5}");
    }

    @Test
    void exceededLimitLeadsToNoHeapDump() {
        answer = """
                {"bundle":"","incidents":[{"id":"web.m1","type":"MEMORY_ERROR_WITH_RESTART_BEFORE","fields":{"kind":"LIMIT"}},\
                {"id":"web.m1","type":"MEMORY_ERROR_WITH_RESTART_AFTER"}]}""";

        Run run = run("keeper", "incidents");

        assertThat(run.data()).contains("web.m1");
        assertThat(run.messages()).isEmpty();
    }

    @Test
    void incidentIsShownWithItsBundle() {
        answer = INCIDENTS.replace("]}", "],\"bundle\":\"/data/bundles/b\"}");
        Run run = run("keeper", "incident", "orders.2");
        assertThat(run.data()).contains("orders.2  GAVE_UP");
        assertThat(run.messages()).isEqualTo("bundle: /data/bundles/b\n");
        assertThat(run("keeper", "incident", "orders.2", "-w", "json").data()).contains("\"bundle\"");
        assertThat(orders).contains("{\"do\":\"incident\",\"id\":\"orders.2\"}");
        answer = INCIDENTS.replace("]}", "],\"bundle\":\"\"}");
        assertThat(run("keeper", "incident", "orders.2").messages()).isEqualTo("it has no bundle\n");
    }

    @Test
    void dumpOfAnOlderErrorIsNotOfferedForANewOne() {
        answer = """
                {"incidents":[{"number":1,"id":"orders.m1","atMillis":0,"type":"MEMORY_ERROR_WITH_RESTART_AFTER"},\
                {"number":2,"id":"orders.m2","atMillis":0,"type":"MEMORY_ERROR_WITHOUT_RESTART"}],"bundle":""}""";

        assertThat(run("keeper", "incidents").messages())
                .contains("orders.m2 has no heap dump now", "try again")
                .doesNotContain("orders.m1");
        assertThat(run("keeper", "incident", "orders.m2").messages()).contains("it has no bundle", "try again");

        answer = answer.replace("\"bundle\":\"", "\"bundle\":\"/data/bundles/b");
        assertThat(run("keeper", "incidents").messages())
                .contains("orders.m2 has no heap dump; /data/bundles/b/bundle.json says why")
                .doesNotContain("heap orders.m2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        log.txt        | /a b.hprof | Heap dump file created [9 bytes]       | wrote its own to /a b.hprof; give
        jvm-output.txt | a.hprof    | Heap dump file created [9 bytes]       | a.hprof in its working folder
        log.txt        | /a.hprof   | Unable to create /a.hprof: File exists | an older dump is at /a.hprof
        log.txt        | /a.hprof   | Dump file is incomplete: No space      | failed to write its own to /a.hprof
        log.txt        | /a.hprof   | Unable to create /a.hprof: Denied      | failed to write its own to /a.hprof
        log.txt        | /a.hprof   | ''                                     | was writing its own: muster keeper heap /a.hprof
        """)
    void dumpOfTheJvmItselfIsNamed(String log, String file, String outcome, String advice) throws IOException {
        Files.writeString(folder.resolve(log), "started\nDumping heap to " + file + " ...\n" + outcome + "\n");
        answer = INCIDENTS
                .replace("GAVE_UP", "MEMORY_ERROR_WITHOUT_RESTART")
                .replace("]}", "],\"bundle\":\"" + folder + "\"}");

        assertThat(run("keeper", "incidents").messages()).contains(advice);
        assertThat(run("keeper", "incident", "orders.2").messages()).contains(advice);
        assertThat(run("keeper", "heap", "orders.2").messages()).contains(advice);
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void logOfABundleThatIsAPipeIsNotOpened() throws Exception {
        Child.of("mkfifo", folder.resolve("log.txt").toString()).runOrFail();

        assertThat(run("keeper", "heap", folder.toString()).messages()).contains("no heap dump");
    }

    @Test
    void memoryErrorOfAProcessThatServesOnIsNamed() {
        answer = "{\"units\":[{\"unit\":\"orders\",\"phase\":\"ready\",\"memoryIncident\":\"orders.m1\"}]}";

        assertThat(run("keeper", "ps").messages()).contains("orders: it had a memory error", "incident orders.m1'");
    }

    @Test
    void incidentLeadsToWhatHoldsTheMemory() throws IOException {
        Path dump = Files.write(folder.resolve("heap.hprof.gz"), SampleDump.gzip(SampleDump.of("A\nLL", 1)));
        answer = INCIDENTS
                .replace("GAVE_UP", "MEMORY_ERROR_WITH_RESTART_AFTER")
                .replace("]}", "],\"bundle\":\"" + folder + "\"}");

        assertThat(run("keeper", "incidents").messages()).endsWith("muster keeper heap orders.2\n");
        assertThat(run("keeper", "incident", "orders.2").messages()).endsWith("muster keeper heap orders.2\n");
        assertThat(dump.toFile().setLastModified(5_000)).isTrue();
        assertThat(run("keeper", "heap", "orders.2").messages()).contains("the file is from 1970-01-01T00:00:05Z");
        assertThat(run("keeper", "heap", "orders.2").data()).isEqualTo("""
                SHARE       SIZE  OBJECTS  HOLDER
                 100%  256 bytes        1  static shop.Node.A\\nLL: shop.Node[]
                  91%  232 bytes        1   shop.Node
                  84%  216 bytes        1    next: byte[]
                """);
        orders.clear();
        assertThat(run("keeper", "heap", dump.toString(), "-w", "simple").data())
                .endsWith("3\t216\t1\tnext\tbyte[]\n");
        assertThat(run("keeper", "heap", folder.toString(), "-w", "json").data())
                .contains("\"reference\": \"next\"");
        assertThat(orders).isEmpty();
    }

    @Test
    void missingHeapDumpIsExplained() throws IOException {
        answer = INCIDENTS.replace("]}", "],\"bundle\":\"\"}");
        Path text = Files.writeString(folder.resolve("log.txt"), "a line of a log, and no dump");

        assertThat(run("keeper", "heap", "orders.2").messages())
                .contains("orders.2 has no bundle", "jcmd PID GC.heap_dump");
        assertThat(run("keeper", "heap", folder.toString()).messages()).contains("bundle.json says why");
        assertThat(run("keeper", "heap", text.toString()).messages()).contains("log.txt: not a heap dump");
        assertThat(run("keeper", "heap", "missing.hprof").exitCode()).isEqualTo(4);
    }

    @Test
    void lastLinesOfAUnitArePrintedHarmless() throws IOException {
        Path log = folder.resolve("orders.log");
        Files.writeString(
                log,
                IntStream.rangeClosed(1, 1_000).mapToObj(i -> "line " + i).collect(Collectors.joining("\n"))
                        + "\n\u001b[31mred\n");
        answer = "{\"file\":\"" + log + "\"}";
        assertThat(run("keeper", "logs", "orders", "--lines", "2").data()).isEqualTo("line 1000\n\\u001b[31mred\n");
        assertThat(run("keeper", "logs", "orders", "--lines", "0").exitCode()).isEqualTo(3);
    }

    @Test
    void failedDeploymentLeadsToItsWholeLog() throws IOException {
        answers.add("{'rollout': '1', 'changes': []}");
        answers.add("{'state': 'failed', 'failure': 'exit 1', 'log': ['trace'], 'logHint': 'see --failed'}");
        assertThat(run("keeper", "apply").messages()).endsWith("| trace\nsee --failed\nexit 1\n");

        Path log = Files.writeString(folder.resolve("orders-2+failed.log"), "cause\n" + "trace\n".repeat(200));
        answers.add("{'copies': ['orders-1', 'orders-2']}");
        answers.add("{'remark': 'orders-1 has none'}");
        answers.add("{'file': '" + log + "'}");
        assertThat(run("keeper", "logs", "orders", "--failed").data()).startsWith("orders-2 | cause\n");
        assertThat(orders).last().asString().contains("failed-log");
        assertThat(run("keeper", "logs", "orders", "--failed", "--follow").exitCode())
                .isEqualTo(3);
    }

    @Test
    void doctorNotesAUnitThatIsListedTwiceOrHasGrown() {
        answer = "{'units': [{'unit': 'orders', 'namespace': 'default', 'service': 'orders', 'id': 'kept',"
                + " 'sizes': [{'option': '-Xmx221m', 'origin': 'grown'}]}]}";
        shell.environment.put("MUSTER_KEEPER_DATA", folder.toString());
        shell.muster.cluster.status.add(FakeCluster.leader("a", 1));
        List<ServiceInstance> listed = List.of(
                ServiceInstance.of("orders", "kept").endpoint("http", "alpha", 22_000),
                ServiceInstance.of("orders", "other-host").endpoint("http", "beta", 22_000),
                ServiceInstance.of("orders", "other-port").endpoint("http", "alpha", 22_001),
                ServiceInstance.of("orders", "itself").endpoint("http", "127.0.0.1", 22_000));
        shell.muster.lookup = new LookupResult(FakeCluster.POSITION, Duration.ZERO, listed, true, 0, 0);

        assertThat(shell.run("doctor", "--endpoints", "127.0.0.1:1").data().lines())
                .anyMatch(line -> line.matches("note: .*kept on this host is also listed as itself,.*"))
                .anyMatch(line -> line.matches("note: .*lack of memory.*-Xmx221m.*"));
    }

    @Test
    void doctorNamesAServiceThatItMayNotCheckForDoubleListings() {
        answer = "{'units': [{'unit': 'orders', 'namespace': 'shop', 'service': 'orders', 'id': 'kept'}]}";
        shell.environment.put("MUSTER_KEEPER_DATA", folder.toString());
        shell.muster.cluster.status.add(FakeCluster.leader("a", 1));
        shell.muster.refusal = FakeMuster.refused(MusterException.Reason.PERMISSION_DENIED, "no permission");

        assertThat(shell.run("doctor", "--endpoints", "127.0.0.1:1").data())
                .contains("it is unknown whether a unit of shop/orders is listed twice: no permission");
    }

    @Test
    void readableSecretsAreAWarningOfApplyAndANoteOfDoctor() {
        answer = "{\"changes\":[],\"units\":[]}";
        Run without = run("keeper", "apply", "--dry-run", "-w", "json");
        String text = "the unit a can read the private key or token of the node; 'hosts.sh setup' separates them";
        answer = "{\"changes\":[],\"units\":[],\"exposure\":\"" + text + "\"}";
        assertThat(run("keeper", "apply", "--dry-run", "-w", "json"))
                .isEqualTo(new Run(0, without.data(), "warning: " + text + "\n"));

        shell.environment.put("MUSTER_KEEPER_DATA", folder.toString());
        assertThat(shell.run("doctor", "--endpoints", "127.0.0.1:1", "-w", "simple")
                        .data())
                .containsPattern("note\t.*the unit a can read.*hosts.sh setup");
        assertThat(orders).contains("{\"do\":\"ps\",\"exposure\":\"true\"}");
    }

    @Test
    void lastLinesGoOnInTheOlderFile() throws IOException {
        Files.writeString(folder.resolve("orders.log.1"), "line 1\nline 2\nli");
        Path log = Files.writeString(folder.resolve("orders.log"), "ne 3\nline 4\n");
        answer = "{\"file\":\"" + log + "\"}";
        assertThat(run("keeper", "logs", "orders", "--lines", "3").data()).isEqualTo("line 2\nline 3\nline 4\n");
    }

    @Test
    void refusalsAndAbsenceHaveTheirExitCodes() throws IOException {
        answer = "{\"problem\":\"unit nobody (expected: one of orders)\"}";
        Run refused = run("keeper", "start", "nobody");
        assertThat(refused.exitCode()).isEqualTo(4);
        assertThat(refused.messages()).isEqualTo("unit nobody (expected: one of orders)\n");
        answer = "";
        assertThat(run("keeper", "ps").exitCode()).isEqualTo(1);
        keeper.close();
        Run absent = run("keeper", "ps");
        assertThat(absent.exitCode()).isEqualTo(2);
        assertThat(absent.messages())
                .startsWith("no keeper answers at " + folder.resolve("control"))
                .contains("export MUSTER_KEEPER_DATA=");
    }

    @Test
    void keeperItselfIsLeftToTheLauncher() {
        assertThat(shell.run("keeper", "run", "--manifests", "x").messages())
                .contains("start it with the launcher: bin/muster keeper run");
        assertThat(shell.run("keeper", "validate", "x").exitCode()).isEqualTo(1);
    }

    private Run run(String... words) {
        String[] all = Arrays.copyOf(words, words.length + 2);
        all[words.length] = "--data";
        all[words.length + 1] = folder.toString();
        return shell.run(all);
    }

    private void serve() {
        while (keeper.isOpen()) {
            try (SocketChannel caller = keeper.accept()) {
                ByteBuffer line = ByteBuffer.allocate(4096);
                while (line.position() == 0 || line.get(line.position() - 1) != '\n') {
                    caller.read(line);
                }
                orders.add(new String(line.array(), 0, line.position(), StandardCharsets.UTF_8).strip());
                String next = Optional.ofNullable(answers.poll()).orElse(answer);
                caller.write(ByteBuffer.wrap((next + "\n").getBytes(StandardCharsets.UTF_8)));
            } catch (ClosedChannelException e) {
                return;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
