// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.languages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The clients for Python and Node.js in real servers, which are called through a view while they start, change and stop. */
@ClusterTest(embedded = true, nodes = 1)
@Tag("nightly")
@Tag("timed")
final class ServersTest {
    private static final String DEBIAN = "python-debian-servers";
    private static final String CONDA = "python-conda-servers";
    private static final Path PYTHON = Program.PROJECT.resolve("integrations/python");
    private static final Path SOURCES = Program.PROJECT.resolve("cluster-tests/src/test/resources/languages/servers");

    private final String service = UUID.randomUUID().toString();
    private final List<Child> programs = new ArrayList<>();
    private TestCluster cluster;
    private MusterClient client;
    private ServiceView view;
    private SteadyCalls calls;

    @BeforeEach
    void prepare(TestCluster started) {
        cluster = started;
        client = cluster.client();
        view = client.view(service);
        calls = new SteadyCalls(view);
    }

    @AfterEach
    void close() {
        calls.close();
        view.close();
        programs.forEach(Child::close);
    }

    @ParameterizedTest
    @CsvSource({
        DEBIAN + ", -k sync orders:wsgi",
        DEBIAN + ", -k sync --preload orders:wsgi",
        DEBIAN + ", -k gthread orders:wsgi",
        DEBIAN + ", -k gthread --preload orders:wsgi",
        DEBIAN + ", -k gevent orders:wsgi",
        DEBIAN + ", -k gevent --preload orders:wsgi",
        DEBIAN + ", -k gevent --preload patched:wsgi",
        CONDA + ", -k gthread orders:wsgi",
        CONDA + ", -k gevent --preload orders:wsgi"
    })
    void gunicornIsOneInstanceThatOutlastsAWorker(String python, String arguments) {
        Child server = gunicorn(python, arguments);
        List<ServiceInstance> registered = awaitListed(server, 1);

        replaceWorker(server);

        assertThat(client.lookup(service).instances()).isEqualTo(registered);
        stop(server, "TERM");
    }

    /** Such a master of gunicorn 25 never yields to greenlets. It does not replace a worker either, also without Muster. */
    @ParameterizedTest
    @ValueSource(strings = CONDA)
    void gunicornRegistersInAMasterThatIsPatched(String python) {
        Child server = gunicorn(python, "-k gevent --preload --graceful-timeout 2 patched:wsgi");
        awaitListed(server, 1);

        stop(server, "TERM");
    }

    @ParameterizedTest
    @ValueSource(strings = {DEBIAN, CONDA})
    void gunicornDrainsAfterItHasReadItsConfigurationAgain(String python) {
        Child server = gunicorn(python, "orders:wsgi");
        List<ServiceInstance> registered = awaitListed(server, 1);
        Set<Long> before = workers(server);

        server.signal("HUP");
        until(() -> !before.containsAll(calls.pids()));

        assertThat(client.lookup(service).instances()).isEqualTo(registered);
        stop(server, "TERM");
    }

    /** During a reload, the master of gunicorn 25 takes no signal until the old workers have ended. */
    @ParameterizedTest
    @ValueSource(strings = CONDA)
    void gunicornStopsDuringAReload(String python) {
        Child server = gunicorn(python, "--graceful-timeout 3600 orders:wsgi");
        awaitListed(server, 1);
        until(() -> calls.pids().size() == 2);

        server.signal("HUP");

        stop(server, "TERM");
    }

    @ParameterizedTest
    @CsvSource({
        DEBIAN + ", orders:asgi, 1, TERM",
        DEBIAN + ", orders:asgi, 1, INT",
        DEBIAN + ", orders:plain_asgi --workers 2, 2, TERM",
        CONDA + ", orders:asgi, 1, TERM"
    })
    void uvicornDrainsBeforeItsPortCloses(String python, String arguments, int instances, String signal) {
        Child server = uvicorn(python, arguments);
        awaitListed(server, instances);

        stop(server, signal);

        assertThat(server.output().contains("lifespan ended")).isEqualTo(!arguments.contains("plain"));
    }

    /** The Uvicorn of Debian starts no worker again. */
    @ParameterizedTest
    @ValueSource(strings = CONDA)
    void uvicornReplacesAWorker(String python) {
        Child server = uvicorn(python, "orders:asgi --workers 2");
        awaitListed(server, 2);

        replaceWorker(server);

        until(() -> view.instances().size() == 2);
        stop(server, "TERM");
    }

