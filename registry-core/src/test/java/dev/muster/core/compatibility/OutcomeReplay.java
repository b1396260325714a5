// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.RegistryState;
import dev.muster.core.apply.EntryOutcome;
import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.core.compatibility.RecordedOutcomes.Checksum;
import dev.muster.core.event.EventRecord;
import dev.muster.core.log.EntryCodec;
import dev.muster.core.log.MalformedEntryException;
import dev.muster.internal.v1.Command;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies recorded commands with the current code, one by one and as log entries, and compares the outcomes with the
 * recorded checksums. Fails at the first difference. Not thread-safe.
 */
final class OutcomeReplay {
    private static final int COMMANDS_PER_ENTRY = 37;

    private final String release;
    private final String log;
    private final List<Command> entry = new ArrayList<>();
    private RegistryState beforeEntry = RegistryState.empty();
    private RegistryState state = RegistryState.empty();

    OutcomeReplay(String release, String log) {
        this.release = release;
        this.log = log;
    }

    void run(RecordedOutcomes recorded) throws IOException, MalformedEntryException {
        for (int i = 0; i < recorded.commands().size(); i++) {
            Command command = Command.parseFrom(recorded.commands().get(i));
            Outcome outcome = Registry.apply(state, command);
            state = outcome.state();
            Checksum actual = Checksum.of(outcome);
            if (!actual.equals(recorded.checksums().get(i))) {
                assertThat(actual)
                        .as(
                                "The outcome of command %s in %s is not that of release %s.%n%n%s%n%s",
                                i + 1, log, release, describe(command, outcome), FrozenBehaviour.rule(release))
                        .isEqualTo(recorded.checksums().get(i));
            }
            entry.add(command);
            if (entry.size() == COMMANDS_PER_ENTRY || i == recorded.commands().size() - 1) {
                applyEntry(i + 1);
            }
        }
    }

    private static String describe(Command command, Outcome outcome) {
        StringBuilder text = new StringBuilder("The command:\n").append(command);
        text.append("\nThe result of the current code:\n").append(outcome.result());
        for (EventRecord event : outcome.events()) {
            text.append("\nIts event:\n").append(event.toEvent());
        }
        return text.toString();
    }

    /** Applies the entry as a whole, like the nodes do. */
    private void applyEntry(int commands) throws IOException, MalformedEntryException {
        RegistryState together = EntryOutcome.of(
                        beforeEntry,
                        EntryCodec.locateCommands(
                                RecordedLog.CLUSTER_ID,
                                RecordedLog.GROUP_ID,
                                EntryCodec.encode(RecordedLog.CLUSTER_ID, RecordedLog.GROUP_ID, entry)
                                        .asReadOnlyByteBuffer()))
                .state();
        assertThat(together.contentHash())
                .as("content hash in %s after the entry up to command %s, applied as a whole", log, commands)
                .isEqualTo(state.contentHash());
        assertThat(together.stateHash())
                .as("state hash in %s after the entry up to command %s, applied as a whole", log, commands)
                .isEqualTo(state.stateHash());
        beforeEntry = together;
        entry.clear();
    }
}
