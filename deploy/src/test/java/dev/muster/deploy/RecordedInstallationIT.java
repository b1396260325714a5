// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.support.Child.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This release runs on the files that {@code setup} and {@code deploy} of each earlier release have left on the hosts and in the operator's
 * directory. {@code cluster-tests/record-installation.sh} has recorded them, and describes them.
 */
@EnabledOnOs(OS.LINUX)
@Tag("system")
@Timeout(900)
final class RecordedInstallationIT {
    private static final Path RELEASES =
            Path.of("../cluster-tests/src/test/resources/compatibility").toAbsolutePath();
    private static final Map<String, String> HOSTS = Map.of("alpha", "10.77.0.1", "delta", "10.77.0.4");
    private static final Pattern TEXT_FOR_PEOPLE = Pattern.compile(".*\\.(plan|line|cause)");

    @TempDir
    private Path folder;

    private Rack rack;
    private Process webhook;

    static List<String> releases() throws IOException {
        try (Stream<Path> releases = Files.list(RELEASES)) {
            return releases.filter(release -> Files.exists(release.resolve("installation")))
                    .map(release -> String.valueOf(release.getFileName()))
                    .sorted()
                    .toList();
        }
    }

    @AfterEach
    void switchAllOff() throws Exception {
        if (webhook != null) {
            webhook.descendants().forEach(ProcessHandle::destroyForcibly);
            webhook.destroyForcibly();
        }
        if (rack != null) {
            rack.switchOff();
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void installationServesAndTakesAllCommands(String release) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/node")), "skipped: there is no /usr/bin/node");
        rack = Rack.start(folder);
        RackCluster hosts = new RackCluster(rack, HOSTS);
        hosts.powerOn();
        hosts.plugIn();
        Path recorded = RELEASES.resolve(release).resolve("installation");
        unpackOperator(recorded);
        for (String host : hosts.hosts()) {
            unpackAndStart(host, recorded);
        }

        await().atMost(RackCluster.SOON)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(answersOfWeb()).containsExactly("2", "2"));
        assertThat(operate("hosts.sh status alpha"))
                .as("the cluster remembers its hosts for services")
                .contains("delta");
        assertThat(operate("muster keys next ticket --cert tls/web.pem --key tls/web-key.pem --write-out simple"))
                .as("the service keeps its keyspace")
                .containsPattern("\\b42\\b");
        // Recordings from 0.8.0 on have this file, and also secrets, deployers and notifiers.
        boolean hasServiceCommands = Files.exists(recorded.resolve("outputs.txt"));
        if (hasServiceCommands) {
            assertWebHasItsSecret();
            keepersPublishTheDeployerAndTheNotifiers();
            notifiersReachTheirWebhook();
            commandsForServicesAnswerAsRecorded(recorded);
        }

        operate("muster rollback web --hosts alpha,delta");
        assertThat(answersOfWeb()).containsExactly("1", "1");
        operate("printf 3 >web/version; muster deploy web.yaml web --hosts alpha,delta");
        assertThat(answersOfWeb()).containsExactly("3", "3");
        if (hasServiceCommands) {
            assertWebHasItsSecret();
            verificationGetsTheRecordedVariables(recorded);
        }
        renewalFollowsTheNotesInTls();
    }

    private void assertWebHasItsSecret() throws Exception {
        for (String host : HOSTS.keySet()) {
            assertThat(rack.succeeds(host, "tr '\\0' '\\n' </proc/$(pgrep -n -u muster-web node)/environ")
                            .lines())
                    .as(host)
                    .contains("PASSWORD=recorded-password");
        }
    }

    private void keepersPublishTheDeployerAndTheNotifiers() {
        await().atMost(RackCluster.SOON).pollInterval(Duration.ofSeconds(2)).untilAsserted(() -> {
            String units = operate("muster ps --write-out simple");
            for (String host : HOSTS.keySet()) {
                assertThat(units)
                        .contains(host + "\tregistry-notifier\tok")
                        .containsPattern(host + "\tweb\tok\t.*\tbob\t");
            }
        });
    }

    private void notifiersReachTheirWebhook() throws Exception {
        Path messages = folder.resolve("messages");
        webhook = rack.program(WebhookProgram.class, messages.toString()).start();
        await("the webhook").atMost(RackCluster.SOON).until(() -> Files.exists(messages));

        for (String host : HOSTS.keySet()) {
            rack.succeeds(
                    host,
                    "runuser -u muster_notifier -- /opt/muster/bin/muster notify --test --url-file /etc/muster/notifier-url");
        }

        assertThat(Files.readAllLines(messages))
                .filteredOn(message -> message.contains("test message"))
                .hasSameSizeAs(HOSTS.keySet());
    }

