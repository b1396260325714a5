// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Counts, for each host, how many connection attempts the client port still has to refuse, so that disconnected xDS
 * clients move on to another node. The count is per host because a client is known only by its IP address before its
 * first call. Refusing a number of attempts, instead of all attempts for some time, lets other programs of the host
 * connect as soon as the disconnected clients have been refused. Thread-safe.
 */
final class ConnectionRefusals {
    /**
     * How long pending refusals stay valid. It exceeds the maximum reconnect backoff of gRPC, which is 120 s plus 20%.
     */
    static final Duration VALIDITY = Duration.ofSeconds(150);

    private static final int MAX_HOSTS = 20_000;

    private record Due(int attempts, long until) {}

    private final IntSupplier members;
    private final LongSupplier nanos;
    /** The pending refusals by host, with the most recently added host last. */
    private final Map<InetAddress, Due> hosts = new LinkedHashMap<>();

    /** {@code members} returns the size of the cluster; {@code nanos} is a monotonic clock. */
    ConnectionRefusals(IntSupplier members, LongSupplier nanos) {
        this.members = members;
        this.nanos = nanos;
    }

    /**
     * Records that a client on this host was disconnected so that it tries another node. Adds as many refusals as the
     * largest minority of the cluster has nodes, at least one: the client starts again at its first address whenever a
     * node of that minority disconnects it.
     */
    synchronized void add(InetAddress host) {
        long now = nanos.getAsLong();
        Due before = hosts.remove(host);
        int left = before == null || now - before.until() >= 0 ? 0 : before.attempts();
        hosts.put(host, new Due(left + Math.max(1, (members.getAsInt() - 1) / 2), now + VALIDITY.toNanos()));
        if (hosts.size() > MAX_HOSTS) {
            Iterator<Due> oldest = hosts.values().iterator();
            oldest.next();
            oldest.remove();
        }
    }

    /** Counts an attempt of this host, and returns whether it has to be refused. */
    synchronized boolean take(InetAddress host) {
        Due due = hosts.get(host);
        if (due == null) {
            return false;
        }
        boolean valid = nanos.getAsLong() - due.until() < 0;
        if (valid && due.attempts() > 1) {
            hosts.put(host, new Due(due.attempts() - 1, due.until()));
        } else {
            hosts.remove(host);
        }
        return valid;
    }
}