    @ParameterizedTest
    @ValueSource(strings = {DEBIAN, CONDA})
    void uvicornWithTheSameIdReplacesAnother(String python) {
        Child old = uvicorn(python, "orders:asgi");
        awaitListed(old, 1);

        Child next = uvicorn(python, "orders:asgi");
        old.awaitExit();
        until(() -> calls.pids().contains(next.pid()));

        assertThat(old.output()).contains("a newer process", "lifespan ended");
        stop(next, "TERM");
    }

    @ParameterizedTest
    @ValueSource(strings = CONDA)
    void uvicornDoesNotStartWithAWrongArgument(String python) {
        Child server = uvicorn(python, "orders:wrong_asgi");

        assertThat(server.awaitExit().code()).isNotZero();
        assertThat(server.output()).contains("weight: 0");
    }

    @ParameterizedTest
    @CsvSource({"node, cluster, 1", "node, managed, 2", "node-newest, cluster, 1", "node-newest, managed, 2"})
    void workersOfNodejsDoNotFenceEachOther(String node, String mode, int instances) {
        Child server = start(port(), node, SOURCES + "/orders.mjs " + mode);
        awaitListed(server, instances);
        until(() -> calls.pids().size() == 2);

        replaceWorker(server);

        until(() -> view.snapshot().all().size() == instances);
        stop(server, "TERM");
        assertThat(calls.pids()).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(strings = "node")
    void serverOfNodejsWithTheSameIdReplacesAnother(String node) {
        Child old = start(port(), node, SOURCES + "/orders.mjs alone");
        awaitListed(old, 1);

        Child next = start(port(), node, SOURCES + "/orders.mjs alone");

        assertThat(old.awaitExit().code()).isNotZero();
        assertThat(old.output()).contains("FENCED");
        stop(next, "TERM");
    }

    @ParameterizedTest
    @CsvSource({DEBIAN + ", -k sync", CONDA + ", -k gthread", CONDA + ", -k gevent"})
    void workersOfGunicornOutlastTheDrainIfAllGetTheSignal(String python, String arguments) {
        Child server = gunicorn(python, arguments + " orders:wsgi");
        awaitListed(server, 1);
        until(() -> calls.pids().size() == 2);

        server.process().children().forEach(ProcessHandle::destroy);
        stop(server, "TERM");

        assertThat(server.output().lines().filter(line -> line.contains("Booting worker")))
                .hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "node-newest"})
    void workersOfNodejsWaitForThePrimaryButNotForASilentConnection(String node) throws IOException {
        int port = port();
        Child server = start(port, node, SOURCES + "/orders.mjs cluster");
        awaitListed(server, 1);
        until(() -> calls.pids().size() == 2);

        try (Socket silent = new Socket(InetAddress.getLoopbackAddress(), port)) {
            server.process().children().forEach(ProcessHandle::destroy);
            stop(server, "TERM");

            assertThat(silent.getInputStream().read()).isEqualTo(-1);
        }
        assertThat(calls.pids()).hasSize(2);
        assertThat(server.output()).doesNotContain("MusterWarning");
    }

    @ParameterizedTest
    @ValueSource(strings = "node")
    void clusterOfNodejsIsListedOnlyWhileAWorkerListens(String node) throws IOException {
        Child server = start(port(), node, SOURCES + "/orders.mjs cluster");
        awaitListed(server, 1);

        Path broken = Files.createFile(cluster.folder().resolve(service));
        server.process().children().forEach(ProcessHandle::destroyForcibly);
        until(() -> view.instances().isEmpty());
        Files.delete(broken);

        awaitListed(server, 1);
        assertThat(server.output()).contains("no worker listens");
    }

    @ParameterizedTest
    @ValueSource(strings = "node")
    void drainOfAnOperatorOutlastsACrashOfAllWorkers(String node) throws IOException {
        Child server = start(port(), node, SOURCES + "/orders.mjs cluster");
        ServiceInstance listed = awaitListed(server, 1).get(0);
        client.writeDirect(Change.update(listed.key(), InstanceUpdate.none().status(InstanceStatus.DRAINING)));

        Path broken = Files.createFile(cluster.folder().resolve(service));
        server.process().children().forEach(ProcessHandle::destroyForcibly);
        until(() -> view.snapshot().all().isEmpty());
        Files.delete(broken);
        until(() -> !view.snapshot().all().isEmpty());

        assertThat(view.snapshot().all()).extracting(ServiceInstance::status).containsExactly(InstanceStatus.DRAINING);
    }

