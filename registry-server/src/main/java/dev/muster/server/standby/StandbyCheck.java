// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.standby;

import dev.muster.core.EpochPosition;
import dev.muster.core.RegistryState;
import dev.muster.internal.v1.IdentifyResponse;
import dev.muster.server.backup.BackupFolderCounter;
import dev.muster.server.raft.snapshot.StoredEpochReader;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import dev.muster.server.standby.StandbySite.Answer;
import dev.muster.server.standby.StandbySite.Doubt;
import dev.muster.server.standby.StandbySite.OtherCluster;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.Identity;
import dev.muster.server.task.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stops this node if its standby site has taken over: if a node there serves a cluster with the same name in a later
 * epoch, or if this node or another member has ever seen such a cluster. Otherwise two clusters would serve clients and
 * issue the same numbers. An answer that neither confirms nor rules out a takeover only causes a warning. Thread-safe;
 * decides in the event loop.
 *
 * <p>Clusters are compared by name, because a restore changes the cluster id, and a list of former ids in the state
 * would need a feature level. The keeper's manifest has no key that prevents a restart after the exit code of a
 * replaced node, because keepers of earlier releases would refuse such a key after a rollback.
 *
 * <p>After a reboot, a replaced node runs for up to 10 s, only to report the takeover to members that were down. For
 * the same reason, a node with the setting {@code standby} that finds no leader at its start waits up to 10 s for all
 * members.
 */
public final class StandbyCheck {
    /** How long a start waits for a site that does not answer. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(3);

    /** How long the starting nodes of a site wait for each other, to pass on the news of a takeover. */
    private static final Duration MEMBERS_TIMEOUT = Duration.ofSeconds(10);

    /** How long a node that has stopped serving tries to tell the other members. */
    private static final Duration LAST_CALLS_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final String NOT_CONFIRMED =
            "no node of the standby site answers, so this site cannot know whether it was"
                    + " replaced while it was down; if it was, stop this site: it issues numbers and fencing tokens a second time";
    private static final String NOT_FOLLOWED =
            "`standby` is set, but no backup follows this cluster, so the standby site grows"
                    + " old or has taken over; if it has, stop this site, and otherwise start 'muster backup follow' there";

    private final DataFolder folder;
    private final Identity self;
    private final List<Peer> configured;
    private final StandbySite standby;
    private final TakeoverRecord succession;
    private final EventLoop loop;
    private final Consumer<String> log;

    /** The epoch of the data before the start of the replica. */
    private final Optional<EpochPosition> storedPosition;

    private volatile @Nullable Replica replica;
    private volatile List<String> doubts = List.of();
    private List<String> logged = List.of();

    /**
     * Reads the data folder, so the replica must not run yet. The node has to belong to a cluster.
     *
     * @param configured the members according to the configuration
     * @param log receives each warning when it arises
     */
    public StandbyCheck(
            DataFolder folder,
            List<Peer> configured,
            StandbySite standby,
            TakeoverRecord succession,
            EventLoop loop,
            Consumer<String> log) {
        this.folder = folder;
        this.self = folder.identity();
        this.configured = List.copyOf(configured);
        this.standby = standby;
        this.succession = succession;
        this.loop = loop;
        this.log = log;
        this.storedPosition = standby.isConfigured() ? StoredEpochReader.position(folder) : Optional.empty();
    }

