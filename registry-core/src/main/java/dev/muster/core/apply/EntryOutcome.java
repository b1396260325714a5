// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.event.EventRecord;
import dev.muster.core.wire.WireWriter;
import dev.muster.internal.v1.Command;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The outcomes of all commands of a log entry, applied one after the other. Immutable. */
public final class EntryOutcome {
    private final RegistryState state;
    private final List<CommandResult> results;
    private final List<EventRecord> events;
    private final List<RuntimeException> defects;

    private EntryOutcome(
            RegistryState state,
            List<CommandResult> results,
            List<EventRecord> events,
            List<RuntimeException> defects) {
        this.state = state;
        this.results = results;
        this.events = Collections.unmodifiableList(events);
        this.defects = Collections.unmodifiableList(defects);
    }

    /**
     * Applies the commands to the state.
     *
     * @throws IOException if a command is unreadable, or the number of commands is wrong
     * @throws UnsupportedFeatureLevelException if a command activates a feature level that this version does not support
     */
    public static EntryOutcome of(RegistryState initial, EncodedCommands commands) throws IOException {
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(
                        commands.bytes, commands.from, commands.to - commands.from)
                .newCodedInput();
        in.enableAliasing(true);
        WireWriter writer = new WireWriter();
        RegistryState state = initial;
        List<CommandResult> results = new ArrayList<>(commands.count);
        List<EventRecord> events = new ArrayList<>(commands.count);
        List<RuntimeException> defects = new ArrayList<>();
        for (int i = 0; i < commands.count; i++) {
            Command command = read(in);
            int level = command.getRaiseFeatureLevel().getLevel();
            if (level > Limits.FEATURE_LEVEL) {
                throw new UnsupportedFeatureLevelException(level);
            }
            Outcome outcome = Registry.apply(state, command, writer, defects::add);
            state = outcome.state();
            results.add(outcome.commandResult());
            events.addAll(outcome.events());
        }
        if (!in.isAtEnd()) {
            throw new InvalidProtocolBufferException("more bytes than " + commands.count + " commands");
        }
        return new EntryOutcome(state, results, events, defects);
    }

    /** Reads the next command. Its bytes fields alias the buffer of the entry, unless the state retains them. */
    private static Command read(CodedInputStream in) throws IOException {
        Command command = in.readMessage(Command.parser(), ExtensionRegistryLite.getEmptyRegistry());
        // Copy access changes, because an aliased token hash would keep the whole entry in memory. The catalog copies
        // instances itself.
        return command.hasChangeAccess() ? Command.parseFrom(command.toByteArray()) : command;
    }

    public RegistryState state() {
        return state;
    }

    /** The events of all commands in their order. */
    public List<EventRecord> events() {
        return events;
    }

    /** The exceptions behind the INTERNAL results, for the log of the node. */
    public List<RuntimeException> defects() {
        return defects;
    }

    /** The result of the command at this index, which may be a rejection. */
    public CommandResult result(int index) {
        return results.get(index);
    }
}
