// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.compatibility;

import com.google.protobuf.ByteString;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.core.compatibility.RecordedLog.Entry;
import dev.muster.core.compatibility.RecordedLog.Hashes;
import dev.muster.core.compatibility.RecordedLog.Step;
import dev.muster.core.event.EventRecord;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.log.EntryCodec;
import dev.muster.internal.v1.Command;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Applies commands to a registry, which is empty at first, and records them with their outcomes. Not thread-safe. */
final class LogRecorder {
    private static final int STEPS_PER_ENTRY = 8;
    private static final int FILLING_COMMANDS_PER_ENTRY = 8_192;

    private final int featureLevel;
    private final List<Entry> entries = new ArrayList<>();
    private final List<Command> commands = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();
    private RegistryState state = RegistryState.empty();

    /** Replaces the highest feature level by this one in commands that create a cluster. */
    LogRecorder(int featureLevel) {
        this.featureLevel = featureLevel;
    }

    /** The state after the last command. */
    RegistryState state() {
        return state;
    }

    /** Applies the command and records its outcome. Leaves out a command that no node of this release applies. */
    void apply(Command command) throws IOException {
        if (!isApplied(command)) {
            return;
        }
        if (!commands.isEmpty() && (steps.isEmpty() || steps.size() == STEPS_PER_ENTRY)) {
            endEntry();
        }
        Outcome outcome = advance(atFeatureLevel(command));
        steps.add(new Step(
                ByteString.copyFrom(Fingerprint.encode(outcome.result())),
                outcome.events().stream().map(EventRecord::encoded).toList(),
                state.chain()));
    }

    /** Applies one of thousands of similar commands. Only the hashes after many of them are recorded. */
    void fill(Command command) throws IOException {
        if (!steps.isEmpty() || commands.size() == FILLING_COMMANDS_PER_ENTRY) {
            endEntry();
        }
        advance(command);
    }

    /** The log so far. */
    RecordedLog log() throws IOException {
        if (!commands.isEmpty()) {
            endEntry();
        }
        return new RecordedLog(List.copyOf(entries), RecordedLog.snapshot(state, entries.size()));
    }

    /** A node never applies a command that raises the cluster to a feature level that the node does not support. */
    private static boolean isApplied(Command command) {
        int raised = command.getRaiseFeatureLevel().getLevel();
        int founded = command.getTermStarted().getGenesis().getFeatureLevel();
        return Math.max(raised, founded) <= Limits.FEATURE_LEVEL;
    }

    private Command atFeatureLevel(Command command) {
        if (command.getTermStarted().getGenesis().getFeatureLevel() != Limits.FEATURE_LEVEL) {
            return command;
        }
        Command.Builder changed = command.toBuilder();
        changed.getTermStartedBuilder().getGenesisBuilder().setFeatureLevel(featureLevel);
        return changed.build();
    }

    private Outcome advance(Command command) throws IOException {
        commands.add(command);
        // A node applies the command as it reads it from the log.
        Outcome outcome = Registry.apply(state, Command.parseFrom(Fingerprint.encode(command)));
        state = outcome.state();
        return outcome;
    }

    private void endEntry() throws IOException {
        ByteString encoded = EntryCodec.encode(RecordedLog.CLUSTER_ID, RecordedLog.GROUP_ID, commands);
        entries.add(new Entry(encoded, List.copyOf(steps), Hashes.of(state, entries.size() + 1)));
        commands.clear();
        steps.clear();
    }
}
