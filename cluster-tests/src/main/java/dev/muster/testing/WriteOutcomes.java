// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import dev.muster.client.Consistency;
import dev.muster.client.InstanceKey;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the outcomes of the writes of a test, and compares them with the state of the nodes at the end. Every
 * acknowledged write must be present on each node, no refused write may be present, and revisions must respect real
 * time: a write that started after the acknowledgement of another write has a higher revision. Thread-safe.
 */
public final class WriteOutcomes {
    private static final Logger LOG = LoggerFactory.getLogger(WriteOutcomes.class);
    private static final int MAX_LISTED_PROBLEMS = 10;

    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private final Map<InstanceKey, Long> listed = new HashMap<>();
    private final Set<InstanceKey> removed = new HashSet<>();
    private final Set<InstanceKey> refused = new HashSet<>();
    private final Set<InstanceKey> unknown = new HashSet<>();
    private long highestRevision;

    WriteOutcomes() {}

    /** An acknowledged write. The times are values of {@link System#nanoTime}. */
    private record Acknowledged(InstanceKey key, long start, long done, long revision) {}

    /**
     * Records an acknowledged registration.
     *
     * @param start the start of the call
     * @param revision the revision in the response
     */
    public synchronized void registered(InstanceKey key, long start, long revision) {
        acknowledge(key, start, revision);
        listed.put(key, revision);
    }

    /**
     * Records an acknowledged deregistration.
     *
     * @param start the start of the call
     * @param revision the revision in the response
     */
    public synchronized void deregistered(InstanceKey key, long start, long revision) {
        acknowledge(key, start, revision);
        listed.remove(key);
        removed.add(key);
    }

    /** Records that the registration of a new key was refused and will not be executed. */
    public synchronized void refused(InstanceKey key) {
        refused.add(key);
    }

    /** Records that the last write of this key has an unknown outcome. */
    public synchronized void unknown(InstanceKey key) {
        listed.remove(key);
        unknown.add(key);
    }

    /** Returns the number of acknowledged writes. */
    public synchronized int acknowledged() {
        return acknowledged.size();
    }

    /** Returns the number of refused writes. */
    public synchronized int refused() {
        return refused.size();
    }

    /** Returns the number of writes with an unknown outcome. */
    public synchronized int unknown() {
        return unknown.size();
    }

    /**
     * Returns the highest acknowledged revision. Every linearizable read that starts now must have at least this
     * revision.
     */
    public synchronized long highestRevision() {
        return highestRevision;
    }

    /** Returns the longest time without an acknowledgement that ended after this {@link System#nanoTime}. */
    public synchronized Duration longestGapSince(long nanos) {
        long longest = 0;
        long previous = 0;
        for (Acknowledged next : acknowledged) {
            if (previous != 0 && next.done() - nanos > 0) {
                longest = Math.max(longest, next.done() - previous);
            }
            previous = next.done();
        }
        return Duration.ofNanos(longest);
    }

    /**
     * Returns the median latency of the writes that were acknowledged after this {@link System#nanoTime}, or zero if
     * there are none.
     */
    public synchronized Duration medianSince(long nanos) {
        long[] took = acknowledged.stream()
                .filter(write -> write.done() - nanos > 0)
                .mapToLong(write -> write.done() - write.start())
                .sorted()
                .toArray();
        return Duration.ofNanos(took.length == 0 ? 0 : took[took.length / 2]);
    }

