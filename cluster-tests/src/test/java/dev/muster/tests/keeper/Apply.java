// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.testing.KeeperHost;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A running {@code muster keeper apply}, as the control socket shows it. Immutable. */
record Apply(KeeperHost host, String id) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration STEP_POLL = Duration.ofMillis(10);

    static Apply begin(KeeperHost host) {
        return submit(host, false);
    }

    static Apply forced(KeeperHost host) {
        return submit(host, true);
    }

    private static Apply submit(KeeperHost host, boolean force) {
        JsonObject plan = await("the keeper takes the command")
                .pollInterval(POLL)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .until(() -> send(host, Map.of("do", "apply", "force", force)), answer -> !answer.has("busy"));
        assertThat(plan.has("rollout")).as("%s", plan).isTrue();
        return new Apply(host, plan.get("rollout").getAsString());
    }

    /** Waits until a line of the progress has this text. */
    Apply awaitStep(String text) {
        await(text).pollInterval(STEP_POLL).until(() -> progress().toString(), progress -> progress.contains(text));
        return this;
    }

    void succeeds() {
        ends("done");
    }

    /** Returns the progress, the reason and the quoted log. */
    String fails() {
        return ends("failed");
    }

    private String ends(String expected) {
        JsonObject last = await("the end of the command")
                .atMost(TIMEOUT)
                .pollInterval(POLL)
                .until(
                        this::progress,
                        progress -> List.of("done", "failed")
                                .contains(progress.get("state").getAsString()));
        assertThat(last.get("state").getAsString()).as("%s", last).isEqualTo(expected);
        return last.toString();
    }

    private JsonObject progress() {
        return send(host, Map.of("do", "progress", "rollout", id));
    }

    static JsonObject send(KeeperHost host, Map<String, ?> request) {
        return JsonParser.parseString(host.send(new Gson().toJson(request))).getAsJsonObject();
    }
}
