// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.probe;

import dev.muster.core.Limits;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The addresses and ports that a checker may probe. Immutable.
 *
 * <p>A checker resolves a name once for each probe, tests the address, and connects to exactly that one. An IPv4-mapped
 * IPv6 address counts as IPv4.
 */
public final class AllowList {
    /**
     * The ranges that need an explicit rule: loopback, link-local, and those that gateways translate to IPv4. An
     * address in one of them is allowed only by a rule whose network lies entirely inside that range.
     */
    private static final List<Subnet> GUARDED =
            subnets("127.0.0.0/8", "169.254.0.0/16", "::1", "fe80::/10", "::/96", "64:ff9b::/32", "2002::/16");

    /** The ranges that are never allowed: unspecified addresses, which lead to this host, and multicast. */
    private static final List<Subnet> NEVER = subnets("0.0.0.0/8", "::", "224.0.0.0/4", "ff00::/8");

    private static final Pattern PORTS = Pattern.compile("([0-9]{1,5})(?:-([0-9]{1,5}))?");

    private final List<Rule> rules;
    private final String text;

    private record Rule(Subnet network, int firstPort, int lastPort) {
        boolean allows(Subnet address, int port) {
            return port >= firstPort
                    && port <= lastPort
                    && network.contains(address)
                    && GUARDED.stream().allMatch(range -> !range.contains(address) || range.contains(network));
        }
    }

    private AllowList(List<Rule> rules, String text) {
        this.rules = List.copyOf(rules);
        this.text = text;
    }

    /**
     * Reads rules such as {@code 10.1.0.0/16,10.2.0.7:5432,8000-8999} and {@code [fd00::/8]:*}.
     *
     * @throws IllegalArgumentException if one is faulty
     */
    public static AllowList parse(List<String> texts) {
        List<Rule> rules = new ArrayList<>();
        for (String text : texts) {
            try {
                read(text, rules);
            } catch (IllegalArgumentException expected) {
                throw new IllegalArgumentException(text + " (expected: " + expected.getMessage() + ")", expected);
            }
        }
        return new AllowList(rules, String.join(" ", texts));
    }

    private static void read(String text, List<Rule> rules) {
        int colon = text.lastIndexOf(':');
        if (colon <= text.lastIndexOf(']')) {
            throw new IllegalArgumentException("NETWORKS:PORTS, for instance 10.1.0.0/16:5432,8000-8999");
        }
        for (String network : text.substring(0, colon).split(",", -1)) {
            for (String ports : text.substring(colon + 1).split(",", -1)) {
                rules.add(rule(network(network.strip()), ports.strip()));
            }
        }
    }

    private static Subnet network(String text) {
        if (text.contains(":") && !text.startsWith("[")) {
            throw new IllegalArgumentException(
                    "one list of networks and one of ports, and IPv6 in brackets, as in [fd00::/8]:443; repeat the option for further rules");
        }
        return Subnet.parse(text.replaceFirst("^\\[(.*)](/.*)?$", "$1$2"));
    }

    private static Rule rule(Subnet network, String ports) {
        Matcher range = PORTS.matcher(ports.equals("*") ? "1-" + Limits.MAX_PORT : ports);
        if (range.matches()) {
            int first = Integer.parseInt(range.group(1));
            int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
            if (first >= 1 && first <= last && last <= Limits.MAX_PORT) {
                return new Rule(network, first, last);
            }
        }
        throw new IllegalArgumentException(
                "a port from 1 to " + Limits.MAX_PORT + ", a range such as 8000-8999, or *, not '" + ports + "'");
    }

    private static List<Subnet> subnets(String... texts) {
        return Stream.of(texts).map(Subnet::parse).toList();
    }

    boolean allows(InetAddress address, int port) {
        Subnet single = Subnet.of(address);
        return NEVER.stream().noneMatch(range -> range.contains(single))
                && rules.stream().anyMatch(rule -> rule.allows(single, port));
    }

    @Override
    public String toString() {
        return text;
    }
}
