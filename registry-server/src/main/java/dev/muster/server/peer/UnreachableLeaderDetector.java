// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.peer;

import dev.muster.internal.v1.PortComplaint;
import dev.muster.server.leadership.Evidence;
import dev.muster.server.leadership.StepDownReason;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.task.Platform;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/**
 * Detects that no majority of the members can reach the client port of the leader. Only a member whose own client port
 * is known to answer is proposed as a successor. None is proposed for an overloaded leader, because its successor would
 * get the same load.
 *
 * <p>Thread-safe; the fields without {@code volatile} are confined to the ticks, which run only after a complaint.
 */
public final class UnreachableLeaderDetector implements ReplicaListener {
    private static final Duration TICK = Duration.ofMillis(100);

    /** How long a complaint stays valid. Followers repeat their complaints much more often. */
    private static final Duration COMPLAINT_LASTS = Duration.ofSeconds(2);

    /**
     * The grace period after the first complaint. Only complaints that arrive after it can cause a leadership transfer.
     */
    private static final Duration TIME_TO_ANSWER = Duration.ofMillis(300);

    /** The grace period after an overload. Only complaints that arrive after it can cause a leadership transfer. */
    private static final Duration TIME_TO_RECOVER = Duration.ofMillis(1500);

    /** The interval, in ticks, at which the list of answering members is refreshed. */
    private static final int CENSUS_TICKS = 10;

    private record Received(PortComplaint complaint, long nanos) {}

    private final Replica replica;
    private final Platform platform;
    private final ReachableMemberFinder reached;
    private final LoadAwareTicks ticks;
    private final Map<String, Received> complaints = new ConcurrentSkipListMap<>();

    private volatile List<Peer> answering = List.of();
    private volatile Optional<String> problem = Optional.empty();
    private long ticksOfComplaints;
    private long creditsFrom;

    /** Creates the detector. The caller adds it to the listeners of the replica. */
    public UnreachableLeaderDetector(Replica replica, NodeConnector connector, Platform platform) {
        this.replica = replica;
        this.platform = platform;
        this.reached = new ReachableMemberFinder(replica, new ClientPortTester(connector));
        this.ticks = new LoadAwareTicks(platform, TICK, this::tick);
    }

    /** Describes the failing links and the likely cause while no majority reaches this leader; otherwise empty. */
    public Optional<String> problem() {
        return problem;
    }

    @Override
    public void onPortComplaint(PortComplaint complaint) {
        if (replica.leadership().leads()
                && replica.members().stream().anyMatch(member -> member.node().equals(complaint.getNode()))) {
            complaints.put(complaint.getNode(), new Received(complaint, platform.nanos()));
            ticks.start();
        }
    }

    private boolean tick(boolean threadsLag) {
        boolean isOverloaded = threadsLag || replica.isCongested();
        long now = platform.nanos();
        Leadership leadership = replica.leadership();
        complaints
                .values()
                .removeIf(each -> each.complaint().getTerm() != leadership.term()
                        || now - each.nanos() > COMPLAINT_LASTS.toNanos());
        if (complaints.isEmpty() || !leadership.leads()) {
            problem = Optional.empty();
            ticksOfComplaints = 0;
            replica.observe(StepDownReason.UNREACHABLE_PORT, Optional.empty());
            return false;
        }
        if (ticksOfComplaints == 0) {
            answering = replica.members();
            creditsFrom = now + TIME_TO_ANSWER.toNanos();
        }
        if (isOverloaded) {
            creditsFrom = now + TIME_TO_RECOVER.toNanos();
        }
        if (ticksOfComplaints++ % CENSUS_TICKS == 0) {
            var _ = replica.answeringMembers().thenAccept(members -> answering = members);
        }
        problem = lacksMajority(any -> true) ? Optional.of(describe(leadership, isOverloaded)) : Optional.empty();
        replica.observe(StepDownReason.UNREACHABLE_PORT, problem.map(text -> evidence(text, now)));
        return true;
    }

    /**
     * Whether no majority remains when the members with a matching complaint are removed from the answering members.
     */
    private boolean lacksMajority(Predicate<Received> counts) {
        long reaching = answering.stream()
                .filter(member -> Optional.ofNullable(complaints.get(member.node()))
                        .filter(counts)
                        .isEmpty())
                .count();
        return reaching <= replica.members().size() / 2;
    }

    private Evidence evidence(String text, long now) {
        Set<String> reachable = new HashSet<>(reached.at(now));
        complaints.values().forEach(each -> reachable.addAll(each.complaint().getReachedList()));
        List<String> successors =
                complaints.keySet().stream().filter(reachable::contains).toList();
        if (successors.isEmpty() || lacksMajority(each -> each.nanos() - creditsFrom >= 0)) {
            return Evidence.of(text, successors, "no other client port answers either");
        }
        return Evidence.of(text, List.of(), "it is overloaded");
    }

    private String describe(Leadership leadership, boolean isOverloaded) {
        return String.join(" and ", complaints.keySet()) + " cannot reach the leader " + replica.node() + " at "
                + leadership.leaderAddress() + " (clients), although its Raft port answers; likely cause: "
                + (isOverloaded ? "the leader is overloaded, or its links are" : "a firewall blocks this port");
    }
}
