// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.CliException;
import dev.muster.client.Key;
import dev.muster.client.KeyspaceInfo;
import java.math.BigInteger;
import java.time.Duration;

/** Refuses changes of a keyspace that cannot be undone and look like a typing error. Stateless. */
final class CostlyKeyChanges {
    private static final BigInteger YEAR_SECONDS =
            BigInteger.valueOf(Duration.ofDays(365).toSeconds());

    private CostlyKeyChanges() {}

    /** A number beyond the maximum is left to the registry, which names the range. */
    static void checkAdvance(KeyspaceInfo keyspace, Key to) {
        BigInteger limit = keyspace.max()
                .toBigInteger()
                .subtract(remaining(keyspace, keyspace.max()).shiftRight(1));
        if (to.toBigInteger().compareTo(limit) > 0 && to.compareTo(keyspace.max()) <= 0) {
            throw CliException.invalid(
                    "--to: " + to,
                    "at most " + limit + ", or --yes to skip more than half of the remaining numbers for good");
        }
    }

    static void checkRate(KeyspaceInfo keyspace, Key max, long rate, long burst) {
        BigInteger limit = remaining(keyspace, max)
                .subtract(BigInteger.valueOf(burst))
                .max(BigInteger.ZERO)
                .divide(YEAR_SECONDS);
        if (BigInteger.valueOf(rate).compareTo(limit) > 0) {
            throw CliException.invalid(
                    "--rate: " + rate + (burst == 0 ? "" : " with --burst " + burst),
                    "at most " + limit
                            + ", or --yes: the ceiling would reach the maximum within a year, and a rate is never lowered");
        }
    }

    private static BigInteger remaining(KeyspaceInfo keyspace, Key max) {
        return max.toBigInteger()
                .subtract(keyspace.next().orElse(keyspace.max()).toBigInteger())
                .max(BigInteger.ZERO);
    }
}
