// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.cli.InProcessCli;
import dev.muster.cli.InProcessCli.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Service files, checks, sites, the lock service and clients of Consul continue with the data that an earlier release has left. */
@Timeout(180)
@Tag("system")
final class RecordedServicesTest {
    private static final String NODE = "node-services";
    private static final String[] CONSUL = {"--consul=on", "--consul.registration=on"};
    /** What changes with time, and texts for people. */
    private static final Pattern CHANGING = Pattern.compile("(.*\\.)?(revision|explanation|\\w*(Millis|Index))");
    /** What a cluster assigns. */
    private static final Pattern CHANGING_WITH_THE_CLUSTER =
            Pattern.compile(CHANGING + "|(.*\\.)?(epoch\\w*|incarnation|lease|registeredAt|\\w*Revision)");
    /** The number of a lease in the JSON of the metadata entry {@code muster.consul}. */
    private static final Pattern LEASE = Pattern.compile("(?<=lease\\\\\":)[1-9]\\d*");

    @TempDir
    private Path folder;

    static Stream<Release> releases() {
        return Release.with(NODE + ".zip");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void checksCopiesAndLocksAreShownAsBefore(Release release) throws IOException, InterruptedException {
        Path files = release.unpack(NODE, folder);
        OpenedNode.assertShows(
                files.resolve("data"), endpoint -> Answers.of(endpoint, files), release.answers(NODE), CHANGING);
        try (OpenedNode node = OpenedNode.open(files.resolve("data"))) {
            Answers answers = Answers.of(node.endpoint(), files);
            assertThat(answers.to("explain probed").toString()).contains("HTTP 404", "not allowed", "alpha");
            assertThat(answers.to("explain orders").toString()).contains("site east");
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void appliedAndExportedFilesChangeNothing(Release release) throws IOException, InterruptedException {
        Path files = release.unpack(NODE, folder);
        try (OpenedNode node = OpenedNode.open(files.resolve("data"))) {
            for (String file : new String[] {"services.yaml", "exported.yaml"}) {
                Result result = InProcessCli.run(
                        Map.of("MUSTER_ENDPOINTS", node.endpoint(), "MUSTER_TIMEOUT", "60s"),
                        "apply",
                        "--dry-run",
                        "--prune",
                        "-f",
                        files.resolve(file).toString());
                assertThat(result.exitCode()).as("%s: %s", file, result).isZero();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void holderOfALockContinuesWithItsHandle(Release release) throws IOException, InterruptedException {
        Path files = release.unpack(NODE, folder);
        JsonObject grant = JsonParser.parseString(Files.readString(files.resolve("grant.json")))
                .getAsJsonObject();
        String handle = "{\"handle\": " + grant.get("handle") + "}";
        try (OpenedNode node = OpenedNode.open(files.resolve("data"))) {
            HttpCalls http = new HttpCalls(node.http());
            assertThat(status(http.send("POST", "/v1/locks/revoked/acquire", "{}")))
                    .isEqualTo(409);
            assertThat(status(http.send("POST", "/v1/locks/kept/acquire", "{}")))
                    .isEqualTo(409);
            assertThat(status(http.send("POST", "/v1/locks/held/acquire", "{}")))
                    .isEqualTo(409);
            assertThat(status(http.send("POST", "/v1/locks/held/renew", handle)))
                    .isEqualTo(200);
            assertThat(status(http.send("POST", "/v1/locks/held/release", handle)))
                    .isEqualTo(200);

            JsonObject next = http.send("POST", "/v1/locks/held/acquire", "{\"waitMillis\": 30000}");

            assertThat(status(next)).isEqualTo(200);
            assertThat(next.getAsJsonObject("body").get("token").getAsLong())
                    .isGreaterThan(grant.get("token").getAsLong());
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void clientsOfConsulContinueWithoutRegisteringAgain(Release release) throws IOException, InterruptedException {
        try (OpenedNode node = OpenedNode.open(release.unpack(NODE, folder).resolve("data"), CONSUL)) {
            assertSameAnswers(release, new ConsulRegistrations(node.http()), CHANGING);
        }
    }

    /** During an upgrade, nodes of the previous release read these instances. */
    @Test
    void registrationsOfConsulAreStoredAsBefore() throws IOException, InterruptedException {
        try (OpenedNode node = OpenedNode.open(folder.resolve("empty"), CONSUL)) {
            ConsulRegistrations consul = new ConsulRegistrations(node.http());
            consul.register();
            assertSameAnswers(Release.previous(), consul, CHANGING_WITH_THE_CLUSTER);
        }
    }

    private static void assertSameAnswers(Release release, ConsulRegistrations consul, Pattern ignored)
            throws IOException, InterruptedException {
        String recorded = String.join("\n", release.lines("consul.json"));
        assertThat(JsonDifferences.between(
                        withoutLeases(recorded), withoutLeases(consul.answers().toString()), ignored))
                .as("differences to consul.json of release %s", release)
                .isEmpty();
    }

    private static JsonElement withoutLeases(String json) {
        return JsonParser.parseString(LEASE.matcher(json).replaceAll("1"));
    }

    private static int status(JsonObject answer) {
        return answer.get("status").getAsInt();
    }
}