    /** Checks before the replica of this node starts. Completes with the reason why it must not start, if there is one. */
    public CompletableFuture<Optional<String>> beforeStart() {
        CompletableFuture<Void> asked = standby.isConfigured() && !isReplaced()
                ? standby.ask(START_TIMEOUT).thenComposeAsync(this::judgeStart, loop)
                : CompletableFuture.completedFuture(null);
        return asked.thenCompose(done -> succession
                .finding()
                .map(finding -> tellMembers(finding, MEMBERS_TIMEOUT).thenApply(Optional::of))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
    }

    /**
     * Evaluates the answers of the standby site at startup, and then queries the other members until one leads, all
     * have answered, or a takeover is known. A leader would have stopped if it knew of a takeover; without one, any
     * member may be the one that knows.
     */
    private CompletableFuture<Void> judgeStart(List<Answer> answers) {
        judge(answers);
        return exchangeUntil(
                        members -> isReplaced() || hasLeader(members) || members.size() == others().size(),
                        MEMBERS_TIMEOUT)
                .thenAccept(members -> {
                    if (answers.isEmpty() && !isReplaced() && !hasLeader(members)) {
                        log.accept(NOT_CONFIRMED);
                    }
                });
    }

    private static boolean hasLeader(List<IdentifyResponse> members) {
        return members.stream().anyMatch(IdentifyResponse::getLeads);
    }

    /**
     * Checks periodically for a takeover while the replica runs.
     *
     * @param stopServing runs as soon as this node learns of a takeover
     * @param end receives the message for the operator when the other members know of the takeover, too, or after a
     *     timeout; has to end the process
     */
    public void repeat(Replica started, Runnable stopServing, Consumer<String> end) {
        replica = started;
        var _ = succession.found().thenAccept(finding -> loop.execute(() -> leave(finding, stopServing, end)));
        if (standby.isConfigured()) {
            // Checks again at once: during its startup, this node may have been too slow to get the answer of the
            // standby site in time.
            loop.execute(this::check);
            loop.every(INTERVAL, this::check);
        }
    }

    private void leave(String finding, Runnable stopServing, Consumer<String> end) {
        try {
            stopServing.run();
        } finally {
            var _ = tellMembers(finding, LAST_CALLS_TIMEOUT).thenAccept(end);
        }
    }

    private void check() {
        var _ = standby.ask(INTERVAL).thenAcceptAsync(this::judge, loop);
    }

    /** Returns what an operator should know about the standby site. */
    public List<String> warnings() {
        boolean followed = ownState()
                .map(state -> BackupFolderCounter.followed(state.catalog()).running() > 0)
                .orElse(true);
        return followed || !standby.isConfigured()
                ? doubts
                : Stream.concat(doubts.stream(), Stream.of(NOT_FOLLOWED)).toList();
    }

    private void judge(List<Answer> answers) {
        Optional<EpochPosition> own = ownState().map(EpochPosition::of).or(() -> storedPosition);
        List<String> found = new ArrayList<>();
        for (Answer answer : answers) {
            if (answer instanceof Doubt doubt) {
                found.add(describe(doubt));
            } else if (answer instanceof OtherCluster other && own.isPresent()) {
                if (other.position().isOfLaterEpochThan(own.get())) {
                    succession.learn(describeSuccessor(other, own.get().ordinal()));
                } else {
                    found.add(describe(new Doubt(
                            other.address(),
                            "node " + other.node() + " serves another cluster with this name, whose epoch is not later"
                                    + " than that of this one; both may issue the same numbers, so stop one site")));
                }
            }
        }
        doubts = List.copyOf(found);
        List<String> now = warnings();
        now.stream().filter(warning -> !logged.contains(warning)).forEach(log);
        logged = now;
    }

    /**
     * Returns the state of the replica if it belongs to this cluster. A replica without a snapshot has no such state
     * until there is a leader.
     */
    private Optional<RegistryState> ownState() {
        return Optional.ofNullable(replica)
                .map(Replica::state)
                .filter(state -> state.clusterId().equals(self.clusterId()));
    }

    private static String describe(Doubt doubt) {
        return "the standby site may have taken over: at " + doubt.address() + ", " + doubt.reason();
    }

    private String describeSuccessor(OtherCluster other, long own) {
        long ordinal = other.position().ordinal();
        return "the standby site has taken over cluster " + self.clusterName() + ": node " + other.node() + " at "
                + other.address() + " serves it in epoch " + ordinal + ", and the data of node "
                + self.node() + " is from " + (ordinal == own ? "an earlier restore of that day" : "epoch " + own);
    }

    private boolean isReplaced() {
        return succession.finding().isPresent();
    }

    /** Tells the other members of the takeover. Completes with the message for the operator. */
    private CompletableFuture<String> tellMembers(String finding, Duration timeout) {
        return exchangeUntil(members -> succession.isKnownTo(others()), timeout)
                .thenApply(members -> finding + "; " + folder.successionInstructions());
    }

    /**
     * Repeats the exchange with the other members until {@code enough} accepts the answers or the timeout expires.
     * Completes with the last answers.
     */
    private CompletableFuture<List<IdentifyResponse>> exchangeUntil(
            Predicate<List<IdentifyResponse>> enough, Duration timeout) {
        CompletableFuture<List<IdentifyResponse>> result = new CompletableFuture<>();
        exchange(enough, loop.nanos() + timeout.toNanos(), result);
        return result;
    }

    private void exchange(
            Predicate<List<IdentifyResponse>> enough, long endNanos, CompletableFuture<List<IdentifyResponse>> result) {
        var _ = succession
                .exchange(others())
                .thenAcceptAsync(
                        answers -> {
                            if (enough.test(answers) || loop.nanos() - endNanos >= 0) {
                                result.complete(answers);
                            } else {
                                loop.schedule(RETRY_INTERVAL, () -> exchange(enough, endNanos, result));
                            }
                        },
                        loop);
    }

    /**
     * The other members: the configured ones, and those of the replica, because the configuration may lack members that
     * were added later.
     */
    private List<Peer> others() {
        Replica current = replica;
        Stream<Peer> added = current == null
                ? Stream.empty()
                : current.members().stream()
                        .filter(member -> configured.stream()
                                .noneMatch(peer -> peer.node().equals(member.node())));
        return Stream.concat(configured.stream(), added)
                .filter(peer -> !peer.node().equals(self.node()))
                .toList();
    }
}
