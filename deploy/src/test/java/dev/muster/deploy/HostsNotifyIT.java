// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import dev.muster.support.Child.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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

/** The messages after {@code hosts.sh setup --notify}, with three hosts of nodes and one host for services. */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
@Tag("timed")
@Timeout(3_000)
final class HostsNotifyIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** Longer than a second notifier waits for the first. */
    private static final Duration DUPLICATE_TIME = Duration.ofSeconds(35);

    /** Longer than a critical problem waits for its message. */
    private static final Duration MESSAGE_TIME = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    private Rack rack;
    private RackCluster cluster;
    private Process webhook;
    private int seen;

    @BeforeEach
    void switchHostsOn() throws Exception {
        rack = Rack.start(folder);
        rack.useArchives();
        cluster = new RackCluster(rack, Map.of("alpha", "10.77.0.1", "beta", "10.77.0.2", "gamma", "10.77.0.3"));
        cluster.powerOn();
        cluster.plugIn();
        powerOnDelta();
        webhook = rack.program(WebhookProgram.class, folder.resolve("messages").toString())
                .start();
        await("the webhook").until(() -> Files.exists(folder.resolve("messages")));
    }

    @AfterEach
    void switchOff() throws Exception {
        if (webhook != null) {
            webhook.descendants().forEach(ProcessHandle::destroyForcibly);
            webhook.destroyForcibly();
        }
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void eachOutageIsOneMessageAndPlannedWorkIsNone() throws Exception {
        assertThat(cluster.succeeds("setup", "--services", "delta")).contains("nobody will be told");
        Path url = Files.writeString(folder.resolve("webhook.url"), WebhookProgram.URL);
        assertThat(cluster.succeeds("setup", "--notify", url.toString()))
                .contains("alpha delta will send")
                .doesNotContain("s3cret");
        assertThat(messages()).hasSize(2).allMatch(message -> message.contains("test message"));
        seen = 2;
        operate("muster backup save before-worker.backup");

        plannedWork();
        aWorkerThatIsGivenUp();
        aPowerCutOfAHostWithANotifier();
        theLossOfTwoNodes();
        aCallerWhoseAccessARestoreHasDropped();

        assertThat(rack.succeeds("delta", "ps ax; cat /var/lib/muster-keeper/logs/*"))
                .doesNotContain("s3cret");
    }

    private void plannedWork() throws Exception {
        operate("""
                mkdir worker
                printf '%s\\n' 'argv: [/bin/sh, run]' 'trial: 1s' 'restart: {budget: 2}' >worker.yaml
                for version in 1 2 3; do
                  echo "until [ -e /srv/poison ]; do sleep 1; done; exit $version" >worker/run
                  MUSTER_DEPLOYER=alice muster deploy worker.yaml worker --hosts gamma,delta
                done
                hosts.sh restart alpha beta gamma
                hosts.sh renew alpha beta gamma
                muster maintenance start --host beta --reason reboot --yes
                """);
        rack.cutPower("beta");
        expectNoMessage(MESSAGE_TIME.plus(DUPLICATE_TIME));
        powerOn("beta");
        await("all units")
                .atMost(RackCluster.SOON)
                .until(() -> !shell("muster ps").text().contains("maintenance"));
        operate("muster maintenance end --host beta");
        expectNoMessage(MESSAGE_TIME);
        assertThat(operate("muster ps worker")).contains("alice");
        assertThat(operate("muster problems")).contains("found no problems");
    }

    private void aWorkerThatIsGivenUp() throws Exception {
        onWorkers("touch /srv/poison");
        expectOneMessage("CRITICAL: worker on", "is given up");
        assertThat(cluster.script("status")).satisfies(status -> {
            assertThat(status.code()).isEqualTo(5);
            assertThat(status.text()).contains("worker on delta is given up", "worker on gamma is given up");
        });
        assertThat(doctor()).contains("problem: worker on delta is given up");
        onWorkers("rm /srv/poison; muster keeper start worker");
        expectOneMessage("RESOLVED: worker on");
    }

    private void aPowerCutOfAHostWithANotifier() throws Exception {
        rack.cutPower("delta");
        expectOneMessage("CRITICAL: host delta is lost, with registry-notifier, worker");
        assertThat(doctor()).contains("problem: host delta is lost");
        powerOnDelta();
        expectOneMessage("RESOLVED: host delta is lost");
    }

    private void theLossOfTwoNodes() throws Exception {
        rack.cutPower("beta");
        rack.cutPower("gamma");
        expectOneMessage("CRITICAL: the registry does not answer");
        assertThat(doctor()).contains("problem: ");
        powerOn("beta");
        powerOn("gamma");
        expectOneMessage("RESOLVED: the registry does not answer");
    }

    private void aCallerWhoseAccessARestoreHasDropped() throws Exception {
        operate("""
                mkdir caller
                echo 'while :; do /opt/muster/bin/muster services watch worker; sleep 5; done' >caller/run
                printf '%s\\n' 'argv: [/bin/sh, run]' 'trial: 1s' >caller.yaml
                muster deploy caller.yaml caller --hosts delta
                hosts.sh down alpha beta gamma
                """);
        for (String host : cluster.hosts()) {
            rack.succeeds(host, "find /var/lib/muster -mindepth 1 -delete");
        }
        cluster.succeeds(
                "setup", "--restore", folder.resolve("before-worker.backup").toString());
        // The registry was away during the restore, which may have been a message of its own.
        await("the refused caller")
                .atMost(LIMIT)
                .until(() -> !unseenAbout("its certificate caller").isEmpty());
        assertThat(doctor()).contains("problem: the registry refuses the client", "caller");
        operate("muster access admit caller --no-issue");
        await("its end")
                .atMost(LIMIT)
                .during(DUPLICATE_TIME)
                .until(() -> unseenAbout("its certificate caller").size() == 2);
        assertThat(unseenAbout("its certificate caller").get(1)).contains("RESOLVED: the registry refuses the client");
    }

    private void expectOneMessage(String... parts) throws IOException {
        long start = System.nanoTime();
        await(parts[0]).atMost(LIMIT).until(() -> messages().size() > seen);
        System.out.println(
                "after " + Duration.ofNanos(System.nanoTime() - start).toSeconds() + " s: "
                        + messages().get(seen));
        assertThat(messages().get(seen++)).contains(parts);
        expectNoMessage(DUPLICATE_TIME);
    }

    private void expectNoMessage(Duration time) {
        await().during(time)
                .atMost(time.plusSeconds(5))
                .untilAsserted(() -> assertThat(unseenAbout("")).isEmpty());
    }

    private List<String> unseenAbout(String text) throws IOException {
        return messages().stream()
                .skip(seen)
                .filter(message -> message.contains(text))
                .toList();
    }

    private List<String> messages() throws IOException {
        return Files.readAllLines(folder.resolve("messages")).stream()
                .map(body -> JsonParser.parseString(body)
                        .getAsJsonObject()
                        .get("text")
                        .getAsString())
                .toList();
    }

    private String doctor() throws Exception {
        Result result = rack.on("alpha", "/opt/muster/bin/muster doctor");
        assertThat(result.code()).as(result.text()).isEqualTo(5);
        return result.text();
    }

    private void onWorkers(String commands) throws Exception {
        rack.succeeds("gamma", commands);
        rack.succeeds("delta", commands);
    }

    private void powerOn(String host) throws Exception {
        rack.powerOn(host, !host.equals("gamma"));
        cluster.plugIn(host);
    }

    private void powerOnDelta() throws Exception {
        rack.powerOn("delta", true);
        rack.plugIn("delta", "10.77.0.4");
        await("ssh to delta")
                .atMost(RackCluster.SOON)
                .until(() -> rack.on("delta", "true").code() == 0);
    }

    private String operate(String commands) throws Exception {
        Result result = shell(commands);
        assertThat(result.code()).as("%s%n%s", commands, result.text()).isZero();
        return result.text();
    }

    private Result shell(String commands) throws Exception {
        return rack.shell("export MUSTER_ENDPOINTS=" + cluster.endpoints() + "\n" + commands);
    }
}
