// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.access;

import dev.muster.server.metrics.CallMetrics;
import dev.muster.server.task.EventLoop;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Reports requests that were denied. One summary per minute contains the number of denials and a few examples, so that
 * denied callers cannot flood the event log. Thread-safe.
 */
public final class DenialLog {
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final int MAX_EXAMPLES = 5;

    private final Consumer<String> reports;
    private final CallMetrics metrics;
    private final Map<String, Integer> examples = new LinkedHashMap<>();
    private int count;

    private DenialLog(Consumer<String> reports, CallMetrics metrics) {
        this.reports = reports;
        this.metrics = metrics;
    }

    /** Creates a log that passes its summaries to {@code reports}, from the event loop. */
    public static DenialLog start(EventLoop loop, Consumer<String> reports, CallMetrics metrics) {
        DenialLog log = new DenialLog(reports, metrics);
        loop.every(INTERVAL, log::report);
        return log;
    }

    /** Adds the error of a request from this address if it is a denial. */
    public void add(String address, Error error) {
        if (error.getReason() == Reason.REASON_PERMISSION_DENIED
                || error.getReason() == Reason.REASON_UNAUTHENTICATED) {
            metrics.onDenied(error.getReason() == Reason.REASON_PERMISSION_DENIED);
            add(address + ": " + error.getMessage().split(";", 2)[0]);
        }
    }

    private synchronized void add(String denial) {
        count++;
        if (examples.containsKey(denial) || examples.size() < MAX_EXAMPLES) {
            examples.merge(denial, 1, Integer::sum);
        }
    }

    private synchronized void report() {
        if (count > 0) {
            reports.accept("denied " + count + (count == 1 ? " request: " : " requests, for example ")
                    + examples.entrySet().stream()
                            .map(example -> example.getKey() + " (" + example.getValue() + ")")
                            .collect(Collectors.joining("; ")));
            count = 0;
            examples.clear();
        }
    }
}
