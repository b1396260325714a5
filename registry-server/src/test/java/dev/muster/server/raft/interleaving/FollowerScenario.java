// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.interleaving;

import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.Hang;
import dev.muster.server.raft.interleaving.FollowerOperation.Kind;
import dev.muster.server.raft.preflight.VoteRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;

/** Plays leaders and candidates for a follower, collects what its replies promise, and checks that it keeps that. */
final class FollowerScenario implements Scenario<FollowerOperation> {
    private static final long SNAPSHOT_INDEX = 6;
    private static final long LAST_TERM = 9;

    /** The node has told the leader of this term that it has stored the entry. */
    private record Confirmation(long term, TermIndex entry) {}

    private final LoneNode node;
    private final List<FollowerOperation> pair;
    private final List<CompletableFuture<?>> recordings = new ArrayList<>();
    private final List<FollowerOperation> grantedVotes = new CopyOnWriteArrayList<>();
    private final List<Long> acceptedTerms = new CopyOnWriteArrayList<>();
    private final List<Confirmation> confirmations = new CopyOnWriteArrayList<>();
    private final List<TermIndex> committed = new CopyOnWriteArrayList<>();
    private final List<Long> acceptedMembers = new CopyOnWriteArrayList<>(List.of(0L));

    /** Tries the orders of all pairs, with this directory for the node. */
    public static void explore(Path root) throws Exception {
        new Explorer<>(root, FollowerScenario::new).explore(FollowerOperation.pairs());
    }

    private FollowerScenario(LoneNode node, List<FollowerOperation> pair) {
        this.node = node;
        this.pair = pair;
        peers().forEach(peer -> {
            // If the node is elected, it commits nothing, so that each later leader may replace its entries.
            peer.pauseDisk();
            pair.stream().filter(FollowerOperation::isOfLeader).forEach(leader -> peer.voteForAnother(leader.term));
        });
    }

    @Override
    public void start(FollowerOperation operation) throws IOException {
        switch (operation.kind) {
            case APPEND ->
                append(
                        operation,
                        1,
                        List.of(Messages.entry(operation.logTerm, 2), Messages.entry(operation.logTerm, 3)),
                        1);
            case HEARTBEAT -> append(operation, 2, List.of(), 2);
            case VOTE -> vote(operation);
            case SNAPSHOT -> snapshot(operation);
            case TIMEOUT -> node.endElectionTimeout();
            case HAND_OVER ->
                record(node.send(node.messages.handOver(operation.sender, operation.entry(2))), any -> {});
        }
    }

    private void append(FollowerOperation leader, long previous, List<LogEntryProto> entries, long commitIndex) {
        var request = node.messages.append(leader.sender, leader.term, leader.entry(previous), entries, commitIndex);
        record(node.send(request), reply -> {
            if (reply.getResult() != AppendResult.NOT_LEADER) {
                acceptedTerms.add(leader.term);
            }
            if (reply.getResult() == AppendResult.SUCCESS) {
                entries.forEach(entry -> confirmations.add(new Confirmation(leader.term, TermIndex.valueOf(entry))));
                committed.add(leader.entry(Math.min(commitIndex, reply.getFollowerCommit())));
            }
        });
    }

    private void vote(FollowerOperation candidate) {
        record(node.send(node.messages.vote(candidate.sender, candidate.term, candidate.entry(2))), reply -> {
            if (reply.getServerReply().getSuccess() && reply.getTerm() <= candidate.term) {
                grantedVotes.add(candidate);
            }
        });
    }

    private void snapshot(FollowerOperation leader) throws IOException {
        TermIndex last = leader.entry(SNAPSHOT_INDEX);
        long membersIndex = SNAPSHOT_INDEX - leader.term;
        record(node.send(node.messages.snapshot(leader.sender, last, membersIndex)), reply -> {
            if (reply.getResult() != InstallSnapshotResult.NOT_LEADER) {
                acceptedTerms.add(leader.term);
                acceptedMembers.add(membersIndex);
            }
            if (reply.getResult() == InstallSnapshotResult.SUCCESS) {
                confirmations.add(new Confirmation(leader.term, last));
            }
        });
    }

    private <R> void record(CompletableFuture<Optional<R>> reply, Consumer<R> promises) {
        recordings.add(reply.thenAccept(answered -> answered.ifPresent(promises)));
    }

    @Override
    public void checkMeanwhile() throws IOException {
        checkVotes();
        checkElectedLeadersHaveConfirmedEntries();
        checkLog();
    }

    /** A vote does not wait for the entries of an append. */
    @Override
    public void checkWhileDiskHangs() {
        if (pair.get(0).kind == Kind.APPEND && pair.get(1).kind == Kind.VOTE) {
            assertThat(recordings.get(1)).as("the reply to the candidate").succeedsWithin(Hang.LIMIT);
        }
    }

