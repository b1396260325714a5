// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.interleaving;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * What can happen to the follower of {@link LoneNode}, whose last entry has the index 2 and the term 1. That entry is not
 * committed, so some senders have an entry of term 2 in its place.
 */
enum FollowerOperation {
    APPEND(Kind.APPEND, 2, 1, 1),
    /** Replaces the last entry. */
    APPEND_OF_NEW_LEADER(Kind.APPEND, 3, 2, 2),
    /** Commits the last entry, as each heartbeat here does. */
    HEARTBEAT(Kind.HEARTBEAT, 2, 1, 1),
    /** The first leader leads again, and commits the entry that the leader of term 2 wanted to replace. */
    HEARTBEAT_OF_RETURNED_LEADER(Kind.HEARTBEAT, 2, 3, 1),
    /** The leader of term 2 leads again, and commits its replacement. */
    HEARTBEAT_FOR_REPLACEMENT(Kind.HEARTBEAT, 3, 3, 2),
    VOTE(Kind.VOTE, 3, 2, 1),
    VOTE_FOR_RIVAL(Kind.VOTE, 2, 2, 1),
    VOTE_IN_LATER_TERM(Kind.VOTE, 2, 3, 1),
    SNAPSHOT(Kind.SNAPSHOT, 2, 1, 1),
    SNAPSHOT_OF_NEW_LEADER(Kind.SNAPSHOT, 3, 2, 2),
    /** The node's own election, which begins with a pre-vote. */
    ELECTION(Kind.TIMEOUT, 1, 0, 1),
    /** The node's own election without a pre-vote. */
    HAND_OVER(Kind.HAND_OVER, 2, 1, 1);

    enum Kind {
        APPEND,
        HEARTBEAT,
        VOTE,
        SNAPSHOT,
        TIMEOUT,
        HAND_OVER
    }

    final Kind kind;
    final int sender;
    final long term;

    /** The term of the entries from index 2 on in the log of the sender. */
    final long logTerm;

    FollowerOperation(Kind kind, int sender, long term, long logTerm) {
        this.kind = kind;
        this.sender = sender;
        this.term = term;
        this.logTerm = logTerm;
    }

    /** All ordered pairs that can occur in one cluster, also of an operation and its repetition. */
    static Stream<List<FollowerOperation>> pairs() {
        return Arrays.stream(values())
                .flatMap(first -> Arrays.stream(values())
                        .filter(second -> !first.excludes(second) && !second.excludes(first))
                        .map(second -> List.of(first, second)));
    }

    /** After an entry is committed, no leader has another one in its place. */
    private boolean excludes(FollowerOperation other) {
        return commits() && other.isOfLeader() && other.logTerm != logTerm && (other.term >= term || other.commits());
    }

    private boolean commits() {
        return kind == Kind.HEARTBEAT || kind == Kind.SNAPSHOT;
    }

    boolean isOfLeader() {
        return kind == Kind.APPEND || commits();
    }

    /** An entry in the log of the sender. */
    TermIndex entry(long index) {
        return TermIndex.valueOf(index < 2 ? 1 : logTerm, index);
    }
}
