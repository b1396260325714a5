// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A host and a port, written as {@code 10.0.0.1:7440}, {@code a.example.org:7440} or {@code [::1]:7440}. This class
 * does not resolve host names. Immutable.
 *
 * @param host a DNS name or an IP address; an IPv6 address has no brackets
 * @param port 0 to 65535; 0 lets the system select a port to listen at
 */
public record HostPort(String host, int port) {
    private static final int MAX_PORT = 65_535;
    private static final Pattern FORM = Pattern.compile("(?:\\[([0-9a-fA-F:.]+)]|([A-Za-z0-9._-]+)):([0-9]{1,5})");

    /** Parses the written form. Throws an IllegalArgumentException that describes the expected form. */
    public static HostPort parse(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("host:port, for instance 10.0.0.1:7440 or [::1]:7440");
        }
        String host = matcher.group(1) == null ? matcher.group(2) : matcher.group(1);
        int port = Integer.parseInt(matcher.group(3));
        if (port > MAX_PORT) {
            throw new IllegalArgumentException("a port up to " + MAX_PORT);
        }
        return new HostPort(host, port);
    }

    /** The address on the same host with a port that is higher by this offset. */
    public HostPort plus(int offset) {
        return new HostPort(host, port + offset);
    }

    /** Whether only this machine can reach the address. Host names are not resolved, so this is false for all names except localhost. */
    public boolean isLoopback() {
        return isLoopback(host);
    }

    /** Whether only this machine can reach the host, see {@link #isLoopback()}. */
    public static boolean isLoopback(String host) {
        return host.equals("localhost") || host.equals("::1") || host.matches("127(\\.[0-9]{1,3}){3}");
    }

    /** Whether the host is the wildcard address. A server can listen on it, but no client can connect to it. */
    public boolean isWildcard() {
        return host.equals("0.0.0.0") || host.equals("::");
    }

    /** The written form, which {@link #parse} accepts. */
    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
