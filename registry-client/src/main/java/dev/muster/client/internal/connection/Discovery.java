// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.LagAwareTimer;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.Member;
import dev.muster.v1.MembersRequest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Learns the members of the cluster, so that the client continues when its configured nodes are gone.
 *
 * <p>The client uses a member only after it has answered at its advertised address with the storage id that the cluster
 * reports for it. Behind NAT or port forwarding that address may be unreachable, or belong to a node of another
 * cluster. No call waits for discovery. Confined to the event loop.
 */
public final class Discovery {
    /**
     * The pause between the first connection, or the failure of a node, and the next request for members. A random
     * delay of up to the same length is added.
     */
    static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
    /**
     * The pause between requests while nothing fails, plus a random delay of up to the same length. All nodes may be
     * replaced one after the other, and the client must learn of a new one before the last old one is gone.
     */
    static final Duration MAX_INTERVAL = Duration.ofSeconds(10);

    /** The limit on the members taken from an answer, far above the size of any real cluster. */
    private static final int MAX_MEMBERS = 32;

    private final EventLoop loop;
    private final NodePool nodePool;
    private final UnaryCalls calls;
    private final RandomGenerator random;

    /** The members in the latest answer. */
    private List<Member> members = List.of();

    /** Addresses with a check in progress. A silent one is not checked again in the meantime. */
    private final Set<String> pendingChecks = new HashSet<>();

    private Duration interval = MAX_INTERVAL;
    private boolean requestPending;
    private EventLoop.Timer timer = EventLoop.Timer.NONE;
    private boolean closed;

    public Discovery(EventLoop loop, NodePool nodePool, UnaryCalls calls, RandomGenerator random) {
        this.loop = loop;
        this.nodePool = nodePool;
        this.calls = calls;
        this.random = random;
    }

    /**
     * Requests the members soon, because the known nodes may not be enough. Later requests follow at increasing
     * intervals, until all members are known.
     */
    public void refreshSoon() {
        if (interval.compareTo(MIN_INTERVAL) > 0) {
            interval = MIN_INTERVAL;
            schedule();
        }
    }

    /**
     * Updates the members from a session's report, unless it is empty. Postpones the next request if the client already uses all of
     * them.
     */
    public void confirmed(List<Member> reported) {
        if (!reported.isEmpty() && updateMembers(reported)) {
            schedule();
        }
    }

    /** Stops all requests. */
    public void close() {
        closed = true;
        timer.cancel();
    }

    private void schedule() {
        timer.cancel();
        if (!closed && !requestPending) {
            timer = LagAwareTimer.start(
                    loop, interval.plusNanos(random.nextLong(interval.toNanos())), this::requestMembers);
        }
    }

    private void requestMembers() {
        Duration next = RoutingTimeouts.shorter(interval.multipliedBy(2), MAX_INTERVAL);
        interval = next;
        requestPending = true;
        loop.whenDone(
                calls.readNode(nodePool.home(), ClusterGrpc.getMembersMethod(), MembersRequest.getDefaultInstance()),
                (answer, failure) -> loop.execute(() -> {
                    requestPending = false;
                    if (answer == null) {
                        // Undo any shortening of the interval that this request's own failure has caused. Only failures
                        // of other calls are a reason to ask sooner.
                        interval = next;
                    } else if (answer.getMembersCount() > 0) {
                        updateMembers(answer.getMembersList());
                    }
                    // Check the members even if the request failed: after an outage, the only reachable nodes may be
                    // members that were dropped earlier.
                    members.forEach(this::checkMember);
                    schedule();
                }));
    }

    /** Stores the members and passes them to the router. Returns whether all of them are in the node pool. */
    private boolean updateMembers(List<Member> answer) {
        members = answer.stream().limit(MAX_MEMBERS).toList();
        List<String> addresses = members.stream().map(Member::getAddress).toList();
        nodePool.router().membersReported(addresses);
        boolean complete = nodePool.addresses().containsAll(addresses);
        if (complete) {
            interval = MAX_INTERVAL;
        }
        return complete;
    }

    /** Adds the member to the node pool if it answers at its address with the expected storage id. */
    private void checkMember(Member member) {
        String address = member.getAddress();
        if (nodePool.addresses().contains(address) || !pendingChecks.add(address)) {
            return;
        }
        loop.whenDone(
                calls.probeNode(address),
                (status, failure) -> loop.execute(() -> {
                    pendingChecks.remove(address);
                    boolean answers = status != null && status.getStorageId().equals(member.getStorageId());
                    nodePool.router().memberChecked(address, answers);
                }));
    }
}
