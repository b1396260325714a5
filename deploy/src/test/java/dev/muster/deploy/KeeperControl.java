// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Asks a keeper through its control socket, for what a test does not check itself: each {@code muster keeper} starts a JVM.
 *
 * @param data the data folder of the keeper
 */
record KeeperControl(Path data) {
    private static final Duration LONGEST = Duration.ofMinutes(2);

    /** Waits until the keeper runs and the unit is in this phase. */
    void awaitPhase(String unit, String phase) {
        awaitStatus(unit, status -> status.get("phase").getAsString().equals(phase));
    }

    /** Waits until another process than this one is ready. */
    void awaitSuccessor(String unit, long pid) {
        awaitStatus(unit, status -> status.get("phase").getAsString().equals("ready") && pid(status) != pid);
    }

    /** Stops the unit, and waits until its process has ended. */
    void stop(String unit) throws IOException {
        assertThat(send(Map.of("do", "stop", "unit", unit)).keySet()).doesNotContain("problem");
        awaitStatus(unit, status -> pid(status) == 0);
    }

    /** Returns the process of the unit; 0 while it has none. */
    long pid(String unit) throws IOException {
        return pid(status(unit));
    }

    private static long pid(JsonObject status) {
        return status.get("pid").getAsLong();
    }

    private void awaitStatus(String unit, Predicate<JsonObject> expected) {
        await(unit)
                .atMost(LONGEST)
                .ignoreExceptionsInstanceOf(SocketException.class)
                .until(() -> status(unit), expected);
    }

    private JsonObject status(String unit) throws IOException {
        return send(Map.of("do", "ps")).getAsJsonArray("units").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(status -> status.get("unit").getAsString().equals(unit))
                .findAny()
                .orElseThrow(() -> new AssertionError("the keeper has no unit " + unit));
    }

    private JsonObject send(Map<String, String> request) throws IOException {
        try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(data.resolve("control")))) {
            Channels.newOutputStream(socket)
                    .write((new Gson().toJson(request) + "\n").getBytes(StandardCharsets.UTF_8));
            byte[] answer = Channels.newInputStream(socket).readAllBytes();
            return JsonParser.parseString(new String(answer, StandardCharsets.UTF_8))
                    .getAsJsonObject();
        }
    }
}