    @Override
    public void checkAtEnd() throws Exception {
        node.awaitAnswers();
        recordings.forEach(CompletableFuture::join);
        checkMeanwhile();
        checkOwnEntries();
        checkMembers();
        checkNextLeaderIsFollowed();
    }

    /** The node votes once in a term, and its files have each vote and each term that it has shown to others. */
    private void checkVotes() throws IOException {
        List<VoteRecord> votes = Stream.concat(
                        grantedVotes.stream().map(granted -> vote(granted.term, granted.sender)),
                        peers().flatMap(peer -> peer.askedTerms().stream()).map(term -> vote(term, 1)))
                .toList();
        assertThat(votes.stream().collect(groupingBy(VoteRecord::term, mapping(VoteRecord::votedFor, toSet()))))
                .as("the votes in each term")
                .allSatisfy((term, candidates) -> assertThat(candidates).hasSize(1));

        List<VoteRecord> promised = new ArrayList<>(votes);
        acceptedTerms.forEach(term -> promised.add(new VoteRecord(term, "")));
        node.files.copyOfVote().ifPresent(promised::add);
        VoteRecord stored = node.files.vote().orElseThrow(() -> new AssertionError("the vote file is damaged"));
        assertThat(promised).as("promises that '%s' has to keep", stored).noneMatch(stored::contradicts);
    }

    private VoteRecord vote(long term, int candidate) {
        return new VoteRecord(term, node.messages.member(candidate).getId().toString());
    }

    /** A leader may commit a confirmed entry, so no candidate of a later term that lacks it gets the vote. */
    private void checkElectedLeadersHaveConfirmedEntries() {
        for (FollowerOperation candidate : grantedVotes) {
            assertThat(confirmations)
                    .as("confirmed entries that the elected candidate of %s lacks", candidate)
                    .noneMatch(each -> each.term < candidate.term && each.entry.compareTo(candidate.entry(2)) > 0);
        }
    }

    /** The files have each committed entry, and each confirmed one that no later leader replaces. */
    private void checkLog() throws IOException {
        List<TermIndex> required = new ArrayList<>(committed);
        confirmations.stream().filter(each -> !isReplaceable(each.term)).forEach(each -> required.add(each.entry));
        assertStored(required, "confirmed and committed entries");
    }

    /** A leader never replaces its own entries. */
    private void checkOwnEntries() throws IOException {
        assertStored(
                peers().flatMap(peer -> peer.received().stream())
                        .map(TermIndex::valueOf)
                        .filter(entry -> !isReplaceable(entry.getTerm()))
                        .toList(),
                "entries that the node has sent as a leader");
    }

    private boolean isReplaceable(long term) {
        return pair.stream().anyMatch(later -> later.kind == Kind.APPEND && later.term > term);
    }

    private void assertStored(List<TermIndex> entries, String what) throws IOException {
        List<TermIndex> stored = storedEntries();
        long covered = node.files.snapshots().stream()
                .mapToLong(TermIndex::getIndex)
                .max()
                .orElse(-1);
        assertThat(entries)
                .as("%s; the files have %s", what, stored)
                .allMatch(entry -> stored.contains(entry) || entry.getIndex() < covered);
    }

    private List<TermIndex> storedEntries() throws IOException {
        return Stream.concat(node.files.log().stream().map(TermIndex::valueOf), node.files.snapshots().stream())
                .toList();
    }

    /** The members are those of the log or of an accepted snapshot. */
    private void checkMembers() throws IOException {
        node.files.log().stream()
                .filter(LogEntryProto::hasConfigurationEntry)
                .forEach(entry -> acceptedMembers.add(entry.getIndex()));
        assertThat(node.division.getRaftConf().getLogEntryIndex())
                .as("the index of the members")
                .isIn(acceptedMembers);
    }

    /** The node still works, and has the same log in memory as in its files. */
    private void checkNextLeaderIsFollowed() throws Exception {
        TermIndex last = storedEntries().stream().max(TermIndex::compareTo).orElseThrow();
        LogEntryProto next = Messages.entry(LAST_TERM, last.getIndex() + 1);
        var reply = node.send(node.messages.append(2, LAST_TERM, last, List.of(next), last.getIndex()));

        assertThat(reply.get(Hang.SECONDS, SECONDS))
                .as("the reply to the next leader")
                .map(AppendEntriesReplyProto::getResult)
                .contains(AppendResult.SUCCESS);
        assertThat(node.files.log()).endsWith(next);
    }

    private Stream<ScriptedPeer> peers() {
        return Stream.of(node.n2, node.n3);
    }
}
