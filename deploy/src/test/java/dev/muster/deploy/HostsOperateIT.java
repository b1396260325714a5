// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.support.Child.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands of {@code muster} for services, as a user with sudo. The services run on delta and epsilon, and the node on alpha. The test
 * itself logs in only to prepare the hosts, and to check them.
 */
@EnabledOnOs(OS.LINUX)
@Tag("system")
@Timeout(1_500)
final class HostsOperateIT {
    private static final Path PROJECT = Path.of("..").toAbsolutePath();
    private static final Path JAR = PROJECT.resolve("integrations/tests/spring-jpa/web/target/tickets-executable.jar");
    private static final Map<String, String> HOSTS =
            Map.of("alpha", "10.77.0.1", "delta", "10.77.0.4", "epsilon", "10.77.0.5");
    private static final String CALL =
            "curl --noproxy '*' -s -o /dev/null --max-time 20 -w '%{http_code} %{time_total}\\n' http://10.77.0.1/count";
    private static final String DATABASE = "jdbc:h2:tcp://10.77.0.254/./tickets";

    @TempDir
    private Path folder;

    private final List<Process> background = new ArrayList<>();
    private Rack rack;
    private RackCluster hosts;

    @BeforeEach
    void setUpWithSudo() throws Exception {
        assumeTrue(Files.exists(JAR), "skipped: there is no " + JAR + "; build with -Papplications");
        for (String program : List.of("/usr/bin/node", "/usr/bin/sudo", "/usr/lib/python3/dist-packages/grpc")) {
            assumeTrue(Files.exists(Path.of(program)), "skipped: there is no " + program);
        }
        rack = Rack.start(folder);
        rack.useArchives();
        hosts = new RackCluster(rack, HOSTS);
        hosts.powerOn();
        hosts.plugIn();
        for (String host : HOSTS.keySet()) {
            Result user = rack.on(
                    host,
                    "useradd --create-home --password '*' ops && echo 'ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops");
            assertThat(user.code()).as(user.text()).isZero();
        }
        operate("hosts.sh setup ops@alpha --services ops@delta,ops@epsilon");
    }

