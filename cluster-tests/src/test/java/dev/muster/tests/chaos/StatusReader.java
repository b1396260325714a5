// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.chaos;

import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.testing.TestCluster;
import dev.muster.testing.check.FalseHealth;
import dev.muster.testing.history.History;
import dev.muster.testing.history.Span;
import dev.muster.testing.history.StatusAnswer;
import java.util.HashMap;
import java.util.Map;

/** Runs {@code muster status} through the faulty network while no write succeeds, and records its answers. Not thread-safe. */
final class StatusReader {
    private final Map<String, String> environment = new HashMap<>();
    private final History history;

    /** Fails unless the command finds the cluster healthy now. A command that always failed would pass each check. */
    StatusReader(TestCluster cluster, History history) {
        this.history = history;
        environment.put("MUSTER_ENDPOINTS", String.join(",", cluster.network().endpoints()));
        cluster.tls().ifPresent(files -> {
            environment.put("MUSTER_CACERT", files.authorities().toString());
            environment.put("MUSTER_CERT", files.certificate().orElseThrow().toString());
            environment.put("MUSTER_KEY", files.key().orElseThrow().toString());
        });
        await("muster status finds the cluster healthy").until(this::run, StatusAnswer::isHealthy);
    }

    /** Runs the command once, unless a write has succeeded so recently that the check cannot apply. */
    void read() {
        if (!history.hasAcknowledgedWriteSince(System.nanoTime() - FalseHealth.OUTAGE.toNanos())) {
            history.add(run());
        }
    }

    private StatusAnswer run() {
        long start = System.nanoTime();
        InProcessCli.Result result = InProcessCli.run(environment, Integer.MAX_VALUE, "status", "--timeout=2s");
        return new StatusAnswer(new Span(start, System.nanoTime()), result.exitCode(), result.out() + result.err());
    }
}
