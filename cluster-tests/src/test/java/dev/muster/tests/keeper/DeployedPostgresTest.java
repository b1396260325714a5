// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import dev.muster.support.FreePorts;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.Programs;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The manifest of the distribution for PostgreSQL, with other paths, a free port, and a user that each machine has. */
@ClusterTest(embedded = true, nodes = 1)
@Tag("nightly")
final class DeployedPostgresTest {
    private static final String ADDRESS = "127.0.0.15";
    private static final String USER = "nobody";

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private final KeptUnit unit = new KeptUnit(host, "db");
    private final int port = FreePorts.next();
    private Path programs;

    @BeforeEach
    void findPrograms() throws IOException {
        programs = Programs.find("postgres").toRealPath().getParent();
    }

    @Test
    void deploymentWithAnOpenConnectionNeedsNoCrashRecovery(TestCluster cluster) throws Exception {
        Path data = createDatabase();
        String manifest = Example.text("postgresql")
                .replace("5432", String.valueOf(port))
                .replace("/srv/postgresql", data.toString())
                .replace("user: postgres", "user: " + USER);
        install(manifest, "old");
        host.keeper(cluster, "--host=" + ADDRESS);
        long old = unit.awaitReady();
        assertThat(ProcessHandle.of(old).orElseThrow().info().user()).contains(USER);

        Files.writeString(data.resolve("postgresql.conf"), "work_mem = 7MB\n", StandardOpenOption.APPEND);
        unit.command("reload");
        await("the new setting").until(() -> output(sql("show work_mem")).equals("7MB"));
        assertThat(unit.pid()).isEqualTo(old);

        output(sql("create table kept as select 42"));
        Child connected = sql("select pg_sleep(170)").start(host.folder().resolve("connected.log"));
        try {
            await("the open connection")
                    .until(() -> output(sql("select count(*) from pg_stat_activity where wait_event = 'PgSleep'"))
                            .equals("1"));
            install(manifest, "new");
            Apply.begin(host).succeeds();
        } finally {
            connected.close();
        }

        assertThat(unit.pid()).isNotEqualTo(old);
        assertThat(output(sql("table kept"))).isEqualTo("42");
        assertThat(cluster.client().lookup("db").instances()).hasSize(1);
        assertThat(host.data().resolve("logs/db.log"))
                .content()
                .contains("fast shutdown request", "database system is shut down")
                .doesNotContain("recovery");
    }

    private void install(String manifest, String version) throws IOException {
        Path link = Files.createSymbolicLink(host.folder().resolve(version), programs);
        host.manifest("db", manifest.replace("/usr/lib/postgresql/15/bin", link.toString()));
    }

    private Path createDatabase() throws IOException, InterruptedException {
        if (!"root".equals(System.getProperty("user.name"))) {
            throw Programs.skipped("only root can run a unit as another user");
        }
        Files.setPosixFilePermissions(host.folder(), PosixFilePermissions.fromString("rwxr-xr-x"));
        Path data = Files.createDirectory(host.folder().resolve("database"));
        output(Child.of("chown", USER, data.toString()));
        output(Child.of(
                        "setpriv",
                        "--reuid=" + USER,
                        programs + "/initdb",
                        "--no-sync",
                        "--no-locale",
                        "--auth=trust",
                        data.toString())
                .in(data));
        Files.writeString(data.resolve("postgresql.conf"), "unix_socket_directories = ''\n", StandardOpenOption.APPEND);
        return data;
    }

    private Child.Builder sql(String statement) {
        return Child.of(
                programs + "/psql",
                "-XAtc",
                statement,
                "postgresql://%s@%s:%d/postgres".formatted(USER, ADDRESS, port));
    }

    private static String output(Child.Builder command) {
        return command.runOrFail().strip();
    }
}
