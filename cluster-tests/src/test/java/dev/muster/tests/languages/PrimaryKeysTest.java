// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.languages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.KeyspaceSpec;
import dev.muster.support.Child;
import dev.muster.support.FreePorts;
import dev.muster.support.Jvm;
import dev.muster.support.Postgres;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.Programs;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Spring Boot with JPA, two forked workers of gunicorn and Node.js fill one primary key in PostgreSQL, all with their
 * default settings, while the registry fails.
 */
@Tag("nightly")
@ExtendWith(ProcessLock.class)
final class PrimaryKeysTest {
    private static final Duration OUTAGE = Duration.ofMinutes(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Path APPLICATION = Program.PROJECT.resolve("integrations/tests/spring-jpa/3/target");
    private static final Path SERVERS = Program.PROJECT.resolve("cluster-tests/src/test/resources/languages/servers");
    private static final String CLUSTER = "registry";
    private static final int SOURCES = 4;

    /**
     * A default reserve is at most ten times what its process has used. A source inserts at most 20 rows per second, so
     * its reserve then lasts for about five minutes.
     */
    private static final int ROWS_BEFORE_FAULTS = 600;

    private final List<Child> programs = new ArrayList<>();
    private final List<CompletableFuture<Void>> callers = new ArrayList<>();
    /** The servers discard lower numbers. */
    private volatile long lowest;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void noInsertFailsThroughAFailoverAnOutageAndATakeover() throws IOException {
        if (!Files.exists(APPLICATION.resolve("run.classpath"))) {
            throw Programs.skipped("the application is not built; use the profile applications");
        }
        Path tools = Programs.find("postgres").toRealPath().getParent();
        try (Postgres database = new Postgres(tools);
                TestCluster first =
                        TestCluster.named("keys-first").clusterName(CLUSTER).start();
                TestCluster standby = TestCluster.named("keys-standby")
                        .clusterName(CLUSTER)
                        .nodes(1)
                        .embedded(true)
                        .start()) {
            // Only its addresses exist before the takeover.
            standby.destroy();
            first.keepFiles();
            first.client()
                    .keyspaces()
                    .create(KeyspaceSpec.of("invoice").width(53).rate(100_000));
            database.sql("create table invoice (id bigint primary key, source text, at timestamptz default now())");
            Child follow = muster(
                    first,
                    "backup",
                    "follow",
                    first.folder() + "/followed",
                    "--endpoints",
                    String.join(",", first.endpoints()));
            Child spring = startSpring(first, standby, database);
            startServers(
                    first,
                    standby,
                    start(first, Map.of(), tools + "/psql", "-Xq", "-vON_ERROR_STOP=1", database.url()));
            awaitRows(database, ROWS_BEFORE_FAULTS);
            follow.awaitOutput("(?m)^ *\\d+ +\\d+ *$", TIMEOUT);
            String faultsBegan = database.sql("select now()");

            first.awaitLeader().kill();
            first.awaitLeader();
            awaitRows(database, 40);

            first.nodes().stream().filter(TestNode::isUp).forEach(TestNode::kill);
            await("the outage")
                    .during(OUTAGE)
                    .atMost(OUTAGE.plus(TIMEOUT))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(this::nothingHasFailed);

            standby.restore(promote(first, follow));
            long firstNewNumber = standby.client().keyspace("invoice").nextLong();
            assertThat(Long.parseLong(database.sql("select max(id) from invoice")))
                    .isLessThan(firstNewNumber);
            until("Spring follows", () -> spring.output().contains("the client registers again"));
            awaitRows(database, 20);
            assertThat(longestPause(database, faultsBegan)).isLessThan(5);

            // The reserves would last for minutes more.
            lowest = standby.client().keyspaces().ledger("invoice").ranges().stream()
                            .filter(range -> range.owner().equals("restore"))
                            .findFirst()
                            .orElseThrow()
                            .last()
                            .toLong()
                    + 1;
            spring.send(Long.toString(lowest));
            awaitRows(database, 20);
            System.out.println(database.sql("select source, count(*), min(id), max(id) from invoice group by source"));
        }
    }

    private Child startSpring(TestCluster first, TestCluster standby, Postgres database) throws IOException {
        String jars = Files.readString(APPLICATION.resolve("run.classpath")).strip();
        return start(
                first,
                Map.of("CLASSPATH", APPLICATION + "/classes:" + jars),
                Jvm.JAVA,
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "dev.muster.invoices.InvoicesApplication",
                "--spring.application.name=invoices",
                "--spring.datasource.url=jdbc:" + database.url(),
                "--muster.discovery.register=false",
                "--muster.endpoints=" + String.join(",", first.endpoints()) + ","
                        + standby.node(1).endpoint());
    }

    private void startServers(TestCluster first, TestCluster standby, Child psql) {
        Map<String, String> variables =
                Map.of("MUSTER_HTTP_ENDPOINTS", Drivers.httpEndpoints(first) + "," + Drivers.httpEndpoints(standby));
        int pythonPort = FreePorts.next();
        int nodePort = FreePorts.next();
        Child gunicorn = start(
                first,
                variables,
                Program.runtime("gunicorn"),
                "--preload",
                "--workers=2",
                "--bind=127.0.0.1:" + pythonPort,
                "--pythonpath=" + Program.PROJECT + "/integrations/python/src," + SERVERS,
                "invoices:wsgi");
        Child node = start(first, variables, Program.node(), SERVERS + "/invoices.mjs", String.valueOf(nodePort));
        until(
                "the servers listen",
                () -> gunicorn.output().contains("Listening") && node.output().contains("Listening"));
        insert(psql, gunicorn.output().replaceFirst("(?s).*before the fork: (\\d+).*", "$1, 'gunicorn master'"));
        for (int port : List.of(pythonPort, pythonPort, nodePort)) {
            callers.add(CompletableFuture.runAsync(
                    () -> insertAnswers(port, psql), task -> new Thread(task, "caller").start()));
        }
    }

    private void insertAnswers(int port, Child psql) {
        while (psql.isAlive()) {
            try (InputStream row = URI.create("http://127.0.0.1:" + port + "/" + lowest)
                    .toURL()
                    .openStream()) {
                insert(psql, new String(row.readAllBytes(), StandardCharsets.UTF_8));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static void insert(Child psql, String row) {
        psql.send("insert into invoice values (" + row + ");");
    }

    /** Waits until each source has inserted so many further rows. */
    private void awaitRows(Postgres database, int count) {
        String query = "select source from invoice where at > '%s' and id >= %d group by source having count(*) >= %d"
                .formatted(database.sql("select now()"), lowest, count);
        until(query, () -> database.sql(query).lines().count() == SOURCES);
    }

    /** Returns the most seconds between two rows of a source. */
    private static double longestPause(Postgres database, String since) {
        return Double.parseDouble(database.sql("""
                select extract(epoch from max(pause))
                from (select at, at - lag(at) over (partition by source order by at) as pause from invoice) as pauses
                where at > '%s'""".formatted(since)));
    }

    private void until(String what, Callable<Boolean> condition) {
        await(what)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> nothingHasFailed() && condition.call());
    }

    private boolean nothingHasFailed() {
        for (Child program : programs) {
            assertThat(program.output()).doesNotContain("insert failed", "Traceback");
            assertThat(program.isAlive()).as(program::output).isTrue();
        }
        callers.forEach(caller -> assertThat(caller).isNotDone());
        return true;
    }

    private static Path promote(TestCluster first, Child follow) {
        follow.stop();
        Path backup = first.folder().resolve("promoted.backup");
        Child promote = muster(
                first,
                "standby",
                "promote",
                first.folder() + "/followed",
                backup.toString(),
                "--yes",
                "--timeout",
                "2s");
        assertThat(promote.awaitExit(TIMEOUT).code()).as(promote::output).isZero();
        return backup;
    }

    private Child start(TestCluster cluster, Map<String, String> variables, String... command) {
        Child program = cluster.closedWithCluster(Program.start(cluster.folder(), variables, command));
        programs.add(program);
        return program;
    }

    private static Child muster(TestCluster cluster, String... arguments) {
        Child child = Release.startCurrent(cluster.folder(), arguments[0], "dev.muster.cli.Main", List.of(arguments));
        cluster.closedWithCluster(() -> {
            if (child.isAlive()) {
                child.kill();
            }
        });
        return child;
    }
}
