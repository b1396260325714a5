// SPDX-License-Identifier: Apache-2.0
package dev.muster.host;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** The name of this host. Stateless. */
public final class HostName {
    private HostName() {}

    /** Returns the name, or the fallback if the name cannot be resolved. */
    public static String orElse(String fallback) {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return fallback;
        }
    }
}
