// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.validation;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;

/**
 * Validates the host of an endpoint from feature level 2 on. A host is a DNS name, an IPv4 address or an IPv6 address,
 * without port, zone id and brackets. Stateless, thus thread-safe.
 */
final class HostRules {
    private static final int MAX_LABEL_CHARS = 63;
    private static final int IPV4_NUMBERS = 4;
    private static final int IPV6_GROUPS = 8;

    private HostRules() {}

    static void check(String field, String value) {
        if (!isHost(value)) {
            throw Rejection.invalid(
                    field,
                    value,
                    "a DNS name, an IPv4 or an IPv6 address, without a port, 1 to " + Limits.MAX_HOST_CHARS
                            + " characters");
        }
        if (TextRules.isUnspecified(value)) {
            throw Rejection.invalid(field, value, "an address that callers can reach, not the unspecified one");
        }
    }

    private static boolean isHost(String value) {
        if (value.isEmpty() || value.length() > Limits.MAX_HOST_CHARS) {
            return false;
        }
        if (value.indexOf(':') >= 0) {
            return isIpv6(value);
        }
        String labels = value.endsWith(".") ? value.substring(0, value.length() - 1) : value;
        // Resolvers treat a name whose last label is a number as an IPv4 address.
        return isNumber(labels.substring(labels.lastIndexOf('.') + 1)) ? isIpv4(value) : isDnsName(labels);
    }

    private static boolean isDnsName(String labels) {
        int from = 0;
        for (int dot = labels.indexOf('.'); dot >= 0; dot = labels.indexOf('.', from)) {
            if (!isLabel(labels, from, dot)) {
                return false;
            }
            from = dot + 1;
        }
        return isLabel(labels, from, labels.length());
    }

    private static boolean isLabel(String value, int from, int to) {
        if (from >= to || to - from > MAX_LABEL_CHARS || value.charAt(from) == '-' || value.charAt(to - 1) == '-') {
            return false;
        }
        for (int i = from; i < to; i++) {
            char c = value.charAt(i);
            if (!TextRules.isLetterOrDigit(c) && c != '-' && c != '_') {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether the text consists of four numbers. A number with a leading zero is rejected, because some programs read
     * it as octal and others as decimal.
     */
    private static boolean isIpv4(String value) {
        int numbers = 0;
        int from = 0;
        while (from <= value.length()) {
            int dot = value.indexOf('.', from);
            int to = dot < 0 ? value.length() : dot;
            numbers++;
            if (!isIpv4Number(value, from, to)) {
                return false;
            }
            from = to + 1;
        }
        return numbers == IPV4_NUMBERS;
    }

    /** Whether the characters between the two offsets are a number from 0 to 255. */
    private static boolean isIpv4Number(String value, int from, int to) {
        int digits = to - from;
        if (digits < 1 || digits > 3 || (digits > 1 && value.charAt(from) == '0')) {
            return false;
        }
        int number = 0;
        for (int i = from; i < to; i++) {
            char c = value.charAt(i);
            if (c < '0' || c > '9') {
                return false;
            }
            number = 10 * number + c - '0';
        }
        return number <= 255;
    }

    private static boolean isNumber(String value) {
        return isOfDigits(value, 10);
    }

    /**
     * Whether the text consists of eight groups, or of fewer groups with one "::" in place of the missing ones. The
     * last two groups may be written as an IPv4 address.
     */
    private static boolean isIpv6(String value) {
        int gap = value.indexOf("::");
        if (gap < 0) {
            return groups(value, true) == IPV6_GROUPS;
        }
        int before = groups(value.substring(0, gap), false);
        int behind = groups(value.substring(gap + 2), true);
        return before >= 0 && behind >= 0 && before + behind < IPV6_GROUPS;
    }

    /** Returns the number of groups in the text, -1 if it contains anything else. */
    private static int groups(String text, boolean mayEndWithIpv4) {
        if (text.isEmpty()) {
            return 0;
        }
        String[] groups = text.split(":", -1);
        int count = groups.length;
        for (int i = 0; i < groups.length; i++) {
            boolean last = i == groups.length - 1;
            if (last && mayEndWithIpv4 && isIpv4(groups[i])) {
                count++;
            } else if (!isGroup(groups[i])) {
                return -1;
            }
        }
        return count;
    }

    private static boolean isGroup(String group) {
        return group.length() <= 4 && isOfDigits(group, 16);
    }

    private static boolean isOfDigits(String value, int radix) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c >= 0x7f || Character.digit(c, radix) < 0) {
                return false;
            }
        }
        return !value.isEmpty();
    }
}
