// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.keyspace;

import dev.muster.v1.KeyRate;

/** Converts keyspaces for responses. Stateless. */
public final class KeyspaceMessages {
    private KeyspaceMessages() {}

    /** Describes the keyspace as it is in this epoch and at this time. */
    public static dev.muster.v1.Keyspace of(Keyspace keyspace, long epochId, long nowMillis) {
        KeyspaceSpec spec = keyspace.spec();
        boolean closed = keyspace.recover(epochId) == null;
        long shownEpoch = closed ? keyspace.epochId() : epochId;
        NumberCounts counts = keyspace.counts();
        dev.muster.v1.Keyspace.Builder message = dev.muster.v1.Keyspace.newBuilder()
                .setName(spec.name())
                .setWidth(spec.width())
                .setStart(spec.withEpochField(spec.start(), shownEpoch).toProto())
                .setMax(spec.withEpochField(spec.max(), shownEpoch).toProto())
                .setClosed(closed)
                .setHeld(counts.held())
                .setIssued(counts.issued())
                .setReturned(counts.returned())
                .setLost(counts.lost())
                .setSummarised(keyspace.summarised().total())
                .setRetired(spec.isRetired())
                .setShare(spec.isShare());
        if (!keyspace.highWaterMark().isAbove(spec.max())) {
            message.setNext(
                    spec.withEpochField(keyspace.highWaterMark(), shownEpoch).toProto());
        }
        Ceiling ceiling = spec.ceiling();
        if (ceiling != null) {
            message.setRate(rate(keyspace, ceiling, closed, nowMillis));
        }
        return message.build();
    }

    private static KeyRate rate(Keyspace keyspace, Ceiling ceiling, boolean closed, long nowMillis) {
        long end = ceiling.reaches(keyspace.spec().max().plus(1));
        boolean isScarce = keyspace.available(nowMillis) < Math.min(ceiling.rate(), ceiling.burst());
        KeyRate.Builder rate = KeyRate.newBuilder()
                .setPerSecond(ceiling.rate())
                .setCeiling(ceiling.at(nowMillis).toProto())
                .setLastsUntilMillis(end == Long.MAX_VALUE ? 0 : end)
                .setThrottled(!closed && isScarce && nowMillis < end);
        Uint128 safePoint = keyspace.safePoint(nowMillis);
        if (safePoint != null && !closed) {
            rate.setSafePoint(safePoint.toProto());
        }
        return rate.build();
    }
}
