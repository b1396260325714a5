// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.Output;
import dev.muster.client.KeyspaceDefinition;
import dev.muster.client.KeyspaceDetails;
import dev.muster.client.KeyspaceInfo;
import dev.muster.client.KeyspaceUpdate;
import dev.muster.client.Keyspaces;
import dev.muster.client.MusterException;

/**
 * Implements {@code --rate auto} for creating and updating a keyspace. A keyspace that already has a rate keeps it, whether that rate
 * is higher or lower than the automatic one. Immutable.
 *
 * <p>A keyspace of 96 bits or more gets no rate. If the keyspace exists without a rate, {@code keys create} exits with 4, and
 * {@code keys update} chooses a rate for the remaining range.
 */
record AutoRateApplier(Keyspaces keyspaces, Output output) {
    private static final String NEEDS_NONE =
            "a keyspace of 96 bits or more continues after a restore without a rate, so it gets no rate and no burst";

    /** Creates a keyspace with an automatically chosen rate. The definition must not have a rate. */
    KeyspaceDetails create(KeyspaceDefinition definition) {
        if (definition.spec().width() >= KeysCommand.MIN_WIDTH_WITH_EPOCH) {
            KeyspaceDetails created = keyspaces.create(rangeOf(definition));
            output.printMessage(NEEDS_NONE);
            return created;
        }
        AutoRateCalculator lasting = AutoRateCalculator.of(definition);
        long rate = lasting.choose();
        KeyspaceDetails created;
        try {
            created = keyspaces.create(definition.rate(rate));
        } catch (MusterException e) {
            if (e.reason() != MusterException.Reason.CONFLICT) {
                throw e;
            }
            // The keyspace exists. This request changes nothing, and fails if the range differs.
            created = keyspaces.create(rangeOf(definition));
        }
        String name = created.info().name();
        long actual = created.rate()
                .orElseThrow(() -> new CliException(
                        ExitCode.REFUSED,
                        "keyspace " + name + " exists with no rate; an operator adds one with " + command(name)))
                .perSecond();
        output.printMessage(actual == rate ? lasting.describe() : keeps(actual));
        return created;
    }

    /** Returns the update with the rate added, if the keyspace or the update needs one. The returned update may change nothing. */
    KeyspaceUpdate complete(String name, KeyspaceUpdate update) {
        KeyspaceDetails before = keyspaces.details(name);
        KeyspaceInfo info = before.info();
        if (info.width() >= KeysCommand.MIN_WIDTH_WITH_EPOCH) {
            output.printMessage(NEEDS_NONE);
            return update.max().map(KeyspaceUpdate.none()::max).orElse(KeyspaceUpdate.none());
        }
        if (before.rate().isPresent()) {
            long rate = before.rate().get().perSecond();
            output.printMessage(keeps(rate));
            return update.burst().isPresent() ? update.rate(rate) : update;
        }
        AutoRateCalculator lasting = new AutoRateCalculator(
                info.next().orElse(info.max().plus(1)).toBigInteger(),
                update.max().orElse(info.max()).toBigInteger(),
                update.burst());
        output.printMessage(lasting.describe());
        return update.rate(lasting.choose());
    }

    /** Returns the command that adds a rate, in quotes. */
    static String command(String name) {
        return "'muster keys update " + name + " --rate auto'";
    }

    private static String keeps(long rate) {
        return "the keyspace has a rate of " + rate + " numbers a second already, and keeps it";
    }

    private static KeyspaceDefinition rangeOf(KeyspaceDefinition definition) {
        KeyspaceDefinition whole = KeyspaceDefinition.of(definition.spec());
        return definition
                .share()
                .map(share -> whole.share(share.part(), share.parts()))
                .orElse(whole);
    }
}
