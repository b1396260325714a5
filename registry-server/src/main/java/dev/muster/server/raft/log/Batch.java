// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.log;

import com.google.protobuf.ByteString;
import dev.muster.core.apply.CommandResult;
import dev.muster.core.apply.EntryOutcome;
import dev.muster.internal.v1.Command;
import dev.muster.server.replica.ReplicaException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;

/**
 * Commands that form one log entry, and the futures of their callers. Ratis passes this object through as the message
 * of the request. On the node that received the commands, the apply thread therefore completes the futures directly.
 */
public final class Batch implements Message {
    private final List<PendingCommand> commands;
    private final ByteString entry;
    private volatile boolean appended;

    public Batch(List<PendingCommand> commands, ByteString entry) {
        this.commands = commands;
        this.entry = entry;
    }

    /** A command and the future for its result. */
    public record PendingCommand(Command command, CompletableFuture<CommandResult> outcome) {}

    @Override
    public org.apache.ratis.thirdparty.com.google.protobuf.ByteString getContent() {
        return org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations.unsafeWrap(
                entry.asReadOnlyByteBuffer());
    }

    /**
     * Called when the entry enters the log of this leader. From then on it may be committed, also after a change of
     * leader.
     */
    public void markAppended() {
        appended = true;
    }

    /** Whether the entry has entered the log. If so, the outcome of a failed write is unknown. */
    boolean appended() {
        return appended;
    }

    public void complete(EntryOutcome outcomes) {
        for (int i = 0; i < commands.size(); i++) {
            commands.get(i).outcome().complete(outcomes.result(i));
        }
    }

    public void fail(ReplicaException error) {
        commands.forEach(command -> command.outcome().completeExceptionally(error));
    }
}
