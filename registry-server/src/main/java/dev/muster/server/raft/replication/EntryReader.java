// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.replication;

import com.google.common.base.Throwables;
import dev.muster.server.raft.log.EntryVerifier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/** Reads and verifies the entries that a leader sends to one follower. Confined to the sender thread. */
public final class EntryReader {
    /** The maximum size of the entries in one append request. */
    public static final long MAX_BYTES = 2 * 1024 * 1024;

    /** The maximum number of entries in one append request. */
    public static final int MAX_ENTRIES = 4096;

    /** The first of the requested entries is damaged. */
    static final class DamagedException extends Exception {
        private static final long serialVersionUID = 1;

        DamagedException(String problem, @Nullable Throwable cause) {
            super(problem, cause);
        }
    }

    private final RaftLog log;
    private long unreadableIndex = -1;

    EntryReader(RaftLog log) {
        this.log = log;
    }

    /** Returns the entries for one request. The list is not empty, and ends before a damaged entry. */
    List<LogEntryProto> readFrom(long first) throws IOException, DamagedException {
        List<LogEntryProto> entries = new ArrayList<>();
        long bytes = 0;
        try {
            for (long index = first; index < log.getNextIndex() && entries.size() < MAX_ENTRIES; index++) {
                LogEntryProto entry = read(index);
                if (entry == null) {
                    break;
                }
                bytes += entry.getSerializedSize();
                if (bytes > MAX_BYTES && !entries.isEmpty()) {
                    break;
                }
                entries.add(entry);
            }
        } catch (DamagedException e) {
            if (entries.isEmpty()) {
                throw e;
            }
        }
        if (entries.isEmpty()) {
            throw new IOException("entry " + first + " is not in the log");
        }
        return entries;
    }

    private @Nullable LogEntryProto read(long index) throws IOException, DamagedException {
        LogEntryProto entry;
        try {
            entry = log.get(index);
        } catch (IOException e) {
            if (index == unreadableIndex) {
                throw new DamagedException("its segment is unreadable: " + Throwables.getRootCause(e), e);
            }
            // Only a second failure at the same index counts as damage. One read can also fail because Ratis renames or
            // purges the segment at that moment.
            unreadableIndex = index;
            throw e;
        }
        if (entry != null && EntryVerifier.isDamaged(entry)) {
            throw new DamagedException("its copy has a wrong checksum", null);
        }
        return entry;
    }
}
