// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.keeper.incident.Incident;
import dev.muster.reserved.IncidentType;
import dev.muster.testing.KeeperHost;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A unit with the endpoint {@code http}, as the control socket and its own responses show it. Immutable. */
record KeptUnit(KeeperHost host, String name) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(200);

    /** Returns a JVM option by which {@link #processes} finds a process. */
    String mark() {
        return "-Dtest.unit=" + host.folder().resolve(name);
    }

    /** Returns the ids of the running processes, whether the keeper knows them or not. */
    List<Long> processes() {
        return ProcessHandle.allProcesses()
                .filter(process ->
                        process.info().arguments().stream().flatMap(Stream::of).anyMatch(mark()::equals))
                .map(ProcessHandle::pid)
                .toList();
    }

    long pid() {
        return status().get("pid").getAsLong();
    }

    int port() {
        return status().getAsJsonObject("ports").get("http").getAsInt();
    }

    boolean isReady() {
        return status().get("phase").getAsString().equals("ready");
    }

    /** Returns the id of the process. */
    long awaitReady() {
        return awaitSuccessorOf(0);
    }

    /** Waits until another process is ready, and returns its id. */
    long awaitSuccessorOf(long old) {
        await(name + " is ready with a pid other than " + old)
                .pollInterval(POLL)
                .ignoreExceptions()
                .until(() -> pid() != old && isReady());
        return pid();
    }

    /** Sends a command of the control socket, such as {@code restart}. */
    JsonObject command(String command) {
        return send(Map.of("do", command, "unit", name, "limit", "1000"));
    }

    /** Returns the incidents, the oldest one first. */
    List<Incident> incidents() {
        return Stream.of(new Gson().fromJson(command("incidents").get("incidents"), Incident[].class))
                .sorted(Comparator.comparingLong(Incident::number))
                .toList();
    }

    /** Returns the incidents about memory errors without their diagnoses, and all interruptions. */
    List<Incident> memoryIncidents() {
        return incidents().stream()
                .filter(each -> each.type().startsWith("MEMORY_ERROR") || typeOf(each) == IncidentType.INTERRUPTED)
                .toList();
    }

    static IncidentType typeOf(Incident incident) {
        return IncidentType.valueOf(incident.type());
    }

    /** Waits until the keeper has dealt with a failure, even if it has not recognized a memory error. */
    void awaitOutcome(Duration timeout) {
        await("an incident of " + name + " has an outcome")
                .atMost(timeout)
                .pollInterval(POLL)
                .ignoreExceptions()
                .until(() -> {
                    boolean hasOutcome =
                            incidents().stream().anyMatch(each -> typeOf(each).isOutcome());
                    List<Incident> memory = memoryIncidents();
                    return memory.isEmpty()
                            ? hasOutcome
                            : memory.stream().anyMatch(each -> !typeOf(each).isBefore());
                });
    }

    /** Asserts that exactly one memory error has led to the present process, whose heap is larger than this. */
    void assertHealedOnce(int formerMegabytes) {
        List<Incident> incidents = memoryIncidents();
        assertThat(incidents)
                .as("memory incidents among %s", incidents())
                .extracting(KeptUnit::typeOf)
                .containsExactly(
                        IncidentType.MEMORY_ERROR_WITH_RESTART_BEFORE, IncidentType.MEMORY_ERROR_WITH_RESTART_AFTER);
        assertThat(incidents.get(1).id()).isEqualTo(incidents.get(0).id());
        assertThat(incidents.get(1).text()).containsPattern("^OK: pid " + pid() + "\\b");
        assertThat(processes()).containsExactly(pid());
        assertThat(heapMegabytes()).as("the heap that the process reports").isGreaterThan(formerMegabytes);
    }

    /** Returns the folder of the bundle of the first memory error. */
    Path bundle() {
        String folder = send(Map.of(
                        "do", "incident", "id", memoryIncidents().get(0).id()))
                .get("bundle")
                .getAsString();
        assertThat(folder).as("the folder of the bundle").isNotEmpty();
        return Path.of(folder);
    }

    /** Asks the process for its maximum heap. */
    long heapMegabytes() {
        return Long.parseLong(get("/heap")) >> 20;
    }

    /** Returns the body of a successful response. */
    String get(String path) {
        HttpResponse<String> response = HTTP.sendAsync(request(path), HttpResponse.BodyHandlers.ofString())
                .join();
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    /** Sends a request exactly once, and ignores the result. {@link HttpClient} would repeat it after a failure. */
    void provoke(String path) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
            socket.getOutputStream().write(("GET " + path + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    JsonObject status() {
        return send(Map.of("do", "ps")).getAsJsonArray("units").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(unit -> unit.get("unit").getAsString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private HttpRequest request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + path))
                .timeout(REQUEST_TIMEOUT)
                .build();
    }

    private JsonObject send(Map<String, String> request) {
        return JsonParser.parseString(host.send(new Gson().toJson(request))).getAsJsonObject();
    }
}
