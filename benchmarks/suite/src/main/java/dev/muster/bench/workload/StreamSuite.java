// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Node;
import dev.muster.bench.system.RawConnections;
import dev.muster.bench.system.Target;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * Measures what thousands of streams of server-sent events cost a node: its memory, and the latency of writes whose events
 * all of them receive.
 */
final class StreamSuite implements Suite {
    private static final int STREAMS = 5_000;
    private static final int CHANGES_PER_SECOND = 20;
    private static final Instances WATCHED = Instances.ofOne("watched", 10);

    @Override
    public List<String> workloads() {
        return List.of("writes with " + STREAMS + " event streams on one node");
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return scale.warmUp().plus(scale.time()).multipliedBy(3);
    }

    @Override
    public void run(Trial trial) throws Exception {
        try (Cluster cluster = trial.start();
                Target target = cluster.connect()) {
            WATCHED.fill(target);
            trial.warmUp(target, WATCHED, CHANGES_PER_SECOND);
            OpenLoop.Result calm = write(trial, target);
            Node node = cluster.nodes().get(0);
            double heapBefore = node.liveHeapMegabytes().orElseThrow();
            try (RawConnections streams = open()) {
                OpenLoop.Result watched = write(trial, target);
                double heap = node.liveHeapMegabytes().orElseThrow() - heapBefore;
                streams.check();
                trial.report(
                        workloads().get(0),
                        Figures.of(Figure.P99_MILLIS, watched.p99Millis())
                                .and(Figure.P50_MILLIS, watched.p50Millis())
                                .and(Figure.CALM_P99_MILLIS, calm.p99Millis())
                                .and(Figure.HEAP_MEGABYTES, heap));
            }
        }
    }

    private static OpenLoop.Result write(Trial trial, Target target) throws InterruptedException {
        return OpenLoop.run(
                CHANGES_PER_SECOND, trial.scale().time().multipliedBy(2), number -> WATCHED.update(target, number));
    }

    /** Opens the streams. What they receive is discarded. */
    private static RawConnections open() throws Exception {
        byte[] request = ("GET /v1/services/" + WATCHED.service() + " HTTP/1.1\r\nHost: 127.0.0.1\r\n"
                        + "Accept: text/event-stream\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
        return new RawConnections(MusterCluster.HTTP_PORT, STREAMS, connection -> {
            connection.write(ByteBuffer.wrap(request));
            return received -> received.position(received.limit());
        });
    }
}
