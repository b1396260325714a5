// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import dev.muster.internal.v1.RestartNotice;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import dev.muster.server.task.EventLoop;
import dev.muster.server.task.OnDemandTimer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a majority of the members has restarted together, and how long ago. That is the case if the same Raft term began
 * while each of them was down. A member was down at the start of a term if that term is above the newest term on its disk, and
 * not above the term of the first leader that its new process has seen. In a rolling restart, each term begins while at most one
 * member is down. A node that starts without data, as after a restore, does not count.
 *
 * <p>After such a restart, lease expiry waits up to {@link #WAIT} for clients to reconnect. For that long, a restarted node sends
 * notices to the others. Each member thus knows when the wait ends, and learns from the leader which leases have not been renewed
 * yet, so the next leader can continue the wait. Confined to the event loop.
 */
final class MajorityRestartDetector {
    /**
     * How long to wait for clients after the restart. A JVM caches an address for 30 s, and may have got it from a DNS server that has
     * cached it for 30 s. Then the client reconnects.
     */
    static final Duration WAIT = Duration.ofSeconds(65);

    /** How often notices are repeated, because one may be lost, and its receiver may start later. */
    private static final Duration NOTICE_INTERVAL = Duration.ofSeconds(1);

    /**
     * The maximum number of leases that a notice lists as not yet renewed. If there are more, the leader lists none, and its
     * successor waits for all leases.
     */
    static final int MAX_TOLD_LEASES = 1_000;

    /**
     * The downtime of a member: the terms above {@code storedTerm} and up to {@code firstTerm} began while it was down. {@code end} is
     * the time at which it learned of the leader of {@code firstTerm}.
     */
    private record Absence(long storedTerm, long firstTerm, long end) {
        boolean includes(long term) {
            return storedTerm < term && term <= firstTerm;
        }
    }

    private final Replica replica;
    private final EventLoop loop;
    private final OnDemandTimer notices;
    private final Map<String, Absence> absences = new HashMap<>();

    private boolean hasKnownLeader;
    private long firstLeaderNanos;
    private long waitTerm;
    private long waitEnd;
    /** The leases that no leader has seen renewed since the restart; null if they are unknown, in which case all leases are awaited. */
    private @Nullable Set<Long> absentLeases;

    MajorityRestartDetector(Replica replica, EventLoop loop) {
        this.replica = replica;
        this.loop = loop;
        this.notices = new OnDemandTimer(loop, NOTICE_INTERVAL, this::tellMembers, this::hasNews);
    }

    void onLeadership(Leadership leadership) {
        if (hasKnownLeader || leadership.leader().isEmpty()) {
            return;
        }
        hasKnownLeader = true;
        firstLeaderNanos = loop.nanos();
        long stored = replica.termAtStart();
        if (stored != 0 && stored < leadership.term()) {
            add(replica.node(), new Absence(stored, leadership.term(), firstLeaderNanos));
            notices.start();
            tellMembers();
        }
    }

    void onNotice(RestartNotice notice) {
        long now = loop.nanos();
        if (notice.getWaitTerm() != 0) {
            waitUntil(notice.getWaitTerm(), now + boundedNanos(notice.getWaitMillis()));
        }
        if (notice.getListsAbsent() && notice.getWaitTerm() == waitTerm) {
            awaitOnly(notice.getAbsentLeasesList());
        }
        if (notice.getStoredTerm() != 0) {
            long end = now - boundedNanos(notice.getLeaderKnownMillis());
            add(notice.getNode(), new Absence(notice.getStoredTerm(), notice.getFirstTerm(), end));
        }
    }

    /**
     * Narrows the wait to these leases, because the owners of all other leases have reconnected. Ignores a list that is too long
     * for a notice.
     */
    void awaitOnly(List<Long> leases) {
        if (leases.size() <= MAX_TOLD_LEASES) {
            absentLeases = new HashSet<>(leases.stream().filter(this::awaits).toList());
        }
    }

    /** False if the lease is known to have been renewed or granted since the restart. */
    boolean awaits(long lease) {
        return absentLeases == null || absentLeases.contains(lease);
    }

    boolean awaitsNone() {
        return absentLeases != null && absentLeases.isEmpty();
    }

    /** The term that began with the newest restart of a majority; 0 if none is known. */
    long term() {
        return waitTerm;
    }

    /** The remaining time for which lease expiry waits for clients after a restart; 0 if there is no such wait. */
    long remainingNanos(long now) {
        return waitTerm == 0 ? 0 : Math.max(0, waitEnd - now);
    }

    /** Whether at least {@link #WAIT} has passed since this process first learned of a leader. */
    boolean isSettled(long now) {
        return hasKnownLeader && now - firstLeaderNanos >= WAIT.toNanos();
    }

    private void add(String node, Absence absence) {
        List<String> members = replica.members().stream().map(Peer::node).toList();
        absences.put(node, absence);
        absences.keySet().retainAll(members);
        for (Absence candidate : absences.values()) {
            List<Absence> together = absences.values().stream()
                    .filter(each -> each.includes(candidate.firstTerm()))
                    .toList();
            if (together.size() > members.size() / 2) {
                together.forEach(each -> waitUntil(candidate.firstTerm(), each.end() + WAIT.toNanos()));
            }
        }
    }

    /**
     * Starts the wait for clients if the restart has a newer term than the known one. For the same term, keeps the earliest end
     * time, because a later one may come from a delayed notice.
     */
    private void waitUntil(long term, long end) {
        if (term > waitTerm) {
            waitTerm = term;
            waitEnd = end;
            absentLeases = null;
            notices.start();
        } else if (term == waitTerm && end - waitEnd < 0) {
            waitEnd = end;
        }
    }

    private boolean hasNews() {
        long now = loop.nanos();
        return remainingNanos(now) > 0 || (absences.containsKey(replica.node()) && !isSettled(now));
    }

    private void tellMembers() {
        long now = loop.nanos();
        RestartNotice.Builder notice = RestartNotice.newBuilder()
                .setNode(replica.node())
                .setWaitTerm(waitTerm)
                // Rounded up, or each exchange would shorten the wait.
                .setWaitMillis(TimeUnit.NANOSECONDS.toMillis(remainingNanos(now) + 999_999));
        Absence own = absences.get(replica.node());
        if (own != null) {
            notice.setStoredTerm(own.storedTerm())
                    .setFirstTerm(own.firstTerm())
                    .setLeaderKnownMillis(TimeUnit.NANOSECONDS.toMillis(now - own.end()));
        }
        if (absentLeases != null) {
            notice.setListsAbsent(true).addAllAbsentLeases(absentLeases);
        }
        replica.tellMembers(notice.build());
    }

    private static long boundedNanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(Math.max(0, Math.min(millis, WAIT.toMillis())));
    }
}
