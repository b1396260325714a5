// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Discovery;
import dev.muster.bench.system.Discovery.Protocol;
import dev.muster.bench.system.Target;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Measures how changes of services reach channels of gRPC, with the library of Muster or with xDS. */
final class DiscoverySuite implements Suite {
    private static final int CLIENTS = 1_000;
    private static final int CHANGES_PER_SECOND = 20;
    private static final Duration QUIET_TIME = Duration.ofSeconds(1);
    private static final Instances FOLLOWED = new Instances("followed", 10, 200);

    private final Protocol protocol;

    private DiscoverySuite(Protocol protocol) {
        this.protocol = protocol;
    }

    static List<Suite> all() {
        return Stream.of(Protocol.values()).<Suite>map(DiscoverySuite::new).toList();
    }

    @Override
    public List<String> workloads() {
        String clients = switch (protocol) {
            case OWN -> " channels to muster:///";
            case XDS -> " channels to xds:///";
        };
        return List.of("delay of " + CHANGES_PER_SECOND + " changes/s to " + CLIENTS + clients);
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return scale.warmUp().plus(scale.time().multipliedBy(2));
    }

    @Override
    public void run(Trial trial) throws Exception {
        try (Cluster cluster = trial.start();
                Target target = cluster.connect();
                Discovery discovery = cluster.discovery()) {
            FOLLOWED.fill(target);
            List<String> services = LongStream.range(0, FOLLOWED.services())
                    .mapToObj(FOLLOWED::service)
                    .toList();
            Events events = new Events(CLIENTS, FOLLOWED.services());
            AutoCloseable followers = discovery.follow(protocol, services, CLIENTS, events);
            try {
                change(trial.scale().warmUp(), discovery, events);
                events.reset();
                CpuUsage cpu = CpuUsage.start(cluster);
                long start = System.nanoTime();
                change(trial.scale().time().multipliedBy(2), discovery, events);
                events.awaitQuiet(QUIET_TIME);
                Figures figures = Figures.of(Figure.P99_MILLIS, events.delayMillis(99))
                        .and(Figure.P50_MILLIS, events.delayMillis(50))
                        .and(Figure.EVENTS_PER_SECOND, events.perSecond(start));
                trial.report(workloads().get(0), cpu.addTo(figures, events.count()));
            } finally {
                followers.close();
            }
        }
    }

    /** Changes one instance of each service after the other. */
    private static void change(Duration time, Discovery discovery, Events events) throws InterruptedException {
        var unused = OpenLoop.run(CHANGES_PER_SECOND, time, number -> {
            int service = (int) (number % FOLLOWED.services());
            events.sent(service);
            return discovery.change(FOLLOWED.service(service), FOLLOWED.id(service));
        });
    }
}
