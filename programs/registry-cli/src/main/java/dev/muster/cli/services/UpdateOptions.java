// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ExitCode;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that change an instance. Filled by picocli. */
final class UpdateOptions {
    @Option(names = "--status", paramLabel = "STATUS", description = "starting, up, draining or down.")
    private @Nullable InstanceStatus status;

    @Option(names = "--weight", paramLabel = "NUMBER", description = "The relative share of the load, 0 to 65535.")
    private @Nullable Integer weight;

    @Option(
            names = "--metadata",
            paramLabel = "KEY=VALUE",
            description = "A metadata entry for clients of the instance. Can be repeated, up to 64 times. Replaces "
                    + "all existing entries except muster.*, such as a check.")
    private @Nullable Map<String, String> metadata;

    @Option(names = "--clear-metadata", description = "Removes all metadata entries except muster.*.")
    private boolean clearMetadata;

    @Option(
            names = "--remove-metadata",
            paramLabel = "KEY",
            description = "Removes this entry, also one of muster.*: muster.check removes the check. Can be repeated.")
    private String[] removed = {};

    /**
     * Returns the update.
     *
     * @throws CliException if no option is given, or the options contradict each other
     */
    InstanceUpdate toUpdate() {
        if (clearMetadata && metadata != null) {
            throw new CliException(
                    ExitCode.INVALID,
                    "--clear-metadata with --metadata (expected: one of them; --metadata replaces all)");
        }
        InstanceUpdate update = InstanceUpdate.none().removeMetadata(removed);
        update = status == null ? update : update.status(status);
        update = weight == null ? update : update.weight(weight);
        update = metadata == null ? update : update.metadata(metadata);
        update = clearMetadata ? update.metadata(Map.of()) : update;
        if (update.equals(InstanceUpdate.none())) {
            throw new CliException(
                    ExitCode.INVALID,
                    "nothing to change (expected: --status, --weight, --metadata, --remove-metadata or --clear-metadata)");
        }
        return update;
    }
}
