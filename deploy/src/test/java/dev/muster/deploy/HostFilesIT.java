// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.support.Child;
import dev.muster.support.Child.Result;
import dev.muster.support.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The configuration files of the distribution, installed with other paths and ports than on a host of its own. */
@DisabledOnOs(OS.WINDOWS)
@Timeout(180)
@Tag("system")
final class HostFilesIT {
    private static final Path HOME =
            Path.of(System.getProperty("muster.distribution")).toAbsolutePath();
    private static final Duration LONGEST = Duration.ofSeconds(60);
    /** Of no file of users. */
    private static final int OTHER_USER = 12_345;

    private Path host;
    private int port;
    private boolean asOtherUser;
    private Child keeper;

    @BeforeEach
    void install() throws IOException {
        host = Files.createTempDirectory("host");
        for (String folder : List.of("etc/muster/keeper", "var/lib/muster", "var/lib/muster-keeper")) {
            Files.createDirectories(host.resolve(folder));
        }
        Files.createDirectory(host.resolve("var/lib/muster-nginx"));
        port = FreePorts.forNodes(3);
    }

    @AfterEach
    void end() throws Exception {
        if (keeper != null) {
            for (String unit : List.of("registry-node", "nginx")) {
                muster("keeper", "stop", unit);
            }
            keeper.stop();
        }
        try (Stream<Path> files = Files.walk(host)) {
            files.sorted((a, b) -> b.compareTo(a)).forEach(file -> file.toFile().delete());
        }
    }

    @Test
    void systemdAcceptsItsFiles() throws Exception {
        requireProgram("systemd-analyze");
        for (String unit : List.of("muster-keeper.service", "muster-server.service")) {
            Path file = copy("systemd/" + unit, unit);
            Result result = Script.run(host, Map.of(), "systemd-analyze", "verify", "--man=no", file.toString());
            assertThat(result.text()).isEmpty();
            assertThat(result.code()).isZero();
            assertThat(file)
                    .content()
                    .contains("Wants=network-online.target", "After=network-online.target", "StartLimitIntervalSec=0");
        }
        assertThat(host.resolve("muster-keeper.service")).content().contains("After=nss-user-lookup.target");
        Path users = copy("systemd/muster.sysusers", "muster.conf");
        Result result = Script.run(host, Map.of(), "systemd-sysusers", "--root=" + host, users.toString());
        assertThat(result.code()).as(result.text()).isZero();
        assertThat(host.resolve("etc/passwd")).content().startsWith("muster:");
    }

    /** A keeper probes its own host, so the probes of a registered unit may use loopback. The node does not listen there. */
    @Test
    void noFileIsForOneMachineOnly() throws IOException {
        for (String folder : List.of("conf", "systemd")) {
            try (Stream<Path> files = Files.walk(HOME.resolve(folder))) {
                assertThat(files.filter(Files::isRegularFile))
                        .isNotEmpty()
                        .allSatisfy((Path file) -> assertThat(withoutProbesOfInstances(Files.readString(file)))
                                .doesNotContain("127.0.0.1", "localhost", "preset: local"));
            }
        }
    }

    private static String withoutProbesOfInstances(String text) {
        return text.contains("\nregister:") ? text.replaceAll("(?m)^(ready|alive): .*", "") : text;
    }

    @Test
    void nodeThatWaitsForTheOthersIsReadyAtTheAddressOfItsHost() throws Exception {
        copy("conf/muster.yaml", "etc/muster/muster.yaml");
        copy("conf/keeper/registry-node.yaml.example", "etc/muster/keeper/registry-node.yaml");
        keep();

        await().atMost(LONGEST).until(() -> phase("registry-node").equals("ready"));
        await().atMost(LONGEST)
                .until(() -> muster("keeper", "logs", "registry-node").text().contains("waiting for n2"));
        assertThat(phase("registry-node")).isEqualTo("ready");
    }

