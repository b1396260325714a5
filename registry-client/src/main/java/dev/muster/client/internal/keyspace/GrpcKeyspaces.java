// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import dev.muster.client.Consistency;
import dev.muster.client.Key;
import dev.muster.client.KeyLedger;
import dev.muster.client.KeyspaceDefinition;
import dev.muster.client.KeyspaceDetails;
import dev.muster.client.KeyspaceInfo;
import dev.muster.client.KeyspaceOverview;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.KeyspaceUpdate;
import dev.muster.client.Keyspaces;
import dev.muster.client.LedgerRange;
import dev.muster.client.internal.connection.ApplicationCalls;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.mapping.MessageMapper;
import dev.muster.v1.AdvanceKeyspaceRequest;
import dev.muster.v1.AllowNewKeyspacesRequest;
import dev.muster.v1.ChangeKeyspaceResponse;
import dev.muster.v1.KeyspacesGrpc;
import dev.muster.v1.LedgerRequest;
import dev.muster.v1.LedgerResponse;
import dev.muster.v1.ListKeyspacesRequest;
import dev.muster.v1.ListKeyspacesResponse;
import dev.muster.v1.ResumeKeyspaceRequest;
import dev.muster.v1.RetireKeyspaceRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Administration of keyspaces by unary calls. Thread-safe. */
public final class GrpcKeyspaces implements Keyspaces {
    private static final int PAGE_SIZE = 1_000;

    private final ApplicationCalls calls;
    private final BlockingCalls blocking;

    public GrpcKeyspaces(ApplicationCalls calls, BlockingCalls blocking) {
        this.calls = calls;
        this.blocking = blocking;
    }

    @Override
    public KeyspaceInfo create(KeyspaceSpec spec) {
        return blocking.await(createAsync(spec));
    }

    @Override
    public KeyspaceDetails create(KeyspaceDefinition definition) {
        Objects.requireNonNull(definition, "definition");
        return KeyspaceMapper.details(
                blocking.await(calls.write(KeyspacesGrpc.getCreateMethod(), KeyspaceMapper.createKeyspace(definition)))
                        .getKeyspace());
    }

    /** Asynchronous form of {@link #create(KeyspaceSpec)}. */
    public CompletableFuture<KeyspaceInfo> createAsync(KeyspaceSpec spec) {
        Objects.requireNonNull(spec, "spec");
        return calls.write(
                KeyspacesGrpc.getCreateMethod(),
                KeyspaceMapper.createKeyspace(spec),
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
        return calls.write(
                KeyspacesGrpc.getResumeMethod(),
                request,
                resumed -> KeyspaceMapper.keyspaceInfo(resumed.getKeyspace()));
    }

    @Override
    public KeyspaceDetails advance(String name, Key to) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(to, "to");
        AdvanceKeyspaceRequest request = AdvanceKeyspaceRequest.newBuilder()
                .setKeyspace(name)
                .setTo(KeyspaceMapper.number(to))
                .build();
        return changed(calls.write(KeyspacesGrpc.getAdvanceMethod(), request));
    }

    @Override
    public KeyspaceDetails update(String name, KeyspaceUpdate update) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(update, "update");
        return changed(calls.write(KeyspacesGrpc.getUpdateMethod(), KeyspaceMapper.updateKeyspace(name, update)));
    }

    @Override
    public KeyspaceDetails retire(String name) {
        Objects.requireNonNull(name, "name");
        return changed(calls.write(
                KeyspacesGrpc.getRetireMethod(),
                RetireKeyspaceRequest.newBuilder().setKeyspace(name).build()));
    }

    private KeyspaceDetails changed(CompletableFuture<ChangeKeyspaceResponse> response) {
        return KeyspaceMapper.details(blocking.await(response).getKeyspace());
    }

    @Override
    public void allowNew() {
        blocking.await(calls.write(KeyspacesGrpc.getAllowNewMethod(), AllowNewKeyspacesRequest.getDefaultInstance()));
    }

    @Override
    public List<KeyspaceInfo> list() {
        return overview().keyspaces().stream().map(KeyspaceDetails::info).toList();
    }

    @Override
    public KeyspaceOverview overview(Consistency consistency) {
        Objects.requireNonNull(consistency, "consistency");
        ListKeyspacesRequest request = ListKeyspacesRequest.newBuilder()
                .setRead(MessageMapper.read(consistency))
                .build();
        ListKeyspacesResponse list = blocking.awaitRead(calls.read(KeyspacesGrpc.getListMethod(), request));
        return new KeyspaceOverview(
                list.getKeyspacesList().stream().map(KeyspaceMapper::details).toList(), list.getNewOnesClosed());
    }

    @Override
    public KeyspaceDetails details(String name) {
        Objects.requireNonNull(name, "name");
        LedgerRequest request =
                LedgerRequest.newBuilder().setKeyspace(name).setPageSize(1).build();
        return KeyspaceMapper.details(blocking.awaitRead(calls.read(KeyspacesGrpc.getLedgerMethod(), request))
                .getKeyspace());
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
