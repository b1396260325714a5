// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.math.BigInteger;
import java.util.Optional;

/**
 * The state of a keyspace with its rate and whether it is retired. Immutable.
 *
 * @param info the range of the keyspace, and how many of its numbers are held, issued, returned and lost
 * @param rate empty if the keyspace has no rate
 * @param retired whether an operator has retired the keyspace, which is then also closed
 * @param share whether the range is one site's part of a larger range; see {@link KeyspaceSpec#share}
 */
public record KeyspaceDetails(KeyspaceInfo info, Optional<KeyspaceRate> rate, boolean retired, boolean share) {
    private static final double NEARLY_USED_UP = 0.9;

    /** Returns the part of the range from the start to the maximum that is issued or skipped, 0 to 1. */
    public double usedShare() {
        return info.next().map(this::shareBelow).orElse(1.0);
    }

    /**
     * Returns the most urgent problem and its remedy: the keyspace is retired, closed, exhausted, throttled or used to
     * 90 %, or a restore would leave it closed or used to 90 %. The text can change.
     */
    public Optional<String> warning() {
        return problem().map(problem -> "keyspace " + info.name() + " " + problem);
    }

    private Optional<String> problem() {
        String update = "'muster keys update " + info.name();
        boolean fillsWidth = info.max().toBigInteger().bitCount() == info.width();
        String moreRoom = (fillsWidth ? "; " : "; raise the maximum with " + update + " --max NUMBER', or ")
                + "move to a wider keyspace that starts above this one";
        if (info.closed()) {
            return Optional.of("is " + (retired ? "retired" : "closed")
                    + " and issues no numbers; open it with 'muster keys resume " + info.name() + " --from NUMBER'");
        }
        if (info.next().isEmpty()) {
            return Optional.of("is exhausted" + moreRoom);
        }
        if (usedShare() >= NEARLY_USED_UP) {
            return Optional.of("has used " + (int) (100 * usedShare()) + " % of its numbers" + moreRoom);
        }
        if (rate.isPresent() && rate.get().throttled()) {
            return Optional.of("is throttled to " + rate.get().perSecond()
                    + " numbers a second; if that lasts, raise the rate with " + update + " --rate NUMBER'");
        }
        if (rate.isPresent() && rate.get().safePoint().isEmpty()) {
            return Optional.of("would be closed by a restore, because its ceiling has reached its maximum" + moreRoom);
        }
        return rate.flatMap(KeyspaceRate::safePoint)
                .map(this::shareBelow)
                .filter(used -> used >= NEARLY_USED_UP)
                .map(used -> "would have used " + (int) (100 * used) + " % of its numbers after a restore" + moreRoom);
    }

    private double shareBelow(Key number) {
        BigInteger start = info.start().toBigInteger();
        BigInteger size = info.max().toBigInteger().subtract(start).add(BigInteger.ONE);
        return number.toBigInteger().subtract(start).doubleValue() / size.doubleValue();
    }
}
