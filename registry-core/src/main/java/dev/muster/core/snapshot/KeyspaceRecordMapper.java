// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.snapshot;

import dev.muster.core.keyspace.Ceiling;
import dev.muster.core.keyspace.Keyspace;
import dev.muster.core.keyspace.KeyspaceSpec;
import dev.muster.core.keyspace.NumberCounts;
import dev.muster.core.keyspace.Uint128;
import dev.muster.internal.v1.CeilingRecord;
import dev.muster.internal.v1.KeyspaceRecord;

/** Converts a keyspace without its ranges to the record of a snapshot, and back. Stateless. */
final class KeyspaceRecordMapper {
    private KeyspaceRecordMapper() {}

    static KeyspaceRecord write(Keyspace keyspace) {
        KeyspaceSpec spec = keyspace.spec();
        KeyspaceRecord.Builder record = KeyspaceRecord.newBuilder()
                .setName(spec.name())
                .setWidth(spec.width())
                .setEpochId(keyspace.epochId())
                .setStart(spec.start().toProto())
                .setNext(keyspace.highWaterMark().toProto())
                .setMax(spec.max().toProto())
                .setSummarisedIssued(keyspace.summarised().issued())
                .setSummarisedReturned(keyspace.summarised().returned())
                .setSummarisedLost(keyspace.summarised().lost())
                .setShare(spec.isShare())
                .setRetired(spec.isRetired());
        if (!spec.createdMax().equals(spec.max())) {
            record.setCreatedMax(spec.createdMax().toProto());
        }
        Ceiling ceiling = spec.ceiling();
        if (ceiling != null) {
            record.setCeiling(CeilingRecord.newBuilder()
                    .setBase(ceiling.base().toProto())
                    .setSinceMillis(ceiling.sinceMillis())
                    .setRate(ceiling.rate())
                    .setBurst(ceiling.burst()));
        }
        return record.build();
    }

    static Keyspace read(KeyspaceRecord record) {
        Uint128 max = Uint128.of(record.getMax());
        return Keyspace.stored(
                new KeyspaceSpec(
                        record.getName(),
                        record.getWidth(),
                        Uint128.of(record.getStart()),
                        max,
                        record.hasCreatedMax() ? Uint128.of(record.getCreatedMax()) : max,
                        record.getShare(),
                        record.hasCeiling() ? read(record.getCeiling()) : null,
                        record.getRetired()),
                record.getEpochId(),
                Uint128.of(record.getNext()),
                new NumberCounts(
                        0, record.getSummarisedIssued(), record.getSummarisedReturned(), record.getSummarisedLost()));
    }

    private static Ceiling read(CeilingRecord record) {
        return new Ceiling(Uint128.of(record.getBase()), record.getSinceMillis(), record.getRate(), record.getBurst());
    }
}
