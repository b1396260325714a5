// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.log;

import com.google.protobuf.ByteString;
import dev.muster.core.RegistryState;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.replica.StateAtLogPosition;
import java.io.IOException;
import java.io.UncheckedIOException;

/** An encoded state, with the term and the index of the last entry that it covers. */
record Snapshot(long term, long index, ByteString data) {
    /** What a node has before its first snapshot. */
    static final Snapshot NONE = new Snapshot(0, 0, ByteString.EMPTY);

    static Snapshot of(StateAtLogPosition located) {
        ByteString.Output out = ByteString.newOutput();
        try {
            SnapshotCodec.write(
                    located.state(),
                    new SnapshotCodec.Position(RaftGroupConfig.GROUP, located.term(), located.index()),
                    out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Snapshot(located.term(), located.index(), out.toByteString());
    }

    StateAtLogPosition read() {
        try {
            RegistryState state = data.isEmpty()
                    ? RegistryState.empty()
                    : SnapshotCodec.read(data.newInput()).state();
            return new StateAtLogPosition(state, term, index);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