    private void commandsForServicesAnswerAsRecorded(Path recorded) throws Exception {
        String[] parts = Files.readString(recorded.resolve("outputs.txt")).split("(?m)^\\$ ", -1);
        for (String part : List.of(parts).subList(1, parts.length)) {
            String[] commandAndOutput = part.split("\n", 2);
            operate(commandAndOutput[0] + " --write-out json >answer.json || test $? = 10");
            assertKept(
                    commandAndOutput[0] + ": ",
                    JsonParser.parseString(commandAndOutput[1]),
                    JsonParser.parseString(Files.readString(folder.resolve("answer.json"))));
        }
    }

    /** Checks that each recorded field has its value. Further fields are allowed, and texts for people may differ. */
    private static void assertKept(String path, JsonElement recorded, JsonElement now) {
        assertThat(now).as(path).hasSameClassAs(recorded);
        if (TEXT_FOR_PEOPLE.matcher(path).matches()) {
            return;
        }
        switch (recorded) {
            case JsonObject fields ->
                fields.asMap()
                        .forEach((name, value) -> assertKept(
                                path + "." + name, value, now.getAsJsonObject().get(name)));
            case JsonArray items -> {
                assertThat(now.getAsJsonArray().asList()).as(path).hasSize(items.size());
                for (int i = 0; i < items.size(); i++) {
                    assertKept(
                            path + "[" + i + "]",
                            items.get(i),
                            now.getAsJsonArray().get(i));
                }
            }
            default -> assertThat(now).as(path).isEqualTo(recorded);
        }
    }

    private void verificationGetsTheRecordedVariables(Path recorded) throws Exception {
        operate("printf 4 >web/version; muster deploy web.yaml web --verify 'env | cut -d= -f1 >variables'");

        assertThat(answersOfWeb()).containsExactly("4", "4");
        assertThat(Files.readAllLines(folder.resolve("variables")))
                .containsAll(Files.readAllLines(recorded.resolve("verify-variables.txt")));
    }

    /** Issues new certificates with the recorded names. The other files of {@code tls} are the recorded ones. */
    private void unpackOperator(Path recorded) throws Exception {
        operate("""
                tar --extract --no-same-owner --file '%s/operator.tar.gz'
                muster tls init --nodes n1=%s --dir issued
                muster tls add --dir issued $(ls tls | sed -n 's/-key.pem$//p' | grep -vxE 'ca|operator|n1')
                for file in tls/*.pem; do cat issued/$(<$file) >$file; done
                """.formatted(recorded, HOSTS.get("alpha")));
    }

    private void unpackAndStart(String host, Path recorded) throws Exception {
        rack.copy(Rack.DISTRIBUTION, host, "/opt/" + Rack.DISTRIBUTION.getFileName());
        rack.copy(recorded, host, "/root/recorded");
        rack.copy(folder.resolve("tls"), host, "/root/tls");
        Result started = rack.on(host, """
                set -e
                while IFS=: read -r name _ _ _ comment home shell; do
                  useradd --system --user-group --comment "$comment" --home-dir $home --no-create-home --shell $shell $name
                done <recorded/%1$s-users.txt
                tar --extract --file recorded/%1$s.tar.gz --directory /
                for file in $(find /etc/muster -type f -name '*.pem*'); do cat tls/$(<$file) >$file; done
                rm -r recorded tls
                ln -s %2$s /opt/muster
                systemctl daemon-reload
                systemctl start muster-keeper
                """.formatted(host, Rack.DISTRIBUTION.getFileName()));
        assertThat(started.code()).as(started.text()).isZero();
    }

    private void renewalFollowsTheNotesInTls() throws Exception {
        String former = Files.readString(folder.resolve("tls/web.pem"));

        operate("hosts.sh renew alpha");

        for (String host : HOSTS.keySet()) {
            assertThat(rack.read(host, "/etc/muster/deployed/web/cert.pem"))
                    .isNotEqualTo(former)
                    .isEqualTo(Files.readString(folder.resolve("tls/web.pem")));
        }
    }

    private List<String> answersOfWeb() throws Exception {
        return operate("""
                        for url in $(muster services get web -w simple | grep -o 'http://[0-9.:]*'); do
                          curl --noproxy '*' -fsS --max-time 60 $url; echo
                        done
                        """).lines().toList();
    }

    private String operate(String commands) throws Exception {
        Result result = rack.shell("export MUSTER_ENDPOINTS=" + HOSTS.get("alpha") + ":7440\n" + commands);
        System.out.println(commands + "\n" + result.text());
        assertThat(result.code()).as("%s%n%s", commands, result.text()).isZero();
        return result.text();
    }
}
