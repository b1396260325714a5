// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.compatibility;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.muster.core.Commands;
import dev.muster.core.RandomCommands;
import dev.muster.core.RandomRegistrations;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.core.compatibility.RecordedOutcomes.Checksum;
import dev.muster.core.hash.Fingerprint;
import dev.muster.internal.v1.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Applies random commands to a registry, which is empty at first, and records the outcomes. Not thread-safe. */
final class RandomOutcomes {
    private static final int COMMANDS = 5_000;

    private final int featureLevel;
    private final Random random;
    private final List<ByteString> commands = new ArrayList<>(COMMANDS);
    private final List<Checksum> checksums = new ArrayList<>(COMMANDS);
    private RegistryState state = RegistryState.empty();

    private RandomOutcomes(int featureLevel, long seed) {
        this.featureLevel = featureLevel;
        this.random = new Random(seed);
    }

    /**
     * Records one registry, whose feature level never changes. Every second seed restricts the access, if the level
     * supports that.
     */
    static RecordedOutcomes record(int featureLevel, long seed) throws InvalidProtocolBufferException {
        RandomOutcomes recorder = new RandomOutcomes(featureLevel, seed);
        recorder.run(featureLevel > 1 && seed % 2 == 1);
        return new RecordedOutcomes(recorder.commands, recorder.checksums);
    }

    private void run(boolean restrictsAccess) throws InvalidProtocolBufferException {
        RandomRegistrations registrations = new RandomRegistrations(random);
        RandomCommands others = new RandomCommands(random);
        apply(Commands.genesis(registrations.settings(), featureLevel));
        for (int i = 0; restrictsAccess && i < RandomRegistrations.accessCommands(); i++) {
            apply(RandomRegistrations.restrictAccess(state, i));
        }
        int registrationsForEachOther = random.nextBoolean() ? 1 : 7;
        while (commands.size() < COMMANDS) {
            Command next =
                    random.nextInt(1 + registrationsForEachOther) == 0 ? others.next(state) : registrations.next(state);
            if (next.getRaiseFeatureLevel().getLevel() <= featureLevel) {
                apply(next);
            }
        }
    }

    private void apply(Command command) throws InvalidProtocolBufferException {
        ByteString encoded = ByteString.copyFrom(Fingerprint.encode(command));
        // A node applies the command as it reads it from the log.
        Outcome outcome = Registry.apply(state, Command.parseFrom(encoded));
        state = outcome.state();
        commands.add(encoded);
        checksums.add(Checksum.of(outcome));
    }
}
