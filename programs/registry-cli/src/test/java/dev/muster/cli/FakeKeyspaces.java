// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.client.Consistency;
import dev.muster.client.Key;
import dev.muster.client.KeyLedger;
import dev.muster.client.KeySet;
import dev.muster.client.Keyspace;
import dev.muster.client.KeyspaceDefinition;
import dev.muster.client.KeyspaceDetails;
import dev.muster.client.KeyspaceInfo;
import dev.muster.client.KeyspaceOverview;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.KeyspaceUpdate;
import dev.muster.client.Keyspaces;
import dev.muster.client.LedgerRange;
import dev.muster.client.MusterException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Keyspaces with the content that a test sets. The first issued number is 7. */
public final class FakeKeyspaces implements Keyspaces {
    final List<KeyspaceInfo> infos = new ArrayList<>();
    final List<LedgerRange> ranges = new ArrayList<>();
    final List<Object> requests = Collections.synchronizedList(new ArrayList<>());
    /** The difference between the first numbers of successive key sets. */
    public int step;

    boolean newOnesClosed;
    boolean losesAnswers;

    private long first = 7;

    @Override
    public KeyspaceInfo create(KeyspaceSpec spec) {
        return new KeyspaceInfo(
                spec.name(),
                spec.width(),
                spec.start(),
                new Key(0, -1),
                Optional.of(spec.start()),
                false,
                0,
                0,
                0,
                0,
                0);
    }

    @Override
    public KeyspaceInfo resume(String name, Key from) {
        requests.add(name + " from " + from);
        return infos.get(0);
    }

    @Override
    public List<KeyspaceInfo> list() {
        return infos;
    }

    @Override
    public KeyspaceOverview overview(Consistency consistency) {
        return new KeyspaceOverview(
                infos.stream()
                        .map(info -> new KeyspaceDetails(info, Optional.empty(), false, false))
                        .toList(),
                newOnesClosed);
    }

    @Override
    public void allowNew() {
        newOnesClosed = false;
    }

    @Override
    public KeyspaceDetails details(String name) {
        return overview().keyspaces().stream()
                .filter(keyspace -> keyspace.info().name().equals(name))
                .findFirst()
                .orElseThrow(() -> FakeMuster.refused(MusterException.Reason.NOT_FOUND, name));
    }

    @Override
    public KeyLedger ledger(String name, Instant since) {
        requests.add(name + " " + since);
        return new KeyLedger(infos.get(0), ranges);
    }

    Keyspace keyspace(String name) {
        return new Keyspace() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public Key next() {
                throw new UnsupportedOperationException();
            }

            @Override
            public Key next(Duration timeout) {
                throw new UnsupportedOperationException();
            }

            @Override
            public KeySet nextSet(int size) {
                KeySet set = new KeySet(Key.of(first), size);
                first += step;
                return set;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public KeyspaceDetails create(KeyspaceDefinition definition) {
        if (losesAnswers) {
            throw new MusterException(MusterException.Reason.UNKNOWN_OUTCOME, MusterException.Fate.UNKNOWN, "lost");
        }
        throw new UnsupportedOperationException();
    }

    @Override
    public KeyspaceDetails advance(String name, Key to) {
        throw new UnsupportedOperationException();
    }

    @Override
    public KeyspaceDetails update(String name, KeyspaceUpdate update) {
        throw new UnsupportedOperationException();
    }

    @Override
    public KeyspaceDetails retire(String name) {
        throw new UnsupportedOperationException();
    }
}
