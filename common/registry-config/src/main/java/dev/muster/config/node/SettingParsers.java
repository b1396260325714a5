// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import dev.muster.config.HostPort;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Parsers for the values of settings. They throw an IllegalArgumentException whose message describes the expected
 * value. Stateless.
 */
public final class SettingParsers {
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9._-]{0,61}[a-z0-9])?");
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._-]{1,253}|[0-9a-fA-F:.]{2,45}");
    private static final Pattern DATACENTER = Pattern.compile("[A-Za-z0-9_-]{1,63}");
    /**
     * Matches the name of an additional DNS zone. The length is limited so that the longest generated name for an IP address still fits
     * before it. The zone {@code muster} is excluded, because it has its own naming scheme.
     */
    private static final Pattern ZONE =
            Pattern.compile("(?=.{1,128}$)([a-z0-9_-]{1,63}\\.)*(?!muster$)[a-z0-9_-]{1,63}");

    private SettingParsers() {}

    /** Validates the name of a node or a cluster. */
    public static String name(String text) {
        return matching(NAME, text, "lower-case letters, digits, '.', '_' and '-', up to 63, for instance n1");
    }

    /** Parses the name of a data center, which is also a label in DNS. As in Consul, it is used in lower case. */
    static String datacenter(String text) {
        return matching(DATACENTER, text, "letters, digits, '_' and '-', up to 63, for instance dc1")
                .toLowerCase(Locale.ROOT);
    }

    static String host(String text) {
        return matching(HOST, text, "a DNS name or an IP address, without a port");
    }

    /** Parses the address of a client port. The node also uses the ports that follow it, so these have to be valid port numbers, too. */
    static HostPort address(String text) {
        HostPort address = HostPort.parse(text);
        int highest = Ports.MAX - Ports.LAST_OFFSET;
        if (address.port() < 1 || address.port() > highest) {
            throw new IllegalArgumentException(
                    "a port from 1 to " + highest + ": those up to +" + Ports.LAST_OFFSET + " belong to the node, too");
        }
        return address;
    }

    /** Parses a comma-separated list of client ports. An empty text is an empty list. */
    static List<HostPort> addresses(String text) {
        List<HostPort> addresses = new ArrayList<>();
        for (String part : text.isBlank() ? new String[0] : text.split(",", -1)) {
            try {
                addresses.add(address(part.strip()));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("in '" + part.strip() + "': " + e.getMessage(), e);
            }
        }
        return List.copyOf(addresses);
    }

    /** Parses a comma-separated list of host names. */
    static List<String> hosts(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(name -> host(name.strip()))
                .toList();
    }

    /** Parses a comma-separated list of DNS zones. Returns them in lower case and without a dot at the end. */
    static List<String> zones(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(name -> name.strip().toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""))
                .map(name -> matching(
                        ZONE, name, "DNS names of up to 128 characters outside the zone muster, for instance consul"))
                .distinct()
                .toList();
    }

    static boolean onOrOff(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "on", "true" -> true;
            case "off", "false" -> false;
            default -> throw new IllegalArgumentException("on or off");
        };
    }

    static Path folder(String text) {
        try {
            return Path.of(matching(Pattern.compile(".+"), text, "a path"))
                    .toAbsolutePath()
                    .normalize();
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException("a path", e);
        }
    }

    /** Parses a comma-separated list of {@code name=host:port}. Returns the members ordered by name. */
    static List<ConfiguredMember> members(String text) {
        List<ConfiguredMember> members = new ArrayList<>();
        for (String part : text.replaceFirst(",\\s*$", "").split(",", -1)) {
            String[] sides = part.strip().split("=", 2);
            if (sides.length < 2) {
                throw new IllegalArgumentException(
                        "name=host:port of every first member, for instance n1=10.0.0.1:7440, n2=10.0.0.2:7440; not "
                                + part.strip());
            }
            try {
                members.add(new ConfiguredMember(name(sides[0]), address(sides[1])));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("in " + part.strip() + ": " + e.getMessage(), e);
            }
        }
        members.sort(Comparator.comparing(ConfiguredMember::name));
        return List.copyOf(members);
    }

    private static String matching(Pattern pattern, String text, String expected) {
        if (!pattern.matcher(text).matches()) {
            throw new IllegalArgumentException(expected);
        }
        return text;
    }
}