    @Test
    void nginxRunsAsTheUserOfTheKeeper() throws Exception {
        String nginx = requireProgram("nginx");
        copy("conf/nginx.conf", "etc/muster/nginx.conf");
        Path manifest = copy("conf/keeper/nginx.yaml.example", "etc/muster/keeper/nginx.yaml");
        Files.writeString(manifest, Files.readString(manifest).replace("/usr/sbin/nginx", nginx));
        asOtherUser = canBeOtherUser();
        keep();

        await().atMost(LONGEST).until(() -> phase("nginx").equals("ready"));
        assertThat(get().statusCode()).as("no list of orders has come yet").isEqualTo(502);
        Path routes = host.resolve("var/lib/muster-nginx");
        String orders = "unix:" + routes.resolve("orders");
        Files.writeString(
                routes.resolve("orders.conf"),
                "upstream orders { server " + orders + "; } server { listen " + orders + "; return 200 hello; }");
        Result reloaded = muster("keeper", "reload", "nginx");
        assertThat(reloaded.code()).as(reloaded.text()).isZero();
        await().atMost(LONGEST).until(() -> get().body().equals("hello"));
        assertThat(muster("keeper", "logs", "nginx").text()).contains("GET /orders");
    }

    /** Installs a file of the distribution with the paths, addresses and ports of this test. */
    private Path copy(String from, String to) throws IOException {
        Path file = Files.writeString(
                host.resolve(to),
                Files.readString(HOME.resolve(from))
                        .replace("/opt/muster", HOME.toString())
                        .replace("/etc/muster", host + "/etc/muster")
                        .replace("/var/lib/muster", host + "/var/lib/muster")
                        .replace("10.0.0.", "127.0.9.")
                        .replace(":7440", ":" + port)
                        .replace("*:80", "*:" + port)
                        .replace("listen 80", "listen " + port));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        return file;
    }

    private void keep() throws Exception {
        if (asOtherUser) {
            Result owned = Script.run(host, Map.of(), "chown", "-R", OTHER_USER + ":" + OTHER_USER, host.toString());
            assertThat(owned.code()).isZero();
        }
        keeper = Child.of(command(
                        "keeper",
                        "run",
                        "--manifests=" + host.resolve("etc/muster/keeper"),
                        "--data=" + host.resolve("var/lib/muster-keeper"),
                        "--endpoints=none"))
                .start(host.resolve("keeper.log"));
    }

    private String phase(String unit) throws Exception {
        return muster("keeper", "ps", "--write-out", "simple").lines().stream()
                .map(line -> line.split("\t", -1))
                .filter(cells -> cells[0].equals(unit))
                .map(cells -> cells[2])
                .findFirst()
                .orElse("");
    }

    private Result muster(String... words) throws Exception {
        return Script.run(
                host,
                Map.of(
                        "MUSTER_KEEPER_DATA",
                        host.resolve("var/lib/muster-keeper").toString()),
                command(words).toArray(String[]::new));
    }

    private List<String> command(String... words) {
        List<String> command = new ArrayList<>();
        if (asOtherUser) {
            command.addAll(List.of("setpriv", "--reuid=" + OTHER_USER, "--regid=" + OTHER_USER, "--clear-groups"));
        }
        command.add(HOME.resolve("bin/muster").toString());
        command.addAll(List.of(words));
        return command;
    }

    /** Only root can become somebody else, who then has to be able to read the distribution. */
    private boolean canBeOtherUser() throws Exception {
        return "root".equals(System.getProperty("user.name"))
                && Script.run(
                                        host,
                                        Map.of(),
                                        "setpriv",
                                        "--reuid=" + OTHER_USER,
                                        "--clear-groups",
                                        "test",
                                        "-r",
                                        HOME.resolve("bin/muster").toString())
                                .code()
                        == 0;
    }

    private HttpResponse<String> get() throws Exception {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/orders"))
                                .build(),
                        BodyHandlers.ofString());
    }

    /** Returns the path of a program. Skips the test if it is missing. */
    private String requireProgram(String name) throws Exception {
        Result found = Script.run(host, Map.of(), "/bin/sh", "-c", "command -v " + name);
        boolean there = found.code() == 0;
        if (!there) {
            System.out.println("skipped: the program " + name + " is missing");
        }
        assumeTrue(there, "the program " + name + " is missing");
        return found.text().strip();
    }
}
