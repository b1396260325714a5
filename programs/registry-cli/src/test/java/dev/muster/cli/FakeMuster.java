// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.CommandSettings;
import dev.muster.client.AccessAdmin;
import dev.muster.client.Backups;
import dev.muster.client.Candidate;
import dev.muster.client.Change;
import dev.muster.client.ClusterAdmin;
import dev.muster.client.Consistency;
import dev.muster.client.Election;
import dev.muster.client.EventLog;
import dev.muster.client.Explanations;
import dev.muster.client.FleetAdmin;
import dev.muster.client.HealthAdmin;
import dev.muster.client.Keyspace;
import dev.muster.client.Keyspaces;
import dev.muster.client.LockAdmin;
import dev.muster.client.LockHolder;
import dev.muster.client.LockRequest;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.MaintenanceAdmin;
import dev.muster.client.Moment;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import dev.muster.client.Position;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSummary;
import dev.muster.client.ServiceView;
import dev.muster.client.WriteResult;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client with the answers that a test sets, for what a {@link TestRegistry} cannot do: several nodes, failures
 * at a chosen moment, and fixed times. Records all requests. Supports one command at a time.
 */
public final class FakeMuster implements MusterClient {
    public final FakeAccess access = new FakeAccess();
    public final FakeCluster cluster = new FakeCluster();
    public final FakeKeyspaces keyspaces = new FakeKeyspaces();
    public final FakeLocks locks = new FakeLocks();
    public final FakeEvents events = new FakeEvents();
    public final CompletableFuture<FakeRegistration> registration = new CompletableFuture<>();
    public final List<Object> asked = Collections.synchronizedList(new ArrayList<>());
    public volatile LookupResult lookup = new LookupResult(FakeCluster.POSITION, Duration.ZERO, List.of(), false, 0, 0);

    /** Runs in a followed backup, between its last piece and the failure of the node. */
    public Runnable whileSilent = () -> {};

    /** The explanations of the node, which a test has to set before it asks for them. */
    public @Nullable Explanations explanations;

    /** Whether a lookup returns the instances that were registered, instead of {@link #lookup}. */
    public boolean listsWhatWasRegistered;

