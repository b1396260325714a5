// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import dev.muster.client.Key;
import dev.muster.client.KeySet;
import dev.muster.client.KeyStatus;
import dev.muster.client.KeyspaceDefinition;
import dev.muster.client.KeyspaceDetails;
import dev.muster.client.KeyspaceInfo;
import dev.muster.client.KeyspaceRate;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.KeyspaceUpdate;
import dev.muster.client.LedgerRange;
import dev.muster.v1.CreateKeyspaceRequest;
import dev.muster.v1.KeyRate;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.Number;
import dev.muster.v1.NumberRange;
import dev.muster.v1.Request;
import dev.muster.v1.ReturnKeysRequest;
import dev.muster.v1.UpdateKeyspaceRequest;
import java.time.Instant;
import java.util.Optional;

/** Converts keyspaces, keys and their ledgers to protobuf messages and back. Stateless. */
public final class KeyspaceMapper {
    private KeyspaceMapper() {}

    static UpdateKeyspaceRequest updateKeyspace(String name, KeyspaceUpdate update) {
        UpdateKeyspaceRequest.Builder request =
                UpdateKeyspaceRequest.newBuilder().setKeyspace(name);
        update.max().ifPresent(max -> request.setMax(number(max)));
        update.rate().ifPresent(request::setRate);
        update.burst().ifPresent(request::setBurst);
        return request.build();
    }

    static CreateKeyspaceRequest createKeyspace(KeyspaceDefinition definition) {
        CreateKeyspaceRequest.Builder request = createKeyspace(definition.spec()).toBuilder();
        definition.rate().ifPresent(request::setRate);
        definition.burst().ifPresent(request::setBurst);
        definition.share().ifPresent(share -> request.setShare(share.part()).setShares(share.parts()));
        return request.build();
    }

    static CreateKeyspaceRequest createKeyspace(KeyspaceSpec spec) {
        CreateKeyspaceRequest.Builder request = CreateKeyspaceRequest.newBuilder()
                .setName(spec.name())
                .setWidth(spec.width())
                .setStart(number(spec.start()));
        spec.max().ifPresent(max -> request.setMax(number(max)));
        return request.build();
    }

    static Request.Builder nextKeySet(String keyspace, int size) {
        return Request.newBuilder()
                .setNextKeySet(
                        NextKeySetRequest.newBuilder().setKeyspace(keyspace).setSize(size));
    }

    static Request.Builder returnKeys(String keyspace, Key first, Key last) {
        return Request.newBuilder()
                .setReturnKeys(ReturnKeysRequest.newBuilder()
                        .setKeyspace(keyspace)
                        .setKeys(
                                NumberRange.newBuilder().setFirst(number(first)).setLast(number(last))));
    }

    public static KeySet keySet(NumberRange keys) {
        Key first = key(keys.getFirst());
        return new KeySet(first, Math.toIntExact(keys.getLast().getLow() - first.low() + 1));
    }

    public static KeyspaceInfo keyspaceInfo(dev.muster.v1.Keyspace keyspace) {
        return new KeyspaceInfo(
                keyspace.getName(),
                keyspace.getWidth(),
                key(keyspace.getStart()),
                key(keyspace.getMax()),
                keyspace.hasNext() ? Optional.of(key(keyspace.getNext())) : Optional.empty(),
                keyspace.getClosed(),
                keyspace.getHeld(),
                keyspace.getIssued(),
                keyspace.getReturned(),
                keyspace.getLost(),
                keyspace.getSummarised());
    }

    static KeyspaceDetails details(dev.muster.v1.Keyspace keyspace) {
        return new KeyspaceDetails(
                keyspaceInfo(keyspace),
                keyspace.hasRate() ? Optional.of(rate(keyspace.getRate())) : Optional.empty(),
                keyspace.getRetired(),
                keyspace.getShare());
    }

    private static KeyspaceRate rate(KeyRate rate) {
        long until = rate.getLastsUntilMillis();
        return new KeyspaceRate(
                rate.getPerSecond(),
                key(rate.getCeiling()),
                rate.hasSafePoint() ? Optional.of(key(rate.getSafePoint())) : Optional.empty(),
                until == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(until)),
                rate.getThrottled());
    }

    public static LedgerRange ledgerRange(dev.muster.v1.LedgerRange range) {
        return new LedgerRange(
                key(range.getKeys().getFirst()),
                key(range.getKeys().getLast()),
                status(range.getStatus()),
                range.getSession(),
                range.getOwner(),
                range.getRevision(),
                Instant.ofEpochMilli(range.getIssuedAtMillis()),
                Instant.ofEpochMilli(range.getChangedAtMillis()));
    }

    private static Key key(Number number) {
        return new Key(number.getHigh(), number.getLow());
    }

    static Number number(Key key) {
        return Number.newBuilder().setHigh(key.high()).setLow(key.low()).build();
    }

    private static KeyStatus status(dev.muster.v1.KeyStatus status) {
        return switch (status) {
            case KEY_STATUS_HELD -> KeyStatus.HELD;
            case KEY_STATUS_RETURNED -> KeyStatus.RETURNED;
            case KEY_STATUS_LOST -> KeyStatus.LOST;
            case KEY_STATUS_ISSUED, KEY_STATUS_UNSPECIFIED, UNRECOGNIZED -> KeyStatus.ISSUED;
        };
    }
}
