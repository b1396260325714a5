// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.keyspace;

import dev.muster.core.collect.OrderedMap;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.replay.PastRules;
import org.jspecify.annotations.Nullable;

/** All keyspaces by name. Immutable, thus thread-safe. */
public final class Keyspaces {
    /** Maximum number of times that one command halves a ledger, which bounds its work. */
    private static final int MAX_SHORTENED_LEDGERS = 16;

    private static final Keyspaces EMPTY =
            new Keyspaces(OrderedMap.empty(), OrderedMap.empty(), new Sums(0, 0, 0), false);

    private final OrderedMap<String, Keyspace> listed;
    private final OrderedMap<String, Keyspace> retired;
    private final Sums sums;
    private final boolean closesNewOnes;

    private record Sums(long fingerprint, long heapBytes, long settledBytes) {
        Sums plus(int sign, @Nullable Keyspace keyspace) {
            return keyspace == null
                    ? this
                    : new Sums(
                            fingerprint + sign * keyspace.fingerprint(),
                            heapBytes + sign * keyspace.heapBytes(),
                            settledBytes + sign * keyspace.settledBytes());
        }
    }

    private Keyspaces(
            OrderedMap<String, Keyspace> listed,
            OrderedMap<String, Keyspace> retired,
            Sums sums,
            boolean closesNewOnes) {
        this.listed = listed;
        this.retired = retired;
        this.sums = sums;
        this.closesNewOnes = closesNewOnes;
    }

    public static Keyspaces empty() {
        return EMPTY;
    }

    public boolean isEmpty() {
        return listed.isEmpty() && retired.isEmpty() && !closesNewOnes;
    }

    /** The number of keyspaces that are not retired. */
    public int size() {
        return listed.size();
    }

    /** Returns the keyspace with this name, even if it is retired; null if there is none. */
    public @Nullable Keyspace get(String name) {
        Keyspace keyspace = listed.get(name);
        return keyspace == null ? retired.get(name) : keyspace;
    }

    /** All keyspaces that are not retired, ordered by name. */
    public Iterable<Keyspace> all() {
        return listed.values();
    }

    /** The retired keyspaces, ordered by name. */
    public Iterable<Keyspace> retired() {
        return retired.values();
    }

    /**
     * Whether new keyspaces without an epoch field start closed, because one of the same name may have issued numbers
     * after the backup. True from a restore until an operator allows new keyspaces.
     */
    public boolean closesNewOnes() {
        return closesNewOnes;
    }

    public Keyspaces closingNewOnes(boolean closes) {
        return new Keyspaces(listed, retired, sums, closes);
    }

    /** Adds the keyspace. It replaces the keyspace of the same name. */
    public Keyspaces with(Keyspace keyspace) {
        String name = keyspace.spec().name();
        Keyspace before = get(name);
        if (before == keyspace) {
            return this;
        }
        boolean isRetired = keyspace.spec().isRetired();
        return new Keyspaces(
                isRetired ? listed.remove(name) : listed.replace(name, keyspace),
                isRetired ? retired.replace(name, keyspace) : retired.remove(name),
                sums.plus(-1, before).plus(1, keyspace),
                closesNewOnes);
    }

    /** Halves the longest ledgers while the settled ranges of all keyspaces take more than {@code maxBytes}. */
    public Keyspaces summariseAbove(long maxBytes) {
        Keyspaces rest = this;
        for (int i = 0; i < MAX_SHORTENED_LEDGERS && rest.sums.settledBytes() > maxBytes; i++) {
            Keyspace longest = rest.all().iterator().next();
            for (Keyspace keyspace : rest.all()) {
                longest = keyspace.settledBytes() > longest.settledBytes() ? keyspace : longest;
            }
            rest = rest.with(longest.summarise(longest.settledCount() / 2));
        }
        return rest;
    }

    /** The heap that counts against the quota. */
    public long usedBytes(int featureLevel) {
        return sums.heapBytes() - historyBytes(featureLevel);
    }

    /**
     * The heap of the ledger ranges that no session holds; 0 below feature level 6. It does not count against the quota, because
     * these ranges are trimmed to make room for other data.
     */
    public long historyBytes(int featureLevel) {
        return PastRules.at(featureLevel).hasKeyspaceChanges() ? sums.settledBytes() : 0;
    }

    /** The fingerprint of all definitions, and of which keyspaces are open in this epoch. Issuing numbers does not change it. */
    public long definitions(long epochId) {
        return definitions(all(), epochId) + definitions(retired(), epochId);
    }

    private static long definitions(Iterable<Keyspace> keyspaces, long epochId) {
        long sum = 0;
        for (Keyspace keyspace : keyspaces) {
            sum += Fingerprint.mix(keyspace.spec().fingerprint(), keyspace.recover(epochId) == null ? 0 : 1);
        }
        return sum;
    }

    public long fingerprint() {
        long content = Fingerprint.mix(listed.size(), sums.fingerprint());
        return closesNewOnes ? Fingerprint.mix(content, 1) : content;
    }
}
