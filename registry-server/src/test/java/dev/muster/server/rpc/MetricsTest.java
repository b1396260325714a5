// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.muster.config.site.MirrorNames;
import dev.muster.config.system.SystemNames;
import dev.muster.core.keyspace.Uint128;
import dev.muster.server.ReferenceTable;
import dev.muster.server.metrics.MetricsFormat;
import dev.muster.server.metrics.ServicesPage;
import dev.muster.server.replica.Replicas;
import dev.muster.support.Child;
import dev.muster.v1.CreateKeyspaceRequest;
import dev.muster.v1.ExpiringCredential;
import dev.muster.v1.KeyspacesGrpc;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.SetNamespaceQuotaRequest;
import dev.muster.v1.Status;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ClientCalls;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The metrics of a node, and the dashboard, rules and manual that use them. */
final class MetricsTest {
    private static final Path MONITORING = Path.of("..", "deploy", "monitoring");
    private static final Pattern SERIES = Pattern.compile("(?m)^([a-z]\\w*)(?:\\{(.*)})? \\S+$");
    private static final Pattern TYPE = Pattern.compile("(?m)^# HELP (muster_\\w+) (.*)\n# TYPE \\S+ (\\w+)$");
    private static final Pattern USED_METRIC = Pattern.compile("\\b(?:muster|jvm|process)_\\w+");

    private final TestNode node = TestNode.leader();

