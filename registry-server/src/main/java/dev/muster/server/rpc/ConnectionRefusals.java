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
 * Counts the attempts to connect that the client port has to refuse, for each host. Before its first call, a client is known only by
 * its IP address. A count, unlike a period, lets other programs of the host in as soon as the dismissed clients have been refused.
 * Thread-safe.
 */
final class ConnectionRefusals {
    /** Longer than the longest pause of gRPC between two attempts, which is 120 s and a fifth. */
    static final Duration VALIDITY = Duration.ofSeconds(150);

    private static final int MAX_HOSTS = 20_000;

    private record Due(int attempts, long until) {}

    private final IntSupplier members;
    private final LongSupplier nanos;
    /** The host that was added last comes last. */
    private final Map<InetAddress, Due> hosts = new LinkedHashMap<>();

    /** {@code members} returns the size of the cluster; {@code nanos} is a monotonic clock. */
    ConnectionRefusals(IntSupplier members, LongSupplier nanos) {
        this.members = members;
        this.nanos = nanos;
    }

    /**
     * A client on this host was dismissed. It is refused once for each node that can be cut off beside a majority, because it
     * begins with its first address again whenever one of them dismisses it.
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
