// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.registration;

import dev.muster.client.internal.session.HistoryId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The incarnation of a registered instance, together with the cluster and epoch in which that number is valid. Its text form is the
 * result of {@link dev.muster.client.Registration#claim}. Immutable.
 *
 * @param history the cluster and epoch
 * @param incarnation the incarnation; 0 for none
 */
public record IncarnationClaim(HistoryId history, long incarnation) {
    public static final IncarnationClaim NONE = new IncarnationClaim(HistoryId.NONE, 0);

    private static final Pattern FORMAT = Pattern.compile("([0-9]{1,20})@([0-9a-f]{1,16})@([!-~]{1,256})");

    /**
     * Parses the text form. An empty text is {@link #NONE}.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static IncarnationClaim parse(String text) {
        if (text.isEmpty()) {
            return NONE;
        }
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("claim: invalid (expected: the unchanged result of Registration#claim)");
        }
        return new IncarnationClaim(
                new HistoryId(parts.group(3), Long.parseUnsignedLong(parts.group(2), 16)),
                Long.parseUnsignedLong(parts.group(1)));
    }

    @Override
    public String toString() {
        return incarnation == 0
                ? ""
                : Long.toUnsignedString(incarnation) + "@" + Long.toHexString(history.epochId()) + "@"
                        + history.clusterId();
    }
}