    @ParameterizedTest
    @ValueSource(strings = "node")
    void workerOfNodejsWarnsIfNobodyRegisters(String node) {
        Child server = start(port(), node, SOURCES + "/orders.mjs forgotten");

        until(() -> server.output().contains("its primary has not called serve"));
    }

    /** Without gevent, {@link PackagesTest} leaves these tests of the package out. */
    @ParameterizedTest
    @ValueSource(strings = {DEBIAN, CONDA})
    void testsForGeventPass(String python) {
        Child tests = start(0, python, "-m unittest discover -k Gevent " + PYTHON + "/tests");
        tests.awaitSuccess();
        assertThat(tests.output()).contains("\nOK\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", DEBIAN})
    void maintenanceOfAServerCoversItsWorkers(String runtime) {
        Child server = runtime.equals(DEBIAN)
                ? uvicorn(runtime, "orders:asgi --workers 2")
                : start(port(), runtime, SOURCES + "/orders.mjs managed");
        String id = awaitListed(server, 2).get(0).id().replaceFirst("-\\d+$", "");
        MaintenanceScope scope = MaintenanceScope.instance(InstanceKey.of(service, id));

        client.maintenance().start(scope, "");
        assertThat(client.lookup(service).notServing()).isEqualTo(2);

        client.maintenance().end(scope);
        assertThat(client.lookup(service).instances()).hasSize(2);
    }

    private Child gunicorn(String python, String arguments) {
        return start(port(), python, "-m gunicorn -c " + SOURCES + "/gunicorn.conf.py " + arguments);
    }

    private Child uvicorn(String python, String arguments) {
        int port = port();
        return start(port, python, "-m uvicorn --no-access-log --port " + port + " " + arguments);
    }

    /** The spare port is the first of the block that a further node would have. */
    private int port() {
        return cluster.sparePort() + programs.size();
    }

    private Child start(int port, String runtime, String arguments) {
        Map<String, String> variables = Map.of(
                "MUSTER_HTTP_ENDPOINTS",
                Drivers.httpEndpoints(cluster),
                "PYTHONPATH",
                PYTHON + "/src:" + SOURCES,
                "HOME",
                cluster.folder().toString(),
                "SERVICE",
                service,
                "ADDRESS",
                "127.0.0.1:" + port);
        List<String> command = new ArrayList<>(List.of(arguments.split(" ", -1)));
        command.add(0, Program.runtime(runtime));
        Child program = Program.start(cluster.folder(), variables, command.toArray(String[]::new));
        programs.add(program);
        return program;
    }

    private List<ServiceInstance> awaitListed(Child server, int instances) {
        until(() -> !view.instances().isEmpty());
        assertThat(server.output()).contains("application loaded");
        until(() -> view.instances().size() == instances && !calls.pids().isEmpty());
        return client.lookup(service).instances();
    }

    private void replaceWorker(Child server) {
        until(() -> workers(server).size() >= 2);
        Set<Long> before = workers(server);
        long worker = calls.pids().iterator().next();
        assertThat(before).contains(worker);

        ProcessHandle.of(worker).orElseThrow().destroy();

        until(() -> !before.containsAll(calls.pids()));
    }

    private void stop(Child server, String signal) {
        server.signal(signal);
        until(() -> view.snapshot().all().stream().anyMatch(each -> each.status() == InstanceStatus.DRAINING));
        // Newer versions of Uvicorn end by the signal that has stopped them.
        assertThat(server.awaitExit().code()).as(server::output).isIn(0, 143);

        assertThat(client.lookup(service).known()).as(server::output).isFalse();
        assertThat(calls.failures()).as(server::output).isEmpty();
        assertThat(server.output()).doesNotContain("Traceback");
    }

    private void until(Callable<Boolean> condition) {
        await("see " + programs.get(programs.size() - 1).log())
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(condition);
    }

    private static Set<Long> workers(Child server) {
        return server.process().children().map(ProcessHandle::pid).collect(Collectors.toSet());
    }
}
