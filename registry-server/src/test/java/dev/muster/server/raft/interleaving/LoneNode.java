// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.interleaving;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.files.DurableFile;
import dev.muster.server.Hang;
import dev.muster.server.raft.RaftGroupFixture;
import dev.muster.server.raft.RaftReplica;
import dev.muster.server.raft.transport.FrameKind;
import dev.muster.server.raft.transport.PeerAddresses;
import dev.muster.server.raft.transport.PeerConnector;
import dev.muster.server.raft.transport.PeerLink;
import dev.muster.server.raft.transport.PeerLinkFactory;
import dev.muster.server.raft.transport.PeerSecurity;
import dev.muster.server.raft.transport.RefusedException;
import dev.muster.support.FreePorts;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;

/**
 * The real node n1 and the scripted peers n2 and n3. At the start n2 leads term 1, all have the entries 0 to 2, and n1
 * knows that 0 and 1 are committed. No election timeout ends during a test.
 */
final class LoneNode {
    /** The ports of stopped nodes. A run of all orders has more nodes than the machine has ports. */
    private static final Queue<Integer> UNUSED_PORTS = new ConcurrentLinkedQueue<>();

    final ThreadGroup threads = new ThreadGroup("n1");
    final RaftReplica replica;
    final RaftServer.Division division;
    final Messages messages;
    final StoredFiles files;
    final ScriptedPeer n2;
    final ScriptedPeer n3;

    private final Path root;
    private final List<Integer> ports = new CopyOnWriteArrayList<>();
    private final RaftGroupFixture group;
    private final PeerConnector connector = new PeerConnector(PeerSecurity.PLAINTEXT);
    private final List<CompletableFuture<?>> started = new CopyOnWriteArrayList<>();

    LoneNode(Path parent, int number) throws Exception {
        Path folder = parent.resolve("run-" + number);
        root = folder;
        group = call(() -> RaftGroupFixture.loneFollower(folder, number, this::takePort))
                .get(Hang.SECONDS, SECONDS);
        replica = group.replica(0);
        division = group.division(0);
        messages = new Messages(
                division.getGroup().getGroupId(),
                group.founders.stream().map(PeerAddresses::raftPeer).toList());
        files = new StoredFiles(root.resolve("disk1"), division);
        List<LogEntryProto> log = List.of(messages.members(1, 0), Messages.entry(1, 1), Messages.entry(1, 2));
        n2 = new ScriptedPeer(messages.member(2), log);
        n3 = new ScriptedPeer(messages.member(3), log);
        assertThat(send(messages.append(2, 1, null, log, 1)).get(Hang.SECONDS, SECONDS))
                .map(AppendEntriesReplyProto::getResult)
                .contains(AppendResult.SUCCESS);
    }

    private int takePort() {
        int port = Objects.requireNonNullElseGet(UNUSED_PORTS.poll(), FreePorts::next);
        ports.add(port);
        return port;
    }

    List<String> fatals() {
        return group.fatals;
    }

    /** Runs the task on a new thread of the node. */
    <T> CompletableFuture<T> call(Callable<T> task) {
        return start(threads, task);
    }

    /** Begins the task on a new thread of the node, and returns its outcome. */
    <T> CompletableFuture<T> begin(Supplier<CompletableFuture<T>> task) {
        return CompletableFuture.completedFuture(task).thenComposeAsync(Supplier::get, beginning -> {
            var _ = call(Executors.callable(beginning));
        });
    }

    /** Sends the request to the port of the node. The reply is empty if the node refuses the request. */
    CompletableFuture<Optional<AppendEntriesReplyProto>> send(AppendEntriesRequestProto request) {
        return send(FrameKind.APPEND_ENTRIES, request, AppendEntriesReplyProto.parser());
    }

    CompletableFuture<Optional<RequestVoteReplyProto>> send(RequestVoteRequestProto request) {
        return send(FrameKind.REQUEST_VOTE, request, RequestVoteReplyProto.parser());
    }

    CompletableFuture<Optional<InstallSnapshotReplyProto>> send(InstallSnapshotRequestProto request) {
        return send(FrameKind.INSTALL_SNAPSHOT, request, InstallSnapshotReplyProto.parser());
    }

    CompletableFuture<Optional<StartLeaderElectionReplyProto>> send(StartLeaderElectionRequestProto request) {
        return send(FrameKind.START_ELECTION, request, StartLeaderElectionReplyProto.parser());
    }

    private <R extends MessageLite> CompletableFuture<Optional<R>> send(
            FrameKind kind, MessageLite request, Parser<R> replies) {
        var address = PeerLinkFactory.parseAddress(messages.member(1).getAddress());
        return start(Thread.currentThread().getThreadGroup(), () -> {
            try (PeerLink link = new PeerLink(address, connector, Hang.MILLIS, Hang.MILLIS)) {
                return Optional.of(link.call(kind, request, replies));
            } catch (RefusedException refused) {
                return Optional.empty();
            }
        });
    }

    /** Does what the timer of a follower does when the election timeout ends. */
    void endElectionTimeout() {
        var _ = call(() -> {
            Method changeToCandidate = division.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
            changeToCandidate.setAccessible(true);
            synchronized (division) {
                return division.getInfo().isFollower() ? changeToCandidate.invoke(division, false) : null;
            }
        });
    }

    /** Waits for all calls and requests. Fails if one of them hangs or has failed. */
    void awaitAnswers() throws Exception {
        CompletableFuture.allOf(started.toArray(CompletableFuture<?>[]::new)).get(Hang.SECONDS, SECONDS);
        Idleness.awaitIdle();
    }

    private <T> CompletableFuture<T> start(ThreadGroup owner, Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        started.add(result);
        Thread thread = new Thread(
                owner,
                () -> {
                    try {
                        result.complete(task.call());
                    } catch (Exception | AssertionError e) {
                        result.completeExceptionally(e);
                    }
                },
                "caller");
        thread.setDaemon(true);
        thread.start();
        return result;
    }

    /** Stops the node and deletes its files on another thread, because Ratis mostly waits while it closes. */
    CompletableFuture<?> stop() {
        return start(Thread.currentThread().getThreadGroup(), () -> {
            group.close();
            n2.close();
            n3.close();
            connector.close();
            UNUSED_PORTS.addAll(ports);
            DurableFile.deleteFolder(root);
            return root;
        });
    }
}
