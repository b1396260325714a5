// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import static java.time.Duration.ofSeconds;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterLock;
import dev.muster.client.ServiceInstance;
import dev.muster.client.internal.GrpcClient;
import dev.muster.config.check.Check;
import dev.muster.core.LockInstanceNames;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.event.EventRecord;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.testing.simulation.client.SimulatedClients;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.network.SimulatedNetwork.Cut;
import dev.muster.testing.simulation.node.SimulatedNode;
import dev.muster.v1.Event;
import dev.muster.v1.Suspicion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The simulated service "app". Each process has crash detection, a lock, and a check that no checker may run. Not thread-safe. */
final class CrashingService {
    static final ServiceName NAME = ServiceName.of("", "app");

    /** The instance with the id {@code number}, which is also its target in the {@link CheckedSite}. */
    record Member(int number, Host host, CompletableFuture<MusterLock> lock) {}

    /** All events about its instances, in the present cluster. */
    final List<Event> events = new ArrayList<>();

    private final CheckedSite site;
    private final Duration ttl;
    private int starts;

    CrashingService(CheckedSite site, Duration ttl) {
        this.site = site;
        this.ttl = ttl;
        site.world.cluster().addCommitListener(new ReplicaListener() {
            @Override
            public void onEvents(List<EventRecord> committed) {
                committed.stream()
                        .map(EventRecord::toEvent)
                        .filter(event -> event.getKey().getService().equals("app"))
                        .forEach(events::add);
            }
        });
    }

    Member start(int number, List<SimulatedNode> nodes, boolean crashDetection) {
        Host host = site.scheduler.newHost("process" + ++starts);
        GrpcClient client = SimulatedClients.connect(
                host,
                site.world.network,
                nodes.stream().map(SimulatedNode::address).toList(),
                ttl);
        var _ = (crashDetection ? client.withCrashDetection() : client)
                .announce(ServiceInstance.of("app", String.valueOf(number))
                        .endpoint("http", "127.0.1." + number, number)
                        .metadata(Check.METADATA_KEY, "{\"http\":\"http\",\"every\":\"2s\",\"remove-after\":\"1m\"}"));
        return new Member(
                number, host, client.lockAsync(LockRequest.of(host.name()).ttl(ofSeconds(10))));
    }

    /** Closes the connections of a process, as a proxy does that stops. No new one succeeds for this time. */
    void disconnect(Member member, Duration time) {
        site.scheduler.trace("FAULT", member.host().name() + " is disconnected for " + time);
        site.world.network.reset(member.host().name());
        Cut refusal = site.world.network.refuse(member.host().name());
        var _ = site.scheduler.schedule(time, refusal::repair);
    }

    InstanceRecord instance(Member member) {
        return site.state().catalog().instance(new InstanceName(NAME, String.valueOf(member.number())));
    }

    /** The ids of the instances in all such changes so far. */
    List<String> ids(Suspicion change) {
        return events.stream()
                .filter(event -> event.getSuspicion() == change)
                .map(event -> event.getKey().getId())
                .toList();
    }

    /** Whether the lock of the process is listed, and shown as held. */
    boolean hasLock(Member member) {
        ServiceEntry lock = site.state()
                .catalog()
                .service(LockInstanceNames.NAMESPACE, member.host().name());
        return lock != null && lock.serving() == 1;
    }
}
