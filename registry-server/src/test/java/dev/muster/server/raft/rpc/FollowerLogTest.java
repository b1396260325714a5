// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.server.raft.Fake;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;

/** The log of a former leader ends at index 100. {@code InterleavingTest} covers the other rules with the real Ratis. */
final class FollowerLogTest {
    private final FollowerLog log = new FollowerLog();
    private final List<Long> installed = new ArrayList<>();
    private long flushIndex = 100;

    @Test
    void snapshotWaitsForTheWritesOfTheNodesOwnLeadership() throws IOException {
        flushIndex = 99;
        assertThatThrownBy(() -> install(200)).hasMessageContaining("still writing");

        flushIndex = 100;
        install(200);
        assertThat(installed).containsExactly(200L);
    }

    @Test
    void snapshotFollowsOneThatWasShorterThanTheLog() throws IOException {
        install(50);
        install(60);

        assertThat(installed).containsExactly(50L, 60L);
    }

    private void install(long index) throws IOException {
        Object info =
                Fake.of(Map.of("isFollower", arguments -> true, "getCurrentTerm", arguments -> 0L), DivisionInfo.class);
        Object entries = Fake.of(
                Map.of("getFlushIndex", arguments -> flushIndex, "getNextIndex", arguments -> 101L), RaftLog.class);
        Fake.Method installSnapshot = arguments -> {
            flushIndex = index;
            installed.add(index);
            return InstallSnapshotReplyProto.getDefaultInstance();
        };
        log.install(
                (RaftServer.Division) Fake.of(
                        Map.of(
                                "getInfo", arguments -> info,
                                "getRaftLog", arguments -> entries,
                                "installSnapshot", installSnapshot),
                        RaftServer.Division.class,
                        RaftServerProtocol.class),
                InstallSnapshotRequestProto.newBuilder()
                        .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                                .setTermIndex(TermIndex.valueOf(2, index).toProto()))
                        .build());
    }
}
