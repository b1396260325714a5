// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.config.DurationText;
import dev.muster.config.HostPort;
import dev.muster.config.TextFile;
import dev.muster.config.UnreadableFileException;
import dev.muster.config.YamlTree;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckResult;
import dev.muster.config.check.InvalidCheckException;
import dev.muster.config.site.FailoverReport;
import dev.muster.config.site.SiteReport;
import dev.muster.support.fuzz.Fuzz;
import dev.muster.support.fuzz.FuzzTarget;
import dev.muster.support.fuzz.Parser;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The metadata of checks and sites, which any client can write; durations, addresses, and the file of a node. */
final class ConfigFuzzTest implements FuzzTarget {
    /** The body of a request can consist of a duration. */
    private static final int REQUEST_BYTES = 1024 * 1024;

    private static final String SETTINGS = """
            # A node.
            node: &n "n\\u0031"
            cluster:\t*n
            members: [n1=a:7440, 'n2=b:7440']
            snapshot:
              entries: !!str 5
            data: >-
              /var/lib
            """;

    @Test
    void eachInputGivesAResultOrARefusal() throws Exception {
        Fuzz.run(this);
    }

    @Override
    public List<Parser> parsers() {
        return List.of(
                Parser.ofText("check", ConfigFuzzTest::readCheck)
                        .refusingWith(InvalidCheckException.class)
                        .samples(
                                "{\"http\":\"api\",\"path\":\"/a%20\",\"verify\":false,\"failures\":\"2 of 5\"}",
                                "{\"grpc\":\"g\",\"service\":\"s\",\"every\":\"1.5s\",\"timeout\":\"100ms\"}",
                                "{\"tcp\":\"sql\",\"passes\":3,\"group\":\"dmz\",\"remove-after\":\"1d\"}"),
                Parser.ofText(
                                "result",
                                json -> CheckResult.in(Map.of(CheckResult.METADATA_KEY, json))
                                        .map(CheckResult::sentence)
                                        .isPresent())
                        .samples("{\"problem\":\"timeout\",\"seen-by\":\"a\",\"confirmed-by\":\"b\",\"reached-by\":1}"),
                Parser.ofText("report", ConfigFuzzTest::readReports)
                        .samples("order=1\nservices=20\nstale=5m\nlast-contact=2026-01-31T12:00:00.5Z\nrestored=true"
                                + "\nservice=orders\nsites=east,west\nbelow=2"),
                Parser.ofText("duration", text -> DurationText.parse(text).isPresent())
                        .upTo(REQUEST_BYTES)
                        .samples("1h30m", "1.5s.25MS3\u00b5s", "106751d")
                        .findings("1.1s".repeat(20_000)),
                Parser.ofText("address", ConfigFuzzTest::readAddress)
                        .refusingWith(IllegalArgumentException.class)
                        .samples("a.example.org:7440", "[::1]:0", "127.0.0.1:65535"),
                Parser.ofBytes(
                                "settings",
                                bytes -> !YamlReader.read(
                                                Path.of("muster.yaml"), TextFile.decode(bytes), new SettingProblems())
                                        .isEmpty())
                        .upTo(Parser.YAML_BYTES)
                        .refusingWith(UnreadableFileException.class)
                        .samples(SETTINGS)
                        .sample(SETTINGS.getBytes(StandardCharsets.UTF_16))
                        .findings("node: \"\\u", "[".repeat(8_000)),
                Parser.ofBytes("tree", bytes -> YamlTree.read(TextFile.decode(bytes)) instanceof Map)
                        .upTo(Parser.YAML_BYTES)
                        .refusingWith(UnreadableFileException.class)
                        .samples(
                                SETTINGS, "%YAML 1.2\n---\na: [{b: c}]\n? k\n: &x\n  - - |+2\n       d\ne: *x\n...\n"));
    }

    private static boolean readCheck(String json) {
        String group = Check.groupOf(json);
        Check check = Check.parse(json);
        assertThat(check.group()).isEqualTo(group);
        assertThat(Check.parse(check.toJson())).isEqualTo(check);
        return true;
    }

    private static boolean readReports(String lines) {
        Map<String, String> metadata = new HashMap<>();
        lines.lines().map(line -> line.split("=", 2)).forEach(parts -> metadata.put(parts[0], parts[parts.length - 1]));
        return !FailoverReport.of(metadata).sentence().isEmpty()
                && SiteReport.of("east", false, metadata)
                        .age(true, Instant.parse("2026-02-01T00:00:00Z"))
                        .map(Duration::toMillis)
                        .isPresent();
    }

    private static boolean readAddress(String text) {
        HostPort address = HostPort.parse(text);
        assertThat(HostPort.parse(address.toString())).isEqualTo(address);
        return true;
    }
}