    @AfterEach
    void switchAllOff() throws Exception {
        background.forEach(HostsOperateIT::kill);
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void springServiceWithADatabasePasswordBehindNginx() throws Exception {
        Files.copy(JAR, folder.resolve("tickets.jar"));
        startDatabase();
        operate(Manual.commands("deploy-jar.md", "Deploy").get(0).replace("delta,epsilon", "ops@delta,ops@epsilon"));
        startNginx();
        await("the route")
                .atMost(RackCluster.SOON)
                .until(() -> shell(CALL).text().startsWith("200 "));
        Process caller = start("while :; do " + CALL + " >>calls; sleep 0.1; done");

        assertThat(operate("muster logs tickets"))
                .contains("delta | ", "epsilon | ", "Started TicketsApplication")
                .doesNotContain("first-password");
        operate("muster restart tickets");
        sql("first-password", "create user green password 'second-password' admin");
        operate("echo 'grace: 20s' >>tickets.yaml; " + secrets("green", "second-password")
                + " | muster deploy tickets tickets.jar --secrets - --label two");
        sql("first-password", "alter user blue set password 'revoked'");
        operate("muster rollback tickets");
        assertThat(operate("muster history tickets")).containsPattern("epsilon +\\w+ +withdrawn +\\S+ +two +anna");
        assertThat(ends(1, secrets("green", "wrong-password") + " | muster deploy tickets tickets.jar --secrets -"))
                .contains("has failed on ops@delta")
                .doesNotContain("epsilon gets");
        assertThat(operate("muster logs tickets --failed --hosts ops@delta"))
                .contains("Wrong user name or password")
                .doesNotContain("wrong-password");
        List<String> calls = Files.readAllLines(folder.resolve("calls"));
        kill(caller);
        assertThat(calls).hasSizeGreaterThan(300).allMatch(call -> call.startsWith("200 "));

        powerCutOfOneHostFailsNoLaterRequest();
        rack.cutPower("delta");
        powerOn("delta", "epsilon");
        await("the service returns")
                .atMost(RackCluster.SOON)
                .pollInterval(Duration.ofSeconds(3))
                .until(() -> shell("muster ps tickets").code() == 0
                        && operate("muster services get tickets -w simple")
                                        .lines()
                                        .filter(line -> line.contains("\tup\t"))
                                        .count()
                                == 2);
        assertThat(
                        operate(
                                "curl --noproxy '*' -fsS --retry 5 --retry-all-errors --cacert site.pem --resolve shop:443:10.77.0.1 https://shop/insert"))
                .containsPattern("\\d+$");
        operate("muster undeploy tickets");
        assertIsGone("tickets");
    }

    private void startDatabase() throws Exception {
        operate("unzip -q -j tickets.jar 'BOOT-INF/lib/h2-*'; " + secrets("blue", "first-password") + " >tickets.env");
        start(
                "exec java -XX:TieredStopAtLevel=1 -cp h2-*.jar org.h2.tools.Server -tcp -tcpAllowOthers -ifNotExists >database.log");
        await("the database")
                .atMost(RackCluster.SOON)
                .until(() -> shell("grep running database.log").code() == 0);
        sql("first-password", "select 1");
    }

    private void sql(String password, String statement) throws Exception {
        assertThat(operate("java -cp h2-*.jar org.h2.tools.Shell -url %s -user blue -password %s -sql \"%s\""
                        .formatted(DATABASE, password, statement)))
                .doesNotContain("Error");
    }

    private static String secrets(String user, String password) {
        return "printf '%%s\\n' SPRING_JPA_GENERATEDDL=true SPRING_DATASOURCE_{URL=%s,USERNAME=%s,PASSWORD=%s}"
                .formatted(DATABASE, user, password);
    }

    private void startNginx() throws Exception {
        operate("""
                mkdir programs; cp "$(command -v nginx)" programs
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=shop -addext subjectAltName=DNS:shop -keyout site-key.pem -out site.pem
                scp site.pem site-key.pem alpha:/root
                """);
        rack.copy(folder.resolve("programs"), "alpha", "/usr/sbin");
        rack.succeeds(
                "alpha",
                Manual.commands("proxies.md", "HTTPS")
                                .get(0)
                                .lines()
                                .filter(line -> line.startsWith("install"))
                                .map(line -> line + "\n")
                                .reduce("", String::concat)
                        + """
                sed 's/orders/tickets/; s/^\\( *\\)#\\([ls]\\)/\\1\\2/' /opt/muster/conf/nginx.conf >/etc/muster/nginx.conf
                sed s/orders/tickets/g /opt/muster/conf/keeper/nginx.yaml.example >/etc/muster/keeper/nginx.yaml
                muster keeper apply
                """);
    }

    /** The cable goes first. Otherwise the host would close its connections, which one without power does not. */
    private void powerCutOfOneHostFailsNoLaterRequest() throws Exception {
        String calls = operate("ip link set epsilon nomaster; for call in {1..150}; do " + CALL + "; sleep 0.1; done");
        rack.cutPower("epsilon");

        assertThat(calls.lines())
                .hasSize(150)
                .allMatch(call -> call.startsWith("200 "))
                .as("nginx has tried the silent host")
                .anyMatch(call -> call.startsWith("200 1."));
    }

    @Test
    void grpcServiceAndWorker() throws Exception {
        operate("""
                mkdir prices worker
                for name in prices worker; do cp '%1$s'/deploy/src/test/resources/deployed/$name.py $name; done
                cp -R '%1$s'/integrations/python/src/muster worker
                (cd prices; muster keeper init --name prices --protocol grpc --hosts ops@delta,ops@epsilon -- /usr/bin/python3 prices.py) >prices.yaml
                (cd worker; muster keeper init --protocol none --hosts ops@delta,ops@epsilon -- /usr/bin/python3 worker.py) >worker.yaml
                sed -i 's/^trial: .*/trial: 1s/' prices.yaml worker.yaml
                printf 1 >prices/version
                echo API_KEY=first-key | muster deploy prices prices --secrets -
                echo QUEUE_TOKEN=first-token | muster deploy worker worker --secrets -
                """.formatted(PROJECT));
        assertThat(operate("muster logs prices; muster logs worker -w json"))
                .contains("delta | serving with the key", "{\"host\":\"epsilon\",\"line\":\"working with the token")
                .doesNotContain("first-");
        operate("""
                muster restart prices; muster restart worker
                printf 2 >prices/version; touch worker/two
                muster deploy prices prices; muster deploy worker worker
                echo API_KEY=second-key | muster deploy prices prices --secrets -
                echo QUEUE_TOKEN=second-token | muster deploy worker worker --secrets -
                muster rollback prices; muster rollback worker
                """);
        await("a call after the rollback")
                .untilAsserted(() -> assertThat(rack.read("delta", "/var/lib/muster-homes/worker/calls"))
                        .endsWith("1 second-key\n"));
        for (String host : List.of("delta", "epsilon")) {
            assertThat(rack.read(host, "/var/lib/muster-homes/worker/calls").lines())
                    .containsOnly("1 first-key", "2 first-key", "2 second-key", "1 second-key");
        }
        secretsAreOnlyWhereTheyBelong();
        versionThatAnswers500NeverReachesTheSecondHost();
        skippedHostCatchesUp();
        removalLeavesAnInterruptedDeploymentAlone();
        operate("muster undeploy prices");
        assertIsGone("prices");
        assertThat(
                        operate(
                                "echo API_KEY=last-key | muster deploy prices prices --secrets - --hosts ops@delta; muster logs prices --hosts ops@delta"))
                .as("the log of the removed unit")
                .contains("serving with the key <hidden>")
                .doesNotContain("-key");
        assertThat(
                        operate(
                                "hosts.sh backup newest.backup ops@alpha ops@delta; muster backup verify newest.backup; stat -c %a newest.backup"))
                .contains("after-change.backup from", "whole: ")
                .endsWith("600\n");
    }

    private void secretsAreOnlyWhereTheyBelong() throws Exception {
        assertThat(
                        rack.succeeds(
                                "delta",
                                "ps axww | grep -c 'second-ke[y]' || true; grep -rlE '(first|second)-key' /etc /opt /run/muster* /var/lib/muster-keeper --exclude='prices*.log' | xargs stat -c '%n %U %a' | sort"))
                .isEqualTo("""
                        0
                        /etc/muster/deployed/prices/environment root 600
                        /etc/muster/deployed/prices/environment.1 root 600
                        /etc/muster/deployed/prices/environment.2 root 600
                        /etc/muster/deployed/prices/secrets root 600
                        """);
        assertThat(
                        operate(
                                "muster events ls --namespace muster --limit 1000 -w json; muster events ls --limit 1000 -w json; muster history prices; cat tls/prices.has-secrets"))
                .contains("by anna")
                .doesNotContain("first-key", "second-key");
    }

    private void versionThatAnswers500NeverReachesTheSecondHost() throws Exception {
        String deploy = "muster deploy web web --verify 'curl --noproxy \"*\" -fsS $INSTANCE_URL'";
        operate("""
                mkdir web; cp '%s'/deploy/src/test/resources/deployed/web.mjs web
                echo '{"name": "web", "version": "1.0.0", "main": "web.mjs"}' >web/package.json
                muster keeper init web --hosts ops@delta,ops@epsilon | sed 's/^trial: .*/trial: 1s/' >web.yaml
                printf 1 >web/version
                """.formatted(PROJECT) + deploy);

        assertThat(ends(1, "printf broken >web/version; " + deploy))
                .contains("verify: curl: (22)", "trying to return ops@delta")
                .doesNotContain("epsilon gets");
        assertThat(operate("muster history web -w simple | cut -f 1,3,5")).isEqualTo("""
                delta\tcurrent\t1.0.0
                delta\twithdrawn\t1.0.0
                epsilon\tcurrent\t1.0.0
                """);
    }

    private void skippedHostCatchesUp() throws Exception {
        Process logs = start("exec muster logs prices --follow >followed 2>&1");
        await("the log")
                .atMost(RackCluster.SOON)
                .until(() -> shell("grep -q 'epsilon |' followed").code() == 0);
        rack.cutPower("epsilon");
        Files.writeString(folder.resolve("prices.env"), "API_KEY=third-key\n");

        assertThat(ends(3, "muster deploy prices prices --secrets prices.env")).contains("--skip epsilon");
        assertThat(ends(5, "muster logs prices")).contains("delta | ", "ops@epsilon does not answer");
        long lines = Files.readAllLines(folder.resolve("followed")).stream()
                .filter(line -> line.startsWith("delta | "))
                .count();
        assertThat(operate("muster deploy prices prices --secrets prices.env --skip epsilon"))
                .containsPattern("epsilon +skipped");
        assertThat(Files.readAllLines(folder.resolve("followed")))
                .filteredOn(line -> line.startsWith("delta | "))
                .hasSizeGreaterThan((int) lines)
                .noneMatch(line -> line.contains("-key"));
        kill(logs);

        powerOn("epsilon");
        await("the units")
                .atMost(RackCluster.SOON)
                .pollInterval(Duration.ofSeconds(2))
                .until(() -> shell("muster history prices | grep -q 'epsilon.*current'")
                                .code()
                        == 0);
        assertThat(ends(3, "muster deploy prices prices")).contains("different secrets");
        assertThat(operate("muster deploy prices prices --secrets prices.env"))
                .containsPattern("delta +unchanged")
                .containsPattern("epsilon +changed");
    }

    private void removalLeavesAnInterruptedDeploymentAlone() throws Exception {
        Process interrupted =
                start("printf picky >web/version; exec muster deploy web web --hosts ops@epsilon >interrupted 2>&1");
        await("the host changes")
                .atMost(RackCluster.SOON)
                .until(() -> shell("grep -q 'epsilon: web: ' interrupted").code() == 0);
        kill(interrupted);
        String state = """
                muster keeper history web --wait -w simple 2>/dev/null
                muster keeper ps -w simple 2>/dev/null | grep ^web | cut -f 1-4
                find /etc/muster/deployed/web /etc/muster/keeper/web.yaml /opt/muster-releases/web -type f | sort | xargs cksum
                """;
        await("the deployment has failed")
                .atMost(RackCluster.SOON)
                .until(() -> rack.succeeds("epsilon", state).contains("failed"));
        String before = rack.succeeds("epsilon", state);

        assertThat(ends(3, "muster undeploy worker")).contains("--yes to delete it");
        operate("muster undeploy worker --yes");

        assertThat(rack.succeeds("epsilon", state)).isEqualTo(before).contains("web/pending");
        assertIsGone("worker");
    }

    private void assertIsGone(String service) throws Exception {
        for (String host : List.of("delta", "epsilon")) {
            assertThat(rack.succeeds(
                            host,
                            "ls /etc/muster/deployed /etc/muster/keeper /opt/muster-releases /var/lib/muster-homes"))
                    .doesNotContain(service);
        }
        assertThat(operate("ls tls; muster access ls; muster access roles; muster ps; muster problems"))
                .doesNotContain(service);
    }

    private void powerOn(String... names) throws Exception {
        for (String host : names) {
            hosts.add(host, HOSTS.get(host));
        }
    }

    private Process start(String commands) throws IOException {
        Process process = rack.command(
                        "bash",
                        "-c",
                        "cd \"$0\"; PATH=$1:$PATH; " + commands,
                        folder.toString(),
                        rack.programs().resolve("bin").toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        background.add(process);
        return process;
    }

    private static void kill(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }

    private String operate(String commands) throws Exception {
        return ends(0, commands);
    }

    private String ends(int code, String commands) throws Exception {
        Result result = shell(commands);
        System.out.println(commands + "\n" + result.text());
        assertThat(result.code()).as("%s%n%s", commands, result.text()).isEqualTo(code);
        return result.text();
    }

    private Result shell(String commands) throws Exception {
        return rack.shell("export MUSTER_ENDPOINTS=10.77.0.1:7440 MUSTER_DEPLOYER=anna\n" + commands);
    }
}
