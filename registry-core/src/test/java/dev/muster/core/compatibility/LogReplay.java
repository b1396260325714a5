// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.Parser;
import com.google.protobuf.TextFormat;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.EntryOutcome;
import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.core.compatibility.RecordedLog.Entry;
import dev.muster.core.compatibility.RecordedLog.Hashes;
import dev.muster.core.compatibility.RecordedLog.Step;
import dev.muster.core.event.EventRecord;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.log.EntryCodec;
import dev.muster.core.log.MalformedEntryException;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.internal.v1.Command;
import dev.muster.v1.Event;
import dev.muster.v1.Result;
import java.io.IOException;
import java.util.List;

/**
 * Applies a recorded log with the current code and compares the results, events, hashes and snapshots with the recorded
 * ones. Fails at the first difference. Not thread-safe.
 */
final class LogReplay {
    private final String release;
    private final String log;
    private RegistryState state = RegistryState.empty();
    private int commands;

    LogReplay(String release, String log) {
        this.release = release;
        this.log = log;
    }

    void run(RecordedLog recorded) throws IOException, MalformedEntryException {
        int entries = 0;
        for (Entry entry : recorded.entries()) {
            RegistryState before = state;
            apply(entry);
            entries++;
            compare("state after log entry " + entries, Hashes.of(state, entries), entry.hashes());
            compare(
                    "state after log entry " + entries + ", applied as a whole",
                    Hashes.of(applyAsAWhole(before, entry), entries),
                    entry.hashes());
        }
        RegistryState read = SnapshotCodec.read(recorded.snapshot().newInput()).state();
        compare("state in the recorded snapshot", Hashes.of(read, entries), Hashes.of(state, entries));
    }

    private void apply(Entry entry) throws IOException, MalformedEntryException {
        List<Command> batch = EntryCodec.decode(
                RecordedLog.CLUSTER_ID, RecordedLog.GROUP_ID, entry.encoded().asReadOnlyByteBuffer());
        for (int i = 0; i < batch.size(); i++) {
            Outcome outcome = Registry.apply(state, batch.get(i));
            state = outcome.state();
            commands++;
            if (!entry.steps().isEmpty()) {
                compare(
                        "command " + commands + ", " + batch.get(i).getOpCase(),
                        outcome,
                        entry.steps().get(i));
            }
        }
    }

    /** Applies the entry like the nodes do. */
    private static RegistryState applyAsAWhole(RegistryState before, Entry entry)
            throws IOException, MalformedEntryException {
        return EntryOutcome.of(
                        before,
                        EntryCodec.locateCommands(
                                RecordedLog.CLUSTER_ID,
                                RecordedLog.GROUP_ID,
                                entry.encoded().asReadOnlyByteBuffer()))
                .state();
    }

    private void compare(String command, Outcome outcome, Step recorded) throws InvalidProtocolBufferException {
        ByteString result = ByteString.copyFrom(Fingerprint.encode(outcome.result()));
        compare("result of " + command, Result.parser(), result, recorded.result());
        List<ByteString> events =
                outcome.events().stream().map(EventRecord::encoded).toList();
        for (int i = 0; i < Math.min(events.size(), recorded.events().size()); i++) {
            compare(
                    "event " + (i + 1) + " of " + command,
                    Event.parser(),
                    events.get(i),
                    recorded.events().get(i));
        }
        compare(
                "number of events of " + command,
                events.size(),
                recorded.events().size());
        compare("chain after " + command, outcome.state().chain(), recorded.chain());
    }

    /** Shows both as text if the bytes differ, and the bytes only if the texts are equal. */
    private void compare(String what, Parser<? extends MessageOrBuilder> type, ByteString actual, ByteString recorded)
            throws InvalidProtocolBufferException {
        if (!actual.equals(recorded)) {
            compare(what, text(type.parseFrom(actual)), text(type.parseFrom(recorded)));
            compare("encoding of the " + what, TextFormat.escapeBytes(actual), TextFormat.escapeBytes(recorded));
        }
    }

    private void compare(String what, Object actual, Object recorded) {
        if (!actual.equals(recorded)) {
            assertThat(actual)
                    .as(
                            "The %s in %s is not that of release %s.%n%n%s",
                            what, log, release, FrozenBehaviour.rule(release))
                    .isEqualTo(recorded);
        }
    }

    private static String text(MessageOrBuilder message) {
        return TextFormat.printer().escapingNonAscii(false).printToString(message);
    }
}