    /** A backup is complete when this is. */
    public volatile CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);

    public final List<byte[]> pieces = new ArrayList<>();
    public volatile byte[] backup = {};

    public volatile @Nullable RuntimeException refusal;

    public @Nullable CommandSettings settings;

    public @Nullable Duration sessionTtl;

    public boolean closed;

    /** Connects a command to this client. */
    public MusterClient connect(CommandSettings withSettings, Duration withTtl) {
        settings = withSettings;
        sessionTtl = withTtl;
        return this;
    }

    /** Knows no problems and no units. */
    @Override
    public HealthAdmin health() {
        return new HealthAdmin() {
            @Override
            public Problems problems(Consistency consistency) {
                return new Problems(List.of(), 0, 0, false);
            }

            @Override
            public List<Unit> units(String host, String unit, Consistency consistency) {
                return List.of();
            }

            @Override
            public Note share(Note note, String notifier, boolean failing) {
                return note;
            }
        };
    }

    @Override
    public FleetAdmin fleet() {
        throw refused(MusterException.Reason.UNAVAILABLE, "the fake knows no fleet");
    }

    /** Fails, with the {@link #refusal} if there is one. */
    @Override
    public MaintenanceAdmin maintenance() {
        RuntimeException current = refusal;
        throw current == null ? refused(MusterException.Reason.UNAVAILABLE, "the fake knows no maintenance") : current;
    }

    @Override
    public Registration register(ServiceInstance instance) {
        ask(instance);
        registration.complete(new FakeRegistration(instance));
        return registration.join();
    }

    @Override
    public CompletableFuture<Registration> registerAsync(ServiceInstance instance) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Registration announce(ServiceInstance instance) {
        registration.complete(new FakeRegistration(instance));
        return registration.join();
    }

    @Override
    public Registration announce(ServiceInstance instance, String claim) {
        throw new UnsupportedOperationException();
    }

    @Override
    public LookupResult lookup(LookupQuery query) {
        ask(query);
        return listsWhatWasRegistered ? registered() : lookup;
    }

    @Override
    public Explanations explain(LookupQuery query) {
        ask(query);
        return Objects.requireNonNull(explanations);
    }

    @Override
    public CompletableFuture<LookupResult> lookupAsync(LookupQuery query) {
        return CompletableFuture.completedFuture(lookup(query));
    }

    @Override
    public ServiceView view(String namespace, String service) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Stream<ServiceSummary> services(String namespace, Consistency consistency) {
        ask(namespace + " " + consistency);
        return Stream.of();
    }

    @Override
    public Stream<ServiceSummary> services(String namespace, Consistency consistency, Moment moment) {
        ask(namespace + " " + consistency + " " + moment);
        return Stream.of();
    }

    @Override
    public WriteResult write(Change change) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<WriteResult> writeAsync(Change change) {
        return CompletableFuture.supplyAsync(() -> writeDirect(change), Runnable::run);
    }

    @Override
    public WriteResult writeAll(List<Change> changes) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<WriteResult> writeAllAsync(List<Change> changes) {
        changes.forEach(this::ask);
        return CompletableFuture.completedFuture(new WriteResult(FakeCluster.POSITION, List.of()));
    }

    @Override
    public WriteResult writeDirect(Change change) {
        ask(change);
        return new WriteResult(FakeCluster.POSITION, List.of(change instanceof Change.Register ? 17L : 0L));
    }

    @Override
    public CompletableFuture<WriteResult> writeDirectAsync(Change change) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Keyspace keyspace(String name) {
        return keyspaces.keyspace(name);
    }

    @Override
    public LockAdmin lockAdmin() {
        return locks;
    }

    @Override
    public Keyspaces keyspaces() {
        return keyspaces;
    }

    @Override
    public EventLog events() {
        return events;
    }

    @Override
    public ClusterAdmin cluster() {
        return cluster;
    }

    @Override
    public AccessAdmin access() {
        return access;
    }

    @Override
    public Backups backups() {
        return new Backups() {
            @Override
            public Position save(Consistency consistency, OutputStream out) {
                ask(consistency);
                try {
                    out.write(backup);
                    disk.join();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                return FakeCluster.POSITION;
            }

            @Override
            public void follow(byte[] token, Follower follower) {
                ask("follow from " + token.length);
                pieces.forEach(piece -> follower.frame(FakeCluster.POSITION, piece));
                whileSilent.run();
                follower.away(refused(MusterException.Reason.UNAVAILABLE, "nobody is there"));
                follower.away(refused(MusterException.Reason.UNAVAILABLE, "nor at the next node"));
            }
        };
    }

    @Override
    public void close() {
        closed = true;
    }

    @Override
    public WriteResult writeAllDirect(List<Change> changes) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<WriteResult> writeAllDirectAsync(List<Change> changes) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Keyspace keyspace(String name, Duration reserve) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MusterLock lock(LockRequest request) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<MusterLock> lockAsync(LockRequest request) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Stream<LockHolder> locks() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Election elect(String name, Candidate candidate) {
        throw new UnsupportedOperationException();
    }

    private LookupResult registered() {
        List<ServiceInstance> instances;
        synchronized (asked) {
            instances = asked.stream()
                    .flatMap(each ->
                            each instanceof Change.Register register ? Stream.of(register.instance()) : Stream.of())
                    .toList();
        }
        return new LookupResult(FakeCluster.POSITION, Duration.ZERO, instances, false, 0, 0);
    }

    private void ask(Object question) {
        asked.add(question);
        RuntimeException current = refusal;
        if (current != null) {
            throw current;
        }
    }

    /** Creates an error for a request that was not executed. */
    public static MusterException refused(MusterException.Reason reason, String detail) {
        return new MusterException(reason, MusterException.Fate.NOT_APPLIED, detail);
    }
}