    /**
     * Compares the outcomes with the state of each node: first with linearizable reads through each node, then with
     * local reads after all state hashes are equal.
     *
     * @throws Verdict if a write is missing or wrong; names the writes
     */
    public void verify(TestCluster cluster) {
        List<String> problems = new ArrayList<>(orderProblems());
        for (TestNode node : cluster.nodes()) {
            compare(cluster, node, Consistency.LINEARIZABLE, problems);
        }
        StateHashes.awaitEqual(cluster);
        for (TestNode node : cluster.nodes()) {
            compare(cluster, node, Consistency.LOCAL, problems);
        }
        String summary = "acknowledged " + acknowledged() + ", refused " + refused() + ", unknown " + unknown();
        if (!problems.isEmpty()) {
            throw new Verdict(problems.size() + " problems (" + summary + "):\n  "
                    + problems.stream().limit(MAX_LISTED_PROBLEMS).collect(Collectors.joining("\n  ")));
        }
        LOG.info("{}, lost 0", summary);
    }

    /** Forgets all writes. Their instances end with the sessions of the writers. */
    public synchronized void clear() {
        acknowledged.clear();
        listed.clear();
        removed.clear();
        refused.clear();
        unknown.clear();
        highestRevision = 0;
    }

    private void acknowledge(InstanceKey key, long start, long revision) {
        acknowledged.add(new Acknowledged(key, start, System.nanoTime(), revision));
        highestRevision = Math.max(highestRevision, revision);
    }

    private synchronized Collection<String> orderProblems() {
        List<String> problems = new ArrayList<>();
        Map<Long, Acknowledged> byRevision = new HashMap<>();
        for (Acknowledged write : acknowledged) {
            Acknowledged other = byRevision.putIfAbsent(write.revision(), write);
            if (other != null) {
                problems.add("revision " + write.revision() + " was given to " + other.key() + " and " + write.key());
            }
        }
        List<Acknowledged> byBegin = new ArrayList<>(acknowledged);
        byBegin.sort(Comparator.comparingLong(Acknowledged::start));
        int next = 0;
        long highest = 0;
        for (Acknowledged write : byBegin) {
            while (next < acknowledged.size() && acknowledged.get(next).done() < write.start()) {
                highest = Math.max(highest, acknowledged.get(next).revision());
                next++;
            }
            if (write.revision() <= highest) {
                problems.add(write.key() + " got revision " + write.revision() + " (expected: above " + highest
                        + ", acknowledged before it began)");
            }
        }
        return problems;
    }

    private void compare(TestCluster cluster, TestNode node, Consistency consistency, List<String> problems) {
        String location = " on " + node + " (" + consistency + ")";
        try (MusterClient client = cluster.newClient()
                .endpoints(node.endpoint())
                .discovery(false)
                .clientName("test-ledger")
                .connect()) {
            for (String service : services()) {
                Map<String, ServiceInstance> shown =
                        client
                                .lookup(LookupQuery.of(service).withNotServing().consistency(consistency))
                                .instances()
                                .stream()
                                .collect(Collectors.toMap(ServiceInstance::id, instance -> instance));
                compare(service, shown, location, problems);
            }
        }
    }

    private synchronized void compare(
            String service, Map<String, ServiceInstance> shown, String location, List<String> problems) {
        listed.forEach((key, revision) -> {
            ServiceInstance instance = shown.get(key.id());
            if (!key.service().equals(service)) {
                return;
            }
            if (instance == null) {
                problems.add("LOST: " + key + ", acknowledged at revision " + revision + ", is missing" + location);
            } else if (instance.listing().modifyRevision() != revision) {
                problems.add(key + " has revision " + instance.listing().modifyRevision() + location + " (expected: "
                        + revision + ", as acknowledged)");
            }
        });
        shown.keySet().forEach(id -> {
            InstanceKey key = InstanceKey.of(service, id);
            if (removed.contains(key)) {
                problems.add("BACK: " + key + " is listed though its removal was acknowledged," + location);
            } else if (refused.contains(key)) {
                problems.add("GHOST: " + key + " is listed though it was refused," + location);
            }
        });
    }

    private synchronized Set<String> services() {
        Set<String> services = new TreeSet<>();
        List.of(listed.keySet(), removed, refused, unknown)
                .forEach(keys -> keys.forEach(key -> services.add(key.service())));
        return services;
    }
}
