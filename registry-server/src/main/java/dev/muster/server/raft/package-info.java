/**
 * The replica on Apache Ratis. Only this package and those below it use Ratis. Where their code works around a fault of Ratis,
 * a comment names the fault. This package only composes the others. Start here: {@link dev.muster.server.raft.RaftReplica}.
 *
 * <p>If a member keeps rejecting entries, the leader logs that and retries once a second.
 *
 * <h2>No reflection into Ratis for speed</h2>
 *
 * <p>Ratis hard-codes the class of its log, and the threads that answer, commit and apply. Reflection could remove only
 * a few of the thread switches of an entry. That gain does not justify more code that each release of Ratis can break.
 *
 * <h2>Damage</h2>
 *
 * <ul>
 *   <li>At start {@code StoragePreflight#check} cuts a torn entry above the durable mark, and refuses damage below it.
 *   <li>Raft messages have a {@code MessageChecksum}. {@code EntryVerifier} checks the entries that a follower
 *       receives, and {@code DamagedEntryPolicy} decides what a node does with its own damaged copy.
 * </ul>
 *
 * <h2>Workarounds for availability</h2>
 *
 * <p>The workarounds for safety are listed in docs/internals/ratis.md.
 *
 * <ul>
 *   <li>Ratis keeps an isolated leader under steady writes. Workaround: {@code ReplicaWatchdog} steps down. Test:
 *       {@code FailoverTimesTest#leaderIsolatedUnderSteadyWritesStepsDownWithinTwoSeconds}.
 *   <li>Ratis can close its group while the process runs on. Workaround: {@code ReplicaWatchdog} ends the process.
 *       Test: {@code RaftReplicaTest#leaderThatRemovesItselfEndsAsARemovedNode}.
 *   <li>Ratis can deadlock while it closes its group. Workaround: {@code ReplicaWatchdog} ends the process. Test:
 *       {@code ReplicaWatchdogTest#groupThatNeverFinishesClosingEndsTheProcess}.
 *   <li>Ratis fixes its election timeouts at the start. Workaround: {@code LiveTimeouts}, by reflection. Test:
 *       {@code LiveTimeoutsTest#ratisFollowsTimeoutsThatChange}.
 *   <li>Ratis steps down after a pause that the followers tolerate. Workaround: {@code PauseTolerance}, by reflection.
 *       Test: {@code LiveTimeoutsTest#leaderStepsDownOnlyAfterAPauseBeyondTheLongerTimeout}.
 *   <li>Ratis can need two timeouts to miss a leader. Workaround: {@code SilentLeaderDetector}. Test:
 *       {@code SilentLeaderDetectorTest#aPausedProcessGetsTheWholeTimeoutAndOneHandshake}.
 *   <li>Ratis grants crossing pre-votes, which splits the vote. Workaround: {@code ElectionTurns}. Test:
 *       {@code ElectionTurnsTest#oneOfTwoCrossingPreVotesIsGranted}.
 *   <li>Ratis votes only when its appenders have stopped. Workaround: {@code PeerAppender} stops without waiting. Test:
 *       {@code PeerAppenderTest#leaderVotesForItsSuccessorWhileAFollowerOwesItAReply}.
 *   <li>Ratis closes a new member if the leader fails during its admission. Workaround: {@code PeerRequests} starts the
 *       member earlier. Test: {@code PeerRequestsTest#nodeThatIsLetInTakesPartWhenItHasReadThatItIsAMember}.
 *   <li>Ratis never gives up a silent new member under writes. Workaround: {@code PeerAppender} triggers the check.
 *       Test: {@code PeerAppenderTest#newcomerThatFallsSilentIsGivenUpThoughWritesGoOn}.
 *   <li>Ratis blocks administrative calls on the lock of its disk writes. Workaround: {@code GroupAdmin} calls on
 *       another thread. Test: {@code GroupAdminTest#whoGivesAnOrderDoesNotWaitUntilRatisTakesIt}.
 *   <li>Ratis reports a failed transfer while it holds a lock. Workaround: {@code GroupAdmin} retries on another
 *       thread. Test: {@code GroupAdminTest#nextIsTriedOnAnotherThreadThanTheOneThatTellsOfTheFailure}.
 *   <li>Ratis refuses all writes until the next election if a transfer fails at once. Workaround: {@code PendingTransfer},
 *       by reflection. Test: {@code FailedTransferTest#writesGoOnAfterATransferWhoseConnectionIsRefusedAtOnce}.
 *   <li>Ratis refuses a transfer before the first commit of a leader. Workaround: {@code DamagedEntryPolicy} repeats it.
 *       Test: {@code DamagedEntryPolicyTest#refusedTransferIsRepeatedForOneElectionTimeout}.
 *   <li>Ratis needs the state PAUSED to install a snapshot, but does not set it. Workaround:
 *       {@code RegistryStateMachine} sets it. Test:
 *       {@code RaftReplicaTest#nodeThatWasAwayForLongerThanTheLogGetsASnapshot}.
 *   <li>Ratis keeps the match index of a follower whose log has shrunk (RATIS-2523). Workaround: {@code PeerAppender}
 *       lowers the next index. Test: {@code PeerAppenderTest#idleLeaderSendsWhatAFollowerHasLost}.
 *   <li>Ratis accepts no entries after a composed append has failed. Workaround: {@code RatisProperties} switches
 *       composing off. Test: {@code RaftReplicaTest#followerAcceptsEntriesAfterAFailedAppend}.
 *   <li>Ratis can wait a day for its threads when it closes. Workaround: {@code BoundedClose}. Test:
 *       {@code BoundedCloseTest#partThatHangsIsInterruptedAndLeftBehind}.
 * </ul>
 *
 * <h2>Workarounds for speed</h2>
 *
 * <ul>
 *   <li>Ratis tells followers of a commit only with the next message. Workaround: {@code PeerAppender} tells them at
 *       once. Test: {@code RaftReplicaTest#followersHearOfALoneWriteLongBeforeTheNextHeartbeat}.
 *   <li>Ratis learns the commit index only from a leader. Workaround: {@code ReplicaFiles#restoreCommitIndex}. Test:
 *       {@code RaftReplicaTest#restartedNodeAppliesItsCommittedEntriesWithoutALeader}.
 *   <li>Ratis answers each heartbeat on a second thread. Workaround: {@code HeartbeatReplyCache}. Test:
 *       {@code HeartbeatReplyCacheTest#aRepetitionGetsTheSameReplyWithItsOwnCallId}.
 *   <li>Ratis writes snapshots on the thread that applies the log. Workaround: {@code SnapshotWriter}. Test:
 *       {@code RaftReplicaTest#stateSurvivesTheStopOfAllNodes}.
 *   <li>Ratis updates a histogram for each step of each write. Workaround: {@code LogSyncTimes} keeps only that of the
 *       fsync. Test: {@code MonitoringTest#lostQuorumRaisesAnAlert}.
 * </ul>
 *
 * <h2>Workarounds for files</h2>
 *
 * <ul>
 *   <li>Ratis takes all entries that it finds at its start for durable. Workaround: {@code SegmentPreflight} fsyncs
 *       them. Test: {@code FaultyDiskTest#logsOfKilledProcessesSurviveAPowerLossOfAllNodes}.
 *   <li>Ratis takes a vanished log for empty, and votes. Workaround: {@code StoragePreflight} compares with the
 *       {@code DurableMark}. Test: {@code StoragePreflightTest#vanishedLogIsRefused}.
 *   <li>Ratis refuses a log with a torn last entry. Workaround: {@code SegmentPreflight} cuts it. Test:
 *       {@code StoragePreflightTest#halfWrittenLastEntryIsCutAndReported}.
 *   <li>Ratis ignores the entries behind a zeroed header. Workaround: the start is refused. Test:
 *       {@code StoragePreflightTest#zeroedHeaderWithEntriesBehindItIsRefused}.
 *   <li>Ratis waits for ever for a missing entry. Workaround: the start is refused. Test:
 *       {@code StoragePreflightTest#closedSegmentPassesOnlyWithEveryEntryOfItsName}.
 *   <li>Ratis has no checksum for its copy of the founders. Workaround: {@code MetadataPreflight} deletes it. Test:
 *       {@code StoragePreflightTest#theUncheckedCopyOfTheFoundersIsDeleted}.
 *   <li>Ratis has no checksum for votes. Workaround: {@code MetadataPreflight} compares with a copy. Test:
 *       {@code StoragePreflightTest#damagedVotesAreRefusedUnlessTheyForgetNothing}.
 *   <li>Ratis goes on after a failed write of a vote. Workaround: {@code VoteStore} ends the process. Test:
 *       {@code VoteStoreTest#failedWriteEndsTheNodeAndLeavesTheEarlierVote}.
 *   <li>Ratis has no checksum for members, and can truncate their file on a full disk. Workaround: {@code MembersCopy}. Test:
 *       {@code MembersCopyTest#fileThatAFullDiskHasTruncatedDoesNotReplaceTheCopy}.
 *   <li>Ratis deletes old snapshots before the received one is durable. Workaround: {@code SnapshotReceiver} fsyncs
 *       first. Test: {@code SnapshotReceiverTest#olderSnapshotsAreNotReplacedByOneThatCannotBeMadeDurable}.
 *   <li>Ratis keeps the chunks of an interrupted transfer. Workaround: {@code SnapshotReceiver} deletes them. Test:
 *       {@code SnapshotReceiverTest#piecesOfASnapshotThatBrokeOffAreDeletedWhenTheNextBegins}.
 *   <li>Ratis continues if it cannot move a snapshot into place. Workaround: the node exits. Test:
 *       {@code SnapshotReceiverTest#nodeEndsWhenASnapshotCannotBeMovedIntoPlace}.
 *   <li>Ratis replaces the directory of snapshots in several steps. Workaround: {@code SnapshotStore} finds the renamed
 *       directory. Test: {@code SnapshotStoreTest#whatWasMovedAsideForAnInstalledSnapshotThatNeverCameIsPutBack}.
 * </ul>
 */
@NullMarked
package dev.muster.server.raft;

import org.jspecify.annotations.NullMarked;