    @BeforeEach
    void addPeer() {
        node.metrics.raft().followLag(() -> Map.of("n2", 7L));
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void everySeriesExistsBeforeTheFirstEvent() {
        Set<String> before = series().keySet();
        node.registry().register(Replicas.register("orders", "a", 0));
        Refusals.status(() -> node.registry().lookup(LookupRequest.getDefaultInstance()));

        await().untilAsserted(() -> assertThat(series())
                .containsEntry("muster_rpc_completed_total{code=\"OK\",method=\"Registry.Register\"}", 1.0)
                .containsEntry("muster_rpc_completed_total{code=\"INVALID_ARGUMENT\",method=\"Registry.Lookup\"}", 1.0)
                .containsEntry("muster_rpc_duration_seconds_count{method=\"Registry.Register\"}", 1.0)
                .containsEntry("muster_instances", 1.0)
                .containsEntry("muster_raft_is_leader", 1.0)
                .containsEntry("muster_raft_follower_lag_entries{peer=\"n2\"}", 7.0)
                .containsEntry("muster_tls_certificate_expiry_timestamp_seconds{use=\"node\"}", 0.0)
                .containsEntry("muster_build_info{version=\"1.0-test\"}", 1.0));
        assertThat(series().keySet()).isEqualTo(before);
    }

    @Test
    void servicesAndHostsAreCountedInTotalAndByName() {
        registerBackup("a", Status.STATUS_DOWN, Map.of());
        registerBackup("b", Status.STATUS_DOWN, Map.of());
        node.registry().register(Replicas.register("orders", "a", 0));

        await().untilAsserted(() -> assertThat(series())
                .containsEntry("muster_fleet_services{condition=\"down\"}", 1.0)
                .containsEntry("muster_fleet_services{condition=\"healthy\"}", 1.0)
                .containsEntry("muster_fleet_hosts{condition=\"degraded\"}", 1.0)
                .containsEntry("muster_fleet_instances{state=\"down\"}", 2.0)
                .containsEntry("muster_fleet_instances{state=\"lost\"}", 0.0)
                .containsEntry("muster_fleet_losses_complete", 1.0));
        assertThat(page()).doesNotContain("orders");
        assertThat(servicesPage().lines().filter(line -> line.startsWith("muster_service_")))
                .containsExactlyInAnyOrder(
                        "muster_service_condition{namespace=\"default\",service=\"orders\",condition=\"healthy\"} 1",
                        "muster_service_condition{namespace=\"muster\",service=\"backup\",condition=\"down\"} 1",
                        "muster_service_instances{namespace=\"default\",service=\"orders\",state=\"serving\"} 1",
                        "muster_service_instances{namespace=\"muster\",service=\"backup\",state=\"serving\"} 0",
                        "muster_service_instances{namespace=\"muster\",service=\"backup\",state=\"down\"} 2");
    }

    @Test
    void theFullestNamespaceIsShownWithoutItsName() {
        String ratio = "muster_namespace_quota_used_ratio";
        node.registry().register(Replicas.register("orders", "a", 0));
        assertThat(series()).containsEntry(ratio, 0.0);

        for (String name : List.of("default", "secret")) {
            node.cluster()
                    .setNamespaceQuota(SetNamespaceQuotaRequest.newBuilder()
                            .setNamespace(name)
                            .setBytes(64 << 10)
                            .build());
        }

        assertThat(series().get(ratio)).isBetween(0.005, 0.05);
        assertThat(page()).doesNotContain("secret");
    }

    @Test
    void regularBackupsAreCountedByTheirResult() {
        registerBackup("good", Status.STATUS_UP, Map.of("interval", "PT24H"));
        registerBackup("failing", Status.STATUS_DOWN, Map.of("interval", "PT24H"));
        registerBackup("starting", Status.STATUS_STARTING, Map.of("interval", "PT24H"));
        registerBackup("good-last", Status.STATUS_UP, Map.of("interval", "PT24H"));
        registerBackup("followed", Status.STATUS_DOWN, Map.of("revision", "7"));

        assertThat(series())
                .containsEntry("muster_backups{state=\"good\"}", 1.0)
                .containsEntry("muster_backups{state=\"failing\"}", 1.0);
    }

    @Test
    void followedBackupsAreCountedAlsoAfterTheirEnd() {
        registerBackup("a", Status.STATUS_UP, Map.of());
        registerBackup("a-last", Status.STATUS_DOWN, Map.of());
        registerBackup("b", Status.STATUS_DOWN, Map.of());
        registerBackup("c-last", Status.STATUS_DOWN, Map.of());
        registerBackup("regular-last", Status.STATUS_UP, Map.of("interval", "PT24H"));

        assertThat(series())
                .containsEntry("muster_followed_backups{state=\"current\"}", 1.0)
                .containsEntry("muster_followed_backups{state=\"stale\"}", 1.0)
                .containsEntry("muster_followed_backups{state=\"ended\"}", 1.0);
    }

    @Test
    void nextBackupIsDueOneIntervalAfterTheLastGoodOneOfEachFolder() {
        String due = "muster_backup_due_timestamp_seconds";
        registerBackup("foreign", Status.STATUS_UP, Map.of("interval", "daily", "last-good", "yesterday"));
        registerBackup("huge", Status.STATUS_UP, Map.of("interval", "PT2000000000000000H", "last-good", time(0)));
        assertThat(series()).containsEntry(due, 0.0);

        registerBackup("a-last", Status.STATUS_UP, Map.of("interval", "PT1H", "last-good", time(1000)));
        registerBackup("a", Status.STATUS_DOWN, Map.of("interval", "PT1H", "last-good", time(2000)));
        assertThat(series()).containsEntry(due, 5600.0);

        registerBackup("ended-last", Status.STATUS_UP, Map.of("interval", "PT1M", "last-good", time(3000)));
        assertThat(series()).containsEntry(due, 3060.0);
    }

    private static String time(long seconds) {
        return Instant.ofEpochSecond(seconds).toString();
    }

    private void registerBackup(String id, Status status, Map<String, String> metadata) {
        RegisterRequest.Builder request = Replicas.register("backup", id, 0).toBuilder();
        request.getInstanceBuilder()
                .setStatus(status)
                .putAllMetadata(metadata)
                .getKeyBuilder()
                .setNamespace("muster");
        node.registry().register(request.build());
    }

    @Test
    void clientsCannotCreateSeries() {
        MethodDescriptor<LookupRequest, ?> invented = RegistryGrpc.getLookupMethod().toBuilder()
                .setFullMethodName("muster.v1.Registry/Invented")
                .build();
        Set<String> before = series().keySet();
        Refusals.status(() -> ClientCalls.blockingUnaryCall(
                node.channel, invented, CallOptions.DEFAULT, LookupRequest.getDefaultInstance()));

        await().untilAsserted(() -> assertThat(series())
                .containsEntry("muster_rpc_completed_total{code=\"UNIMPLEMENTED\",method=\"other\"}", 1.0));
        assertThat(series().keySet()).isEqualTo(before);
    }

    @Test
    void callsOfAllServicesAreCounted() {
        assertThat(CallTracer.SERVICES)
                .extracting(ServiceDescriptor::getName)
                .containsExactlyInAnyOrderElementsOf(node.server.services().methods().getServices().stream()
                        .map(service -> service.getServiceDescriptor().getName())
                        .filter(name -> name.startsWith("muster.v1."))
                        .toList());
    }

    @Test
    void formatDependsOnWhatTheClientAccepts() {
        String openMetrics = "application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.3";
        assertThat(node.metrics.page().render(MetricsFormat.accepted("")).contentType())
                .startsWith("text/plain; version=0.0.4");
        assertThat(node.metrics
                        .page()
                        .render(MetricsFormat.accepted(openMetrics))
                        .contentType())
                .startsWith("application/openmetrics-text");
        assertThat(node.metrics
                        .page()
                        .render(MetricsFormat.accepted("application/openmetrics-text;q=0, text/plain"))
                        .contentType())
                .startsWith("text/plain");
        assertThat(new String(
                        node.metrics
                                .page()
                                .render(MetricsFormat.accepted(openMetrics))
                                .body(),
                        StandardCharsets.UTF_8))
                .endsWith("# EOF\n");
    }

    @Test
    void rulesAndDashboardUseMetricsThatExist() throws IOException {
        addSite();
        String page = page() + servicesPage();
        for (String file : List.of("alerts.yml", "dashboard.json")) {
            Set<String> used = USED_METRIC
                    .matcher(Files.readString(MONITORING.resolve(file)))
                    .results()
                    .map(metric -> metric.group())
                    .collect(toCollection(TreeSet::new));
            assertThat(used)
                    .as(file)
                    .hasSizeGreaterThan(10)
                    .allSatisfy(metric -> assertThat(page).containsPattern("(?m)^" + metric + "[ {]"));
        }
    }

    @Test
    void keyspacesAreCountedWithoutTheirNames() {
        take(thousandNumbers("secret-a"), 899);
        take(thousandNumbers("secret-b"), 900);
        take(thousandNumbers("secret-c").setRate(1).setBurst(950), 1);
        assertThat(series()).containsEntry("muster_keyspace_highest_used_ratio", 0.9);
        take(thousandNumbers("secret-d"), 1_000);

        for (String state : List.of("open", "nearly_exhausted", "high_ceiling", "exhausted")) {
            assertThat(series()).containsEntry("muster_keyspaces{state=\"" + state + "\"}", 1.0);
        }
        assertThat(page()).doesNotContain("secret");
        assertThat(series()).containsEntry("muster_new_keyspaces_closed", 0.0);
    }

    private static CreateKeyspaceRequest.Builder thousandNumbers(String name) {
        return CreateKeyspaceRequest.newBuilder()
                .setName(name)
                .setStart(Uint128.of(99_000).toProto())
                .setMax(Uint128.of(99_999).toProto());
    }

    private void take(CreateKeyspaceRequest.Builder keyspace, int size) {
        KeyspacesGrpc.KeyspacesBlockingStub stub = KeyspacesGrpc.newBlockingStub(node.channel);
        stub.create(keyspace.build());
        stub.nextKeySet(NextKeySetRequest.newBuilder()
                .setKeyspace(keyspace.getName())
                .setSize(size)
                .build());
    }

    @Test
    void theTablesOfMetricsAreCurrent() throws IOException {
        addSite();
        table(page()).assertIsIn("metrics.md", "The node and its totals");
        table(servicesPage()).assertIsIn("metrics.md", "Each service and host");
    }

    private static ReferenceTable table(String page) {
        ReferenceTable table = new ReferenceTable("Metric", "Type", "Labels", "Meaning");
        Matcher metric = TYPE.matcher(page);
        while (metric.find()) {
            table.add("`" + metric.group(1) + "`", metric.group(3), labels(page, metric.group(1)), metric.group(2));
        }
        return table;
    }

    private void addSite() {
        RegisterRequest.Builder report = Replicas.register(MirrorNames.SITES, "east", 0).toBuilder();
        report.getInstanceBuilder().getKeyBuilder().setNamespace(SystemNames.NAMESPACE);
        node.registry().register(report.build());
    }

    private static String labels(String page, String metric) {
        Matcher first =
                Pattern.compile("(?m)^" + metric + "(?:_bucket)?\\{(.*)}").matcher(page);
        return first.find()
                ? Arrays.stream(first.group(1).split(",", -1))
                        .map(label -> label.substring(0, label.indexOf('=')))
                        .filter(label -> !label.equals("le"))
                        .map(label -> "`" + label + "`")
                        .reduce((a, b) -> a + ", " + b)
                        .orElse("")
                : "";
    }

    /** Runs the tests of the rules with their own tool. Skipped if it is not on the path. */
    @Tag("system")
    @Test
    void rulesFireInTheDescribedCasesOnly() throws IOException, InterruptedException {
        String program = Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> Path.of(folder, "promtool"))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst()
                .orElseGet(() -> {
                    String reason = "skipped: there is no promtool on the path";
                    System.out.println(reason);
                    return abort(reason);
                });
        Child.of(
                        program,
                        "test",
                        "rules",
                        "src/test/resources/monitoring/alerts-test.yml",
                        "src/test/resources/monitoring/alerts-timing-test.yml")
                .runOrFail();
    }

    private String page() {
        return new String(node.metrics.page().render(MetricsFormat.accepted("")).body(), StandardCharsets.UTF_8);
    }

    private String servicesPage() {
        ExpiringCredential.Builder client =
                ExpiringCredential.newBuilder().setName("orders").setKind("token");
        node.metrics.followCredentials(() -> List.of(client.build()), identity -> true);
        return ServicesPage.of(node.metrics.census("").join())
                .collect(Integer.MAX_VALUE)
                .orElseThrow()
                .toStringUtf8();
    }

    /** The series of the registry with their values. Those of the JVM depend on its garbage collector. */
    private Map<String, Double> series() {
        Map<String, Double> values = new TreeMap<>();
        SERIES.matcher(page()).results().map(line -> line.group()).forEach(line -> {
            int space = line.lastIndexOf(' ');
            if (line.startsWith("muster_")) {
                values.put(line.substring(0, space), Double.valueOf(line.substring(space + 1)));
            }
        });
        return values;
    }
}
