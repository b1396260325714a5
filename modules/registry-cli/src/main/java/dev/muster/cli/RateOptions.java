// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.CliException;
import dev.muster.client.KeyspaceDefinition;
import dev.muster.client.KeyspaceUpdate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the rate of a keyspace. */
final class RateOptions {
    @Option(
            names = "--rate",
            paramLabel = "NUMBER",
            description = "The highest average use in numbers a second, 1 to 1000000000. It can never be lowered.")
    private @Nullable Long rate;

    @Option(
            names = "--burst",
            paramLabel = "NUMBER",
            description = "With --rate: the numbers that are available at once. "
                    + "Default: the rate of one day, and at most a sixteenth of the range.")
    private @Nullable Long burst;

    KeyspaceDefinition addTo(KeyspaceDefinition definition) {
        requireRateForBurst();
        KeyspaceDefinition withRate = rate == null ? definition : definition.rate(rate);
        return burst == null ? withRate : withRate.burst(burst);
    }

    KeyspaceUpdate addTo(KeyspaceUpdate update) {
        requireRateForBurst();
        KeyspaceUpdate withRate = rate == null ? update : update.rate(rate);
        return burst == null ? withRate : withRate.burst(burst);
    }

    private void requireRateForBurst() {
        if (burst != null && rate == null) {
            throw CliException.invalid("--burst: " + burst, "only together with --rate");
        }
    }
}
