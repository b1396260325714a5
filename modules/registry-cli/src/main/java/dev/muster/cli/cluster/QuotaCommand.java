// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.cluster;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.output.Output;
import dev.muster.cli.output.QuotaView;
import dev.muster.client.MemoryQuota;
import dev.muster.config.Values;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code muster quota}: shows and sets the memory quota. */
@Command(name = "quota", header = "Shows and sets the limit for the memory that the data takes on each node.")
public final class QuotaCommand {
    private static final String DEFAULT = "default";
    private static final long MIN_BYTES = 1L << 20;
    private static final long MAX_BYTES = 1L << 40;

    private final Context context;

    public QuotaCommand(Context context) {
        this.context = context;
    }

    @Command(name = "get", header = "Shows the quota, its use, and the ten largest services.")
    int get() {
        return context.run(client -> {
            MemoryQuota quota = client.cluster().quota();
            Output output = context.output();
            output.list(QuotaView.COLUMNS, quota.largestServices(), () -> QuotaView.document(quota));
            output.talk(QuotaView.sentence(quota));
        });
    }

    @Command(
            name = "set",
            header = "Sets the quota.",
            description = "A quota below the use removes nothing, and refuses growth. Needs feature level 5.")
    int set(
            @Parameters(
                            paramLabel = "SIZE",
                            description = "A size such as 80MiB, up to a third of the smallest heap of the members. "
                                    + "Or 'default': a quarter of that heap, also after it has changed.")
                    String size) {
        long bytes = size.equals(DEFAULT) ? 0 : parse(size);
        return context.run(client -> {
            MemoryQuota quota = client.cluster().setQuota(bytes);
            context.output()
                    .result(
                            QuotaView.sentence(quota),
                            List.of(Long.toString(quota.bytes()), Long.toString(quota.usedBytes())),
                            () -> QuotaView.document(quota));
        });
    }

    private static long parse(String size) {
        try {
            return Values.size(MIN_BYTES, MAX_BYTES).apply(size);
        } catch (IllegalArgumentException e) {
            throw CliException.invalid("SIZE: " + size, "'" + DEFAULT + "', or " + e.getMessage());
        }
    }
}
