// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.name;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Compares the hosts of endpoints, which the registry stores as they were written. The result decides what maintenance covers and must
 * be the same on all nodes, so this class depends on no library. Stateless.
 */
public final class HostNames {
    private static final int GROUPS = 8;
    private static final int GROUP_BITS = 16;
    private static final int IPV4_NUMBERS = 4;
    private static final int INVALID = -1;
    private static final List<Integer> MAPPED_IPV4 = List.of(0, 0, 0, 0, 0, 0xffff);

    private HostNames() {}

    /** Returns the host in lower case, and an IPv6 address in its shortest form. Resolves no name. */
    public static String canonical(String host) {
        String lower = ServiceName.lowerCase(host);
        if (lower.indexOf(':') < 0) {
            return lower;
        }
        List<Integer> groups = address(lower);
        return groups.size() == GROUPS && !groups.contains(INVALID) ? shortest(groups) : lower;
    }

    public static boolean same(String one, String other) {
        return canonical(one).equals(canonical(other));
    }

    private static List<Integer> address(String text) {
        int gap = text.indexOf("::");
        if (gap < 0) {
            return groups(text);
        }
        List<Integer> groups = groups(text.substring(0, gap));
        List<Integer> behind = groups(text.substring(gap + 2));
        groups.addAll(Collections.nCopies(Math.max(1, GROUPS - groups.size() - behind.size()), 0));
        groups.addAll(behind);
        return groups;
    }

    private static List<Integer> groups(String text) {
        List<Integer> groups = new ArrayList<>();
        for (String group : text.isEmpty() ? new String[0] : text.split(":", -1)) {
            String[] numbers = group.split("\\.", -1);
            if (numbers.length == IPV4_NUMBERS) {
                // An invalid octet has all bits set, which makes its group negative and thus INVALID.
                groups.add(Math.max(INVALID, (octet(numbers[0]) << Byte.SIZE) | octet(numbers[1])));
                groups.add(Math.max(INVALID, (octet(numbers[2]) << Byte.SIZE) | octet(numbers[3])));
            } else {
                groups.add(number(group, 16, GROUP_BITS));
            }
        }
        return groups;
    }

    private static int octet(String text) {
        return number(text, 10, Byte.SIZE);
    }

    private static int number(String text, int radix, int bits) {
        int number = text.isEmpty() ? INVALID : 0;
        for (int i = 0; i < text.length() && number != INVALID; i++) {
            int digit = text.charAt(i) < 0x7f ? Character.digit(text.charAt(i), radix) : INVALID;
            number = digit < 0 || (number * radix + digit) >> bits != 0 ? INVALID : number * radix + digit;
        }
        return number;
    }

    /** Formats an IPv6 address in the shortest form of RFC 5952, except that an IPv4-mapped address becomes that IPv4 address. */
    private static String shortest(List<Integer> groups) {
        if (groups.subList(0, MAPPED_IPV4.size()).equals(MAPPED_IPV4)) {
            return dotted(groups.get(GROUPS - 2)) + "." + dotted(groups.get(GROUPS - 1));
        }
        for (int zeros = GROUPS; zeros > 1; zeros--) {
            int gap = Collections.indexOfSubList(groups, Collections.nCopies(zeros, 0));
            if (gap >= 0) {
                return hex(groups.subList(0, gap)) + "::" + hex(groups.subList(gap + zeros, GROUPS));
            }
        }
        return hex(groups);
    }

    private static String dotted(int group) {
        return (group >> Byte.SIZE) + "." + (group & 0xff);
    }

    private static String hex(List<Integer> groups) {
        List<String> texts = new ArrayList<>();
        groups.forEach(group -> texts.add(Integer.toHexString(group)));
        return String.join(":", texts);
    }
}
