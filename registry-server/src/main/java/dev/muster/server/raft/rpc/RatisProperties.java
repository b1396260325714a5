// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.rpc;

import dev.muster.server.raft.config.RaftOptions;
import dev.muster.server.raft.replication.EntryReader;
import dev.muster.server.storage.DataFolder;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Creates the properties of Ratis; no other class sets them. Properties on which a guarantee depends are set
 * explicitly, even to their current default. Stateless.
 */
public final class RatisProperties {
    private static final SizeInBytes WRITE_BUFFER = SizeInBytes.valueOf(EntryReader.MAX_BYTES + 64 * 1024);

    private RatisProperties() {}

    public static RaftProperties create(DataFolder folder, RaftOptions options) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new PeerRpcType());
        storage(properties, folder, options);
        elections(properties, options);
        safety(properties);
        limits(properties);
        return properties;
    }

    private static void storage(RaftProperties properties, DataFolder folder, RaftOptions options) {
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(folder.raftFolder().toFile()));
        RaftServerConfigKeys.setRemovedGroupsDir(
                properties, folder.raftFolder().resolveSibling("removed").toFile());
        SizeInBytes segment = SizeInBytes.valueOf(options.logSegmentBytes());
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, segment);
        RaftServerConfigKeys.Log.setPreallocatedSize(
                properties, SizeInBytes.valueOf(Math.min(segment.getSize(), 1L << 20)));
        // Caches only the newest segment, and up to 4 MB of entries that are not yet applied or sent to the slowest
        // follower.
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 0);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("4MB"));
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, WRITE_BUFFER);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(EntryReader.MAX_BYTES));
        // A follower that is down must not prevent purging. It receives a snapshot if it was away for long.
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        // SnapshotWriter writes the snapshots, not the apply thread of Ratis.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenRemoveEnabled(properties, false);
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, true);
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(properties, SizeInBytes.valueOf("2MB"));
    }

    private static void elections(RaftProperties properties, RaftOptions options) {
        long min = options.electionTimeoutMin().toMillis();
        long max = options.electionTimeoutMax().toMillis();
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, millis(min));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, millis(max));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, millis(min / 2));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(max));
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, millis(2 * max));
        RaftServerConfigKeys.Rpc.setSlownessTimeout(properties, TimeDuration.valueOf(10, TimeUnit.SECONDS));
        RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, millis(2 * max));
        RaftServerConfigKeys.setStagingTimeout(properties, TimeDuration.valueOf(10, TimeUnit.SECONDS));
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(300, TimeUnit.SECONDS));
    }

    private static void safety(RaftProperties properties) {
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.DEFAULT);
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
        RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
        // With composed appends, a follower of Ratis 3.3.1 accepts no further entries after one append has failed.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        RaftServerConfigKeys.Log.setCorruptionPolicy(properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
        // The sessions in the registry state guarantee exactly-once execution. The cache of Ratis only has to outlive a
        // request.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.valueOf(5, TimeUnit.SECONDS));
    }

    private static void limits(RaftProperties properties) {
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // All entries of one request fit into the queue of the log's thread, each with the end and the start of a
        // segment.
        // With a full queue, an append would keep its locks while the disk hangs, and votes would wait.
        RaftServerConfigKeys.Log.setQueueElementLimit(properties, 4 * EntryReader.MAX_ENTRIES);
        RaftServerConfigKeys.Write.setElementLimit(properties, 2048);
        RaftServerConfigKeys.ThreadPool.setClientCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setClientSize(properties, 4);
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
