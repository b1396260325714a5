// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.CliException;
import dev.muster.client.Key;
import dev.muster.client.KeyspaceDetails;
import dev.muster.client.KeyspaceInfo;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;

/** Refuses or reports changes of a keyspace that cannot be undone and look like a typing error. Stateless. */
final class KeyspaceChangeGuard {
    private static final BigInteger YEAR_SECONDS =
            BigInteger.valueOf(Duration.ofDays(365).toSeconds());

    private KeyspaceChangeGuard() {}

    /**
     * Refuses to skip more than half of the remaining numbers. A number above the maximum passes, because the registry rejects it and
     * reports the range.
     */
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

    /**
     * Returns a warning if the keyspace's ceiling, the issuing limit that rises at its rate, reaches its maximum within a year. This
     * is only a warning: the creation of a keyspace is never refused for it.
     */
    static Optional<String> shortLife(KeyspaceDetails keyspace) {
        BigInteger max = keyspace.info().max().toBigInteger();
        return keyspace.rate()
                .map(rate -> max.subtract(rate.ceiling().toBigInteger()).divide(BigInteger.valueOf(rate.perSecond())))
                .filter(seconds -> seconds.signum() > 0 && seconds.compareTo(YEAR_SECONDS) < 0)
                .map(seconds -> "the ceiling of keyspace " + keyspace.info().name() + " reaches the maximum in "
                        + AutoRateCalculator.span(seconds.longValueExact())
                        + ", even if no number is used; from then on a "
                        + "restore closes the keyspace. A rate is never lowered, so use a keyspace with a larger range "
                        + "or a lower rate");
    }

    private static BigInteger remaining(KeyspaceInfo keyspace, Key max) {
        return max.toBigInteger()
                .subtract(keyspace.next().orElse(keyspace.max()).toBigInteger())
                .max(BigInteger.ZERO);
    }
}
