// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.muster.config.HostPort;
import dev.muster.config.node.ConfigException;
import dev.muster.config.node.ConfiguredMember;
import dev.muster.config.node.Preset;
import dev.muster.config.node.Setting;
import dev.muster.config.node.SettingKey;
import dev.muster.config.node.SettingKeys;
import dev.muster.config.node.TlsEngine;
import dev.muster.config.node.TlsMode;
import dev.muster.core.Limits;
import dev.muster.server.config.ServerConfig.Bridges;
import dev.muster.server.config.ServerConfig.Events;
import dev.muster.server.config.ServerConfig.Expiry;
import dev.muster.server.config.ServerConfig.Http;
import dev.muster.server.config.ServerConfig.LogFiles;
import dev.muster.server.config.ServerConfig.Snapshots;
import dev.muster.tls.TlsFiles;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerConfigLoaderTest {
    private static final ConfiguredMember N1 = new ConfiguredMember("n1", new HostPort("127.0.0.1", 7440));
    private static final ConfiguredMember N2 = new ConfiguredMember("n2", new HostPort("127.0.0.1", 7450));
    private static final ConfiguredMember N3 = new ConfiguredMember("n3", new HostPort("127.0.0.1", 7460));

    /** The certificates of n1 and n2. */
    @TempDir
    private static Path certificates;

    @TempDir
    private Path folder;

    @BeforeAll
    static void createCertificates() throws IOException {
        new TlsFolder(certificates)
                .create(
                        List.of(Subject.node("n1", List.of("n1")), Subject.node("n2", List.of("n2"))),
                        Instant.now(),
                        Duration.ofDays(1));
    }

    @Test
    void defaultsAreWhatTheManualSays() {
        assertThat(load("--node=n1", "--data=/data", "--peers=n1=127.0.0.1:7440")
                        .config())
                .isEqualTo(new ServerConfig(
                        "n1",
                        Path.of("/data"),
                        false,
                        new HostPort("127.0.0.1", 7440),
                        "127.0.0.1",
                        "muster",
                        List.of(N1),
                        true,
                        List.of(),
                        false,
                        ServerConfig.Tls.OFF,
                        new Http(true, List.of(), Optional.empty()),
                        new Bridges(false, false, "dc1", false, false, Optional.empty(), List.of(), false, false),
                        100_000,
                        Preset.LAN,
                        Duration.ofMillis(500),
                        new Snapshots(20_000, 64L << 20, Duration.ofMinutes(10)),
                        new LogFiles(4L << 20, 64L << 20),
                        256L << 20,
                        new Events(Duration.ofDays(30), 1_000_000, 512L << 20),
                        new Expiry(50, 4, Duration.ofSeconds(30), Duration.ofMinutes(1)),
                        Duration.ofMillis(500),
                        Duration.ofMillis(Limits.DEFAULT_LOCK_PAUSE_MILLIS)));
    }

    @Test
    void theExpiryBudgetIsTheCoresWhenNothingIsSet() {
        dev.muster.internal.v1.Settings core = Limits.defaultSettings();

        assertThat(load("--node=n1", "--data=/data", "--peers=n1=127.0.0.1:7440")
                        .config()
                        .expiry())
                .isEqualTo(new Expiry(
                        core.getExpiryBudgetPercent(),
                        core.getExpiryBudgetMinInstances(),
                        Duration.ofMillis(core.getExpiryWindowMillis()),
                        Duration.ofMillis(core.getHoldMillis())));
    }

    /** Values that differ from the defaults, one for every setting. They reveal a setting that is read but not used. */
    private static Map<String, String> otherThanDefault() {
        Map<String, String> values = new TreeMap<>();
        values.put("node", "n2");
        values.put("data", "/other");
        values.put("peers", "n2=10.0.0.2:7450,n1=10.0.0.1:7440");
        values.put("listen", "0.0.0.0:7450");
        values.put("advertise", "10.0.0.2");
        values.put("cluster", "blue");
        values.put("bootstrap", "off");
        values.put("standby", "10.1.0.1:7440, 10.1.0.2:7440");
        values.put("insecure", "true");
        values.put("tls.mode", "allow");
        values.put("tls.ca", certificates.resolve("ca.pem").toString());
        values.put("tls.cert", certificates.resolve("n2.pem").toString());
        values.put("tls.key", certificates.resolve("n2-key.pem").toString());
        values.put("tls.engine", "jdk");
        values.put("http", "off");
        values.put("http.hosts", "muster.example.org, registry");
        values.put("http.monitoring", "0.0.0.0:7490");
        values.put("eureka", "on");
        values.put("consul", "on");
        values.put("consul.datacenter", "EU-west_1");
        values.put("consul.registration", "on");
        values.put("dns", "on");
        values.put("dns.listen", "127.0.0.1:53");
        values.put("dns.zones", "Consul., sd.example.org");
        values.put("xds", "on");
        values.put("xds.anonymous", "on");
        values.put("limit.requests", "50");
        values.put("preset", "wan");
        values.put("election.timeout", "2s");
        values.put("snapshot.entries", "100");
        values.put("snapshot.bytes", "1 MiB");
        values.put("snapshot.interval", "30s");
        values.put("log.keep-bytes", "7KiB");
        values.put("log.segment", "65536");
        values.put("disk.reserve", "16MiB");
        values.put("events.keep-age", "2h");
        values.put("events.keep-count", "5000");
        values.put("events.keep-bytes", "4MiB");
        values.put("expiry.budget-percent", "20");
        values.put("expiry.min-instances", "9");
        values.put("expiry.window", "2m");
        values.put("expiry.hold", "1h");
        values.put("crash.detection", "off");
        values.put("crash.grace", "2s");
        values.put("restore.lock-pause", "5m");
        return values;
    }

    @Test
    void dnsListensOnItsOwnAddressIfItHasOne() {
        assertThat(otherThanDefaultConfig().listenDns()).isEqualTo(new HostPort("127.0.0.1", 53));
    }

    private static ServerConfig otherThanDefaultConfig() {
        return new ServerConfig(
                "n2",
                Path.of("/other"),
                false,
                new HostPort("0.0.0.0", 7450),
                "10.0.0.2",
                "blue",
                List.of(
                        new ConfiguredMember("n1", new HostPort("10.0.0.1", 7440)),
                        new ConfiguredMember("n2", new HostPort("10.0.0.2", 7450))),
                false,
                List.of(new HostPort("10.1.0.1", 7440), new HostPort("10.1.0.2", 7440)),
                true,
                new ServerConfig.Tls(
                        TlsMode.ALLOW,
                        Optional.of(TlsFiles.of(
                                certificates.resolve("ca.pem"),
                                certificates.resolve("n2.pem"),
                                certificates.resolve("n2-key.pem"))),
                        TlsEngine.JDK),
                new Http(false, List.of("muster.example.org", "registry"), Optional.of(new HostPort("0.0.0.0", 7490))),
                new Bridges(
                        true,
                        true,
                        "eu-west_1",
                        true,
                        true,
                        Optional.of(new HostPort("127.0.0.1", 53)),
                        List.of("consul", "sd.example.org"),
                        true,
                        true),
                50,
                Preset.WAN,
                Duration.ofSeconds(2),
                new Snapshots(100, 1L << 20, Duration.ofSeconds(30)),
                new LogFiles(64L << 10, 7L << 10),
                16L << 20,
                new Events(Duration.ofHours(2), 5_000, 4L << 20),
                new Expiry(20, 9, Duration.ofMinutes(2), Duration.ofHours(1)),
                Duration.ZERO,
                Duration.ofMinutes(5));
    }

    @Test
    void everyKeyCanBeAFlag() {
        assertThat(otherThanDefault().keySet())
                .containsExactlyInAnyOrderElementsOf(
                        SettingKeys.ALL.stream().map(SettingKey::name).toList());

        assertThat(load(otherThanDefault().entrySet().stream().map(e -> "--" + e.getKey() + "=" + e.getValue()))
                        .config())
                .isEqualTo(otherThanDefaultConfig());
        assertThat(load(otherThanDefault().entrySet().stream().flatMap(e -> Stream.of("--" + e.getKey(), e.getValue())))
                        .config())
                .isEqualTo(otherThanDefaultConfig());
    }

    @Test
    void everyKeyCanBeAVariable() {
        Map<String, String> environment = new TreeMap<>();
        otherThanDefault()
                .forEach((key, value) ->
                        environment.put("MUSTER_" + key.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"), value));

        assertThat(ServerConfigLoader.load(List.of(), environment).config()).isEqualTo(otherThanDefaultConfig());
    }

    @Test
    void everyKeyCanStandFlatInAFile() {
        StringBuilder yaml = new StringBuilder();
        otherThanDefault()
                .forEach((key, value) ->
                        yaml.append(key).append(": \"").append(value).append("\"\n"));

        assertThat(load("--config", file(yaml.toString())).config()).isEqualTo(otherThanDefaultConfig());
    }

    @Test
    void keysCanStandNestedInAFileAndPeersAsAList() {
        String file = file("""
                node: n2
                data: /other
                cluster: blue
                bootstrap: off
                preset: wan
                listen: 0.0.0.0:7450
                insecure: true
                peers:
                  - n1=10.0.0.1:7440
                  - n2=10.0.0.2:7450
                standby: [10.1.0.1:7440, 10.1.0.2:7440]
                election:
                  timeout: 2s
                snapshot:
                  entries: 100
                  bytes: 1 MiB
                  interval: 30s
                log.keep-bytes: 7KiB
                log.segment: 64KiB
                disk:
                  reserve: 16MiB
                events:
                  keep-age: 2h
                  keep-count: 5000
                  keep-bytes: 4MiB
                restore:
                  lock-pause: 5m
                crash:
                  detection: off
                  grace: 2s
                expiry:
                  budget-percent: 20
                  min-instances: 9
                  window: 2m
                  hold: 1h
                http: off
                http.hosts: [muster.example.org, registry]
                http.monitoring: 0.0.0.0:7490
                eureka: on
                consul: on
                consul.datacenter: eu-west_1
                consul.registration: on
                dns: on
                dns.listen: 127.0.0.1:53
                dns.zones: consul, sd.example.org
                xds: on
                xds.anonymous: on
                limit:
                  requests: 50
                tls:
                  mode: allow
                  engine: jdk
                  ca: "$certificates/ca.pem"
                  cert: "$certificates/n2.pem"
                  key: "$certificates/n2-key.pem"
                """.replace("$certificates", certificates.toString()));

        assertThat(load("--config", file).config()).isEqualTo(otherThanDefaultConfig());
    }

    @Test
    void flagWinsOverVariableOverFileOverPresetOverDefault() {
        String file = file("""
                node: n1
                data: /from-file
                cluster: from-file
                snapshot:
                  entries: 300
                peers: n1=127.0.0.1:7440
                """);

        EffectiveConfig effective = ServerConfigLoader.load(
                List.of("--data=/from-flag", "--preset", "wan"),
                Map.of(
                        "MUSTER_CONFIG", file,
                        "MUSTER_DATA", "/from-variable",
                        "MUSTER_CLUSTER", "from-variable"));

        assertThat(effective.settings())
                .contains(
                        new Setting("data", "/from-flag", "--data"),
                        new Setting("cluster", "from-variable", "MUSTER_CLUSTER"),
                        new Setting("snapshot.entries", "300", "muster.yaml:5"),
                        new Setting("election.timeout", "1500ms", "preset wan"),
                        new Setting("listen", "127.0.0.1:7440", "peers"),
                        new Setting("snapshot.bytes", "64MiB", "default"));
        assertThat(effective.settings().stream().map(Setting::key))
                .containsExactlyElementsOf(SettingKeys.ALL.stream()
                        .map(SettingKey::name)
                        .filter(key -> !Set.of(
                                        "standby",
                                        "tls.ca",
                                        "tls.cert",
                                        "tls.key",
                                        "http.hosts",
                                        "http.monitoring",
                                        "dns.listen",
                                        "dns.zones")
                                .contains(key))
                        .toList());
        assertThat(effective.describe().lines())
                .contains(
                        "data                   /from-flag         --data",
                        "election.timeout       1500ms             preset wan");
    }

    @Test
    void emptyStandbySiteOverridesOneInTheFile() {
        String file = file("{node: n1, data: /data, peers: 'n1=127.0.0.1:7440', standby: '10.1.0.1:7440'}");

        assertThat(load("--config", file).config().standby()).containsExactly(new HostPort("10.1.0.1", 7440));
        assertThat(load("--config", file, "--standby=").config().standby()).isEmpty();
    }

    @Test
    void presetsSetTheElectionTimeout() {
        assertThat(withPreset("local").electionTimeout()).isEqualTo(Duration.ofMillis(300));
        assertThat(withPreset("lan").electionTimeout()).isEqualTo(Duration.ofMillis(500));
        assertThat(withPreset("wan").electionTimeout()).isEqualTo(Duration.ofMillis(1500));
        assertThat(withPreset("wan").electionTimeoutMax()).isEqualTo(Duration.ofSeconds(3));
    }

    @Test
    void allProblemsAreToldAtOnce() {
        String file = file("""
                snapshot:
                  entires: 5
                  interval: 10
                cluster: Blue Team
                cluster: green
                """);

        ConfigException problems = catchThrowableOfType(
                ConfigException.class,
                () -> ServerConfigLoader.load(
                        List.of(
                                "--config=" + file,
                                "--peers=n1=127.0.0.1:7440,n2",
                                "--lisen",
                                "x",
                                "extra",
                                "--insecure=yes"),
                        Map.of("MUSTER_LOG_SEGMNT", "1MiB", "MUSTER_PRESET", "fast")));

        assertThat(problems.problems())
                .containsExactlyInAnyOrder(
                        "--lisen: unknown (did you mean --listen?) [command line]",
                        "extra: unexpected argument (expected: --key=value) [command line]",
                        "MUSTER_LOG_SEGMNT: unknown (did you mean MUSTER_LOG_SEGMENT?) [environment]",
                        "snapshot.entires: unknown (did you mean snapshot.entries?) [muster.yaml:2]",
                        "cluster: given twice, first at muster.yaml:4 [muster.yaml:5]",
                        "preset: fast (expected: one of local, lan, wan) [MUSTER_PRESET]",
                        "node: missing (expected: the name of this node, one of peers, for instance n1)"
                                + " [--node or MUSTER_NODE]",
                        "peers: n1=127.0.0.1:7440,n2 (expected: name=host:port of every first member, for instance"
                                + " n1=10.0.0.1:7440, n2=10.0.0.2:7440; not n2) [--peers]",
                        "data: missing (expected: the directory for all data of the node, for instance"
                                + " /var/lib/muster) [--data or MUSTER_DATA]",
                        "cluster: Blue Team (expected: lower-case letters, digits, '.', '_' and '-', up to 63, for"
                                + " instance n1) [muster.yaml:4]",
                        "insecure: yes (expected: true or false) [--insecure]",
                        "snapshot.interval: 10 (expected: a number with ms, s, m, h or d, from 1s to 24h, for instance"
                                + " 30s) [muster.yaml:3]");
        assertThat(problems).hasMessageStartingWith("the configuration cannot be used, 12 problems:\n  --lisen");
    }

    @Test
    void plainTextOffLoopbackHasToBeAccepted() {
        String[] offLoopback = {"--node=n1", "--data=/data", "--peers=n1=10.0.0.1:7440"};

        assertThatThrownBy(() -> load(offLoopback))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("listen: 10.0.0.1:7440 (expected: a loopback address, tls.mode=require, or"
                        + " insecure=true: ");
        assertThatThrownBy(() -> load(Stream.concat(Stream.of(offLoopback), Stream.of("--listen=127.0.0.1:7440"))))
                .hasMessageContaining(
                        "advertise: 10.0.0.1 (expected: a loopback address, tls.mode=require, or insecure=true");
        assertThat(load(Stream.concat(Stream.of(offLoopback), Stream.of("--insecure")))
                        .config()
                        .insecure())
                .isTrue();
    }

    @Test
    void addressesHaveToFitTogether() {
        assertThatThrownBy(() -> load("--node=n4", "--data=/d", "--peers=n1=127.0.0.1:7440,n2=127.0.0.1:7450"))
                .hasMessageContaining("node: n4 (expected: one of peers: n1, n2) [--node]");
        assertThatThrownBy(() -> load("--node=n1", "--data=/d", "--peers=n1=127.0.0.1:7440,n1=127.0.0.1:7450"))
                .hasMessageContaining("(expected: each name once, not two of n1) [--peers]");
        assertThatThrownBy(() -> load("--node=n1", "--data=/d", "--peers=n1=127.0.0.1:7440,n2=127.0.0.1:7442"))
                .hasMessageContaining(
                        "(expected: client ports on one host with a distance of at least 4, not n1=127.0.0.1:7440"
                                + " and n2=127.0.0.1:7442) [--peers]");
        assertThatThrownBy(() -> load("--node=n1", "--data=/d", "--peers=n1=127.0.0.1:7440", "--listen=127.0.0.1:7450"))
                .hasMessageContaining("listen: 127.0.0.1:7450 (expected: port 7440, as peers says of n1) [--listen]");
        assertThatThrownBy(() -> load("--node=n1", "--data=/d", "--peers=n1=127.0.0.1:7440", "--advertise=localhost"))
                .hasMessageContaining("advertise: localhost (expected: 127.0.0.1, as peers says of n1) [--advertise]");
        assertThatThrownBy(() -> load("--node=n1", "--data=/d", "--peers=n1=0.0.0.0:7440", "--insecure"))
                .hasMessageContaining("(expected: an address that others can call, not n1=0.0.0.0:7440) [--peers]");
        assertThatThrownBy(() -> load("--node=n1", "--data=/d", "--peers=n1=localhost:7440,n2=-muster:7440"))
                .hasMessageContaining("(expected: host names of letters, digits, '-', '_' and '.', or no client can"
                        + " call n2=-muster:7440) [--peers]");
        assertThatThrownBy(() -> load("--node=n1", "--data=/d", "--peers=n1=127.0.0.1:65533"))
                .hasMessageContaining("a port from 1 to 65532: those up to +3 belong to the node, too");
    }

    @Test
    void aFileThatIsNoneIsRefused() {
        assertThatThrownBy(() -> load("--config=" + folder.resolve("none.yaml")))
                .hasMessageContaining("none.yaml: there is no such file or folder");
        assertThatThrownBy(() -> load("--config", file("node: ["))).hasMessageContaining("muster.yaml: not YAML: ");
        assertThatThrownBy(() -> load("--config", file("- node")))
                .hasMessageContaining("not a list of settings (expected: key: value) [muster.yaml:1]");
        assertThatThrownBy(() -> load("--config", file("node: {a: b}\npeers: [{a: b}]")))
                .hasMessageContaining("node: contains further keys (expected: one value) [muster.yaml:1]")
                .hasMessageContaining(
                        "peers: a list with other things than words (expected: a list of words) [muster.yaml:2]");
        assertThatThrownBy(() -> load("--config", file("snapshot:\n  entries: 500\nsnapshot:\n  bytes: 1MiB\n")))
                .hasMessageContaining("snapshot: given twice (expected: all its keys in one place) [muster.yaml:3]");
    }

    @Test
    void variablesOfOthersAreLeftAlone() {
        EffectiveConfig effective = ServerConfigLoader.load(
                List.of("--node=n1", "--data=/d", "--peers=n1=127.0.0.1:7440"),
                Map.of(
                        "MUSTER_HOME",
                        "/opt/muster",
                        "MUSTER_HEAP",
                        "1g",
                        "MUSTER_UNIT",
                        "n1",
                        "MUSTER_UNIT_CACHE",
                        "/d/caches/n1",
                        "MUSTER_PORT_7440_TCP_ADDR",
                        "10.0.0.7",
                        "PATH",
                        "/bin"));

        assertThat(effective.warnings())
                .singleElement()
                .asString()
                .startsWith("MUSTER_PORT_7440_TCP_ADDR: unknown, ignored");
    }

    @Test
    void anEvenNumberOfMembersIsWarnedAbout() {
        assertThat(load("--node=n1", "--data=/d", "--peers=" + N1 + "," + N2).warnings())
                .containsExactly("peers: 2 members survive the loss of 0, no more than 1 would");
        assertThat(load("--node=n1", "--data=/d", "--peers=" + N1 + "," + N2 + "," + N3)
                        .warnings())
                .isEmpty();
    }

    /** Release 0.1.0 accepted such a name for a single node, because no other node connects to it. */
    @Test
    void invalidHostNameOfANodeThatIsAloneIsAWarning() {
        assertThat(load("--node=n1", "--data=/d", "--peers=n1=-muster:7440", "--insecure")
                        .warnings())
                .singleElement()
                .asString()
                .startsWith("peers: no client can call n1=-muster:7440");
    }

    @Test
    void hostNamesMayHaveAnUnderscore() {
        assertThat(load(
                                "--node=n1",
                                "--data=/d",
                                "--peers=n1=app_muster_1:7440,n2=app_muster_2:7440,n3=app_muster_3:7440",
                                "--insecure")
                        .warnings())
                .isEmpty();
    }

    private static final String SMALL = "node: n1\ndata: /größe\npeers: n1=127.0.0.1:7440\npreset: wan\n";

    @Test
    void filesAreReadInTheEncodingsInWhichEditorsSaveThem() {
        byte[] utf8 = SMALL.getBytes(StandardCharsets.UTF_8);
        List<byte[]> saved = List.of(
                utf8,
                ("\ufeff" + SMALL).getBytes(StandardCharsets.UTF_8),
                ("\ufeff" + SMALL).getBytes(StandardCharsets.UTF_16LE),
                ("\ufeff" + SMALL).getBytes(StandardCharsets.UTF_16BE),
                SMALL.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8),
                SMALL.replace(": ", ":\t").getBytes(StandardCharsets.UTF_8));

        assertThat(saved)
                .allSatisfy(bytes -> assertThat(
                                load("--config", file(bytes)).config().data())
                        .isEqualTo(Path.of("/größe")));
    }

    @Test
    void aFileInALegacyCodePageIsRefusedWithItsLine() {
        assertThatThrownBy(() -> load("--config", file(SMALL.getBytes(StandardCharsets.ISO_8859_1))))
                .hasMessageContaining("1 problem")
                .hasMessageContaining("not UTF-8")
                .hasMessageContaining("[muster.yaml:2]");
    }

    @Test
    void aFileThatCannotBeReadIsTheOnlyProblem() {
        assertThatThrownBy(() -> load("--config=" + folder.resolve("none.yaml")))
                .hasMessageContaining("1 problem")
                .hasMessageContaining("there is no such file")
                .hasMessageNotContaining("missing");
        assertThatThrownBy(() -> load("--config", file("node: [")))
                .hasMessageContaining("1 problem")
                .hasMessageNotContaining("missing");
    }

    @Test
    void valuesOfAFixedListAreReadInAnyCase() {
        ServerConfig config = load(
                        "--node=n1",
                        "--data=/d",
                        "--peers=n1=127.0.0.1:7440",
                        "--preset=LOCAL",
                        "--insecure",
                        "True",
                        "--snapshot.interval=5M",
                        "--snapshot.bytes=1MIB")
                .config();

        assertThat(config.preset()).isEqualTo(Preset.LOCAL);
        assertThat(config.insecure()).isTrue();
        assertThat(config.snapshots()).isEqualTo(new Snapshots(20_000, 1L << 20, Duration.ofMinutes(5)));
    }

    @Test
    void aCommaAtTheEndOfPeersIsNoPeer() {
        assertThat(load("--node=n1", "--data=/d", "--peers=n1=127.0.0.1:7440, ")
                        .config()
                        .peers())
                .containsExactly(N1);
    }

    @Test
    void aKeyThatEverybodyCanReadIsUsedWithAWarning() throws IOException {
        Path key = Files.copy(certificates.resolve("n1-key.pem"), folder.resolve("key.pem"));
        List<String> arguments = List.of(
                "--node=n1",
                "--data=/d",
                "--peers=n1=127.0.0.1:7440",
                "--tls.mode=require",
                "--tls.ca=" + certificates.resolve("ca.pem"),
                "--tls.cert=" + certificates.resolve("n1.pem"),
                "--tls.key=" + key);

        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("r--r-----"));
        assertThat(load(arguments.stream()).warnings()).isEmpty();
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(load(arguments.stream()).warnings())
                .singleElement()
                .asString()
                .startsWith(key + ": every user can read this secret");
    }

    @Test
    void aNodeThatRequiresTlsMayListenBeyondLoopback() {
        String[] remote = {"--node=n1", "--data=/d", "--peers=n1=10.0.0.1:7440"};

        assertThat(load(Stream.concat(Stream.of(remote), tls("require", "n1")))
                        .config()
                        .insecure())
                .isFalse();
        assertThatThrownBy(() -> load(Stream.concat(Stream.of(remote), tls("prefer", "n1"))))
                .hasMessageContaining("listen: 10.0.0.1:7440 (expected: a loopback address, tls.mode=require");
    }

    @Test
    void unusableCertificatesAreReported() {
        String[] local = {"--node=n1", "--data=/d", "--peers=n1=127.0.0.1:7440"};

        assertThatThrownBy(() -> load(Stream.concat(Stream.of(local), Stream.of("--tls.mode=allow"))))
                .hasMessageContaining("tls.ca: missing")
                .hasMessageContaining("tls.cert: missing")
                .hasMessageContaining("tls.key: missing");
        assertThatThrownBy(() -> load(Stream.concat(Stream.of(local), tls("allow", "n2"))))
                .hasMessageContaining("n2.pem (expected: the certificate of node n1, not of n2) [--tls.cert]");
        assertThatThrownBy(() -> load(Stream.concat(Stream.of(local), tls("allow", "n3"))))
                .hasMessageContaining("n3.pem: there is no such file or folder");
    }

    private static Stream<String> tls(String mode, String node) {
        return Stream.of(
                "--tls.mode=" + mode,
                "--tls.ca=" + certificates.resolve("ca.pem"),
                "--tls.cert=" + certificates.resolve(node + ".pem"),
                "--tls.key=" + certificates.resolve(node + "-key.pem"));
    }

    @Test
    void helpNamesEveryKey() {
        assertThat(ServerConfigLoader.help().lines())
                .hasSize(SettingKeys.ALL.size() + 1)
                .contains("  --snapshot.entries       write a snapshot after this many log entries (20000)");
    }

    private static ServerConfig withPreset(String preset) {
        return load("--node=n1", "--data=/d", "--peers=n1=127.0.0.1:7440", "--preset=" + preset)
                .config();
    }

    private static EffectiveConfig load(String... arguments) {
        return load(Stream.of(arguments));
    }

    private static EffectiveConfig load(Stream<String> arguments) {
        return ServerConfigLoader.load(arguments.toList(), Map.of());
    }

    private String file(String yaml) {
        return file(yaml.getBytes(StandardCharsets.UTF_8));
    }

    private String file(byte[] bytes) {
        try {
            return Files.write(folder.resolve("muster.yaml"), bytes).toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
