// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import dev.muster.client.Key;
import dev.muster.client.KeyLedger;
import dev.muster.client.KeyspaceInfo;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.Keyspaces;
import dev.muster.client.LedgerRange;
import dev.muster.client.internal.connection.UnaryCalls;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.Futures;
import dev.muster.v1.KeyspacesGrpc;
import dev.muster.v1.LedgerRequest;
import dev.muster.v1.LedgerResponse;
import dev.muster.v1.ListKeyspacesRequest;
import dev.muster.v1.ResumeKeyspaceRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Administration of keyspaces by unary calls. Thread-safe. */
public final class GrpcKeyspaces implements Keyspaces {
    private static final int PAGE_SIZE = 1_000;

    private final UnaryCalls calls;
    private final BlockingCalls blocking;

    public GrpcKeyspaces(UnaryCalls calls, BlockingCalls blocking) {
        this.calls = calls;
        this.blocking = blocking;
    }

    @Override
    public KeyspaceInfo create(KeyspaceSpec spec) {
        return blocking.await(createAsync(spec));
    }

    /** Asynchronous form of {@link #create}. */
    public CompletableFuture<KeyspaceInfo> createAsync(KeyspaceSpec spec) {
        Objects.requireNonNull(spec, "spec");
        return Futures.forCaller(
                calls.write(KeyspacesGrpc.getCreateMethod(), KeyspaceMapper.createKeyspace(spec)),
                created -> KeyspaceMapper.keyspaceInfo(created.getKeyspace()));
    }

    @Override
    public KeyspaceInfo resume(String name, Key from) {
        return blocking.await(resumeAsync(name, from));
    }

    /** Asynchronous form of {@link #resume}. */
    public CompletableFuture<KeyspaceInfo> resumeAsync(String name, Key from) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(from, "from");
        ResumeKeyspaceRequest request = ResumeKeyspaceRequest.newBuilder()
                .setKeyspace(name)
                .setFrom(KeyspaceMapper.number(from))
                .build();
        return Futures.forCaller(
                calls.write(KeyspacesGrpc.getResumeMethod(), request),
                resumed -> KeyspaceMapper.keyspaceInfo(resumed.getKeyspace()));
    }

    @Override
    public List<KeyspaceInfo> list() {
        return blocking
                .awaitRead(calls.read(KeyspacesGrpc.getListMethod(), ListKeyspacesRequest.getDefaultInstance()))
                .getKeyspacesList()
                .stream()
                .map(KeyspaceMapper::keyspaceInfo)
                .toList();
    }

    @Override
    public KeyLedger ledger(String name, Instant since) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(since, "since");
        LedgerRequest.Builder request = LedgerRequest.newBuilder()
                .setKeyspace(name)
                .setSinceMillis(since.toEpochMilli())
                .setPageSize(PAGE_SIZE);
        List<LedgerRange> ranges = new ArrayList<>();
        LedgerResponse page;
        do {
            page = blocking.awaitRead(calls.read(KeyspacesGrpc.getLedgerMethod(), request.build()));
            page.getRangesList().stream().map(KeyspaceMapper::ledgerRange).forEach(ranges::add);
            if (page.getRangesCount() > 0) {
                request.setAbove(
                        page.getRanges(page.getRangesCount() - 1).getKeys().getLast());
            }
        } while (page.getMore());
        return new KeyLedger(KeyspaceMapper.keyspaceInfo(page.getKeyspace()), ranges);
    }
}
