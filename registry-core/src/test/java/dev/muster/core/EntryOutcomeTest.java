// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.muster.core.apply.EntryOutcome;
import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.core.event.EventRecord;
import dev.muster.core.log.EntryCodec;
import dev.muster.internal.v1.Command;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The outcome of a log entry must equal the outcomes of its commands, applied one by one. */
final class EntryOutcomeTest {
    private static final String CLUSTER = "cluster";
    private static final String GROUP = "group";

    @Test
    void entriesHaveTheOutcomesOfTheirCommands() throws Exception {
        for (long seed = 0; seed < 12; seed++) {
            Random random = new Random(seed);
            int level = (int) (1 + seed % Limits.FEATURE_LEVEL);
            RandomRegistrations registrations = new RandomRegistrations(random);
            RegistryState oneByOne = Registry.apply(
                            RegistryState.empty(), Commands.genesis(registrations.settings(), level))
                    .state();
            if (level > 1 && random.nextBoolean()) {
                oneByOne = restrictAccess(oneByOne);
            }
            RegistryState together = oneByOne;
            RandomCommands others = new RandomCommands(random);
            for (int entry = 0; entry < 60; entry++) {
                List<Command> commands = new ArrayList<>();
                List<Outcome> expected = new ArrayList<>();
                RegistryState state = oneByOne;
                for (int i = random.nextInt(40); i >= 0; i--) {
                    Command command = random.nextInt(8) == 0 ? other(others, state) : registrations.next(state);
                    commands.add(command);
                    expected.add(Registry.apply(state, command));
                    state = expected.get(expected.size() - 1).state();
                }
                EntryOutcome entryOutcome = EntryOutcome.of(
                        together,
                        EntryCodec.locateCommands(
                                CLUSTER,
                                GROUP,
                                EntryCodec.encode(CLUSTER, GROUP, commands).asReadOnlyByteBuffer()));
                assertSame(entryOutcome, expected, "seed " + seed + " entry " + entry);
                oneByOne = state;
                together = entryOutcome.state();
            }
            RegistryInvariants.check(together);
        }
    }

    @Test
    void stateKeepsNoReferenceToTheEntry() throws Exception {
        RegistryState state = restrictAccess(Registry.apply(
                        RegistryState.empty(), Commands.genesis(new RandomRegistrations(new Random(0)).settings(), 2))
                .state());
        Command addToken = TranscriptLanguage.parse(state, "token app second as=admin");
        ByteString hash =
                addToken.getChangeAccess().getAddCredential().getCredential().getTokenHash();
        byte[] entry = EntryCodec.encode(CLUSTER, GROUP, List.of(addToken)).toByteArray();

        RegistryState next = EntryOutcome.of(state, EntryCodec.locateCommands(CLUSTER, GROUP, ByteBuffer.wrap(entry)))
                .state();
        Arrays.fill(entry, (byte) 0);

        assertThat(next.access().identityOfToken(hash).credential().getTokenHash())
                .isEqualTo(hash);
    }

    private static RegistryState restrictAccess(RegistryState state) {
        RegistryState restricted = state;
        for (int i = 0; i < RandomRegistrations.accessCommands(); i++) {
            restricted = Registry.apply(restricted, RandomRegistrations.restrictAccess(restricted, i))
                    .state();
        }
        assertThat(restricted.access().isOpen()).isFalse();
        return restricted;
    }

    private static Command other(RandomCommands others, RegistryState state) {
        Command command = others.next(state);
        return command.getRaiseFeatureLevel().getLevel() > Limits.FEATURE_LEVEL ? other(others, state) : command;
    }

    private static void assertSame(EntryOutcome entryOutcome, List<Outcome> expected, String where) {
        for (int i = 0; i < expected.size(); i++) {
            assertThat(entryOutcome.result(i).parsed())
                    .as("%s, result %s", where, i)
                    .isEqualTo(expected.get(i).result());
        }
        List<EventRecord> events =
                expected.stream().flatMap(each -> each.events().stream()).toList();
        assertThat(entryOutcome.events())
                .as(where)
                .extracting(EventRecord::encoded)
                .isEqualTo(events.stream().map(EventRecord::encoded).toList());
        RegistryState last = expected.get(expected.size() - 1).state();
        assertThat(entryOutcome.state().revision()).as(where).isEqualTo(last.revision());
        assertThat(entryOutcome.state().chain()).as(where).isEqualTo(last.chain());
        assertThat(entryOutcome.state().stateHash()).as(where).isEqualTo(last.stateHash());
        assertThat(entryOutcome.state().contentHash()).as(where).isEqualTo(last.contentHash());
    }
}
