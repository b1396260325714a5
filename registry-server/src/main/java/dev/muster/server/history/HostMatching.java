// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import com.google.common.net.InetAddresses;
import dev.muster.core.name.ServiceName;

/** Compares the hosts of endpoints, which the registry stores as they were written. Stateless. */
public final class HostMatching {
    private HostMatching() {}

    /** Returns the host in lower case, and an IPv6 address in its shortest form. Resolves no name and no interface. */
    public static String canonical(String host) {
        boolean isIpv6 = host.contains(":") && !host.contains("%") && InetAddresses.isInetAddress(host);
        return isIpv6 ? InetAddresses.toAddrString(InetAddresses.forString(host)) : ServiceName.lowerCase(host);
    }

    public static boolean same(String one, String other) {
        return canonical(one).equals(canonical(other));
    }
}
