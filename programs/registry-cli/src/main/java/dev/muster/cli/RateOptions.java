// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.CliException;
import dev.muster.client.KeyspaceDefinition;
import dev.muster.client.KeyspaceUpdate;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options for the rate of a keyspace. */
final class RateOptions {
    @Option(
            names = "--rate",
            paramLabel = "NUMBER|auto",
            converter = RateConverter.class,
            description = "The highest average use in numbers a second, 1 to 1000000000. It can never be lowered. "
                    + "auto chooses a round rate of 100 to 10000 that keeps the ceiling below the maximum and below 2^53 "
                    + "for 100 years, unless the keyspace has a rate or needs none.")
    private @Nullable Rate rate;

    @Option(
            names = "--burst",
            paramLabel = "NUMBER",
            description = "With --rate: the numbers that are available at once. "
                    + "Default: the rate of one day, and at most a sixteenth of the range.")
    private @Nullable Long burst;

    /** Whether the rate is left to {@link AutoRateApplier}, so that {@code addTo} adds only the burst. */
    boolean isAuto() {
        return rate != null && rate.perSecond().isEmpty();
    }

    KeyspaceDefinition addTo(KeyspaceDefinition definition) {
        requireRateForBurst();
        KeyspaceDefinition withRate = rate == null || isAuto()
                ? definition
                : definition.rate(rate.perSecond().orElseThrow());
        return burst == null ? withRate : withRate.burst(burst);
    }

    KeyspaceUpdate addTo(KeyspaceUpdate update) {
        requireRateForBurst();
        KeyspaceUpdate withRate =
                rate == null || isAuto() ? update : update.rate(rate.perSecond().orElseThrow());
        return burst == null ? withRate : withRate.burst(burst);
    }

    private void requireRateForBurst() {
        if (burst != null && rate == null) {
            throw CliException.invalid("--burst: " + burst, "only together with --rate");
        }
    }

    /** The value of {@code --rate}; empty for {@code auto}. */
    record Rate(OptionalLong perSecond) {}

    static final class RateConverter implements ITypeConverter<Rate> {
        @Override
        public Rate convert(String text) {
            try {
                return new Rate(text.equals("auto") ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text)));
            } catch (NumberFormatException e) {
                throw new TypeConversionException("'" + text + "' is not a long (expected: a number, or auto)");
            }
        }
    }
}
