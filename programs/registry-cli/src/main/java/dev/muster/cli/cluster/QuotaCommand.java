// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.cluster;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.output.Bytes;
import dev.muster.cli.output.MemoryUseView;
import dev.muster.cli.output.Output;
import dev.muster.cli.output.QuotaView;
import dev.muster.client.MemoryQuota;
import dev.muster.client.MemoryUse;
import dev.muster.config.ValueParsers;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster quota}: shows and sets the memory quota. */
@Command(name = "quota", header = "Shows and sets the limit for the memory that the data takes on each node.")
public final class QuotaCommand {
    private static final String DEFAULT = "default";
    private static final String NONE = "none";
    private static final long MIN_BYTES = 1L << 20;
    private static final long MIN_NAMESPACE_BYTES = 64L << 10;
    private static final long MAX_BYTES = 1L << 40;

    /** The values of {@code muster quota get --by}: what each row of the table stands for. */
    enum Rows {
        SERVICE,
        NAMESPACE,
        KIND,
        PRINCIPAL
    }

    private final Context context;

    public QuotaCommand(Context context) {
        this.context = context;
    }

    @Command(name = "get", header = "Shows the quota, and what fills it.")
    int get(
            @Option(
                            names = "--by",
                            paramLabel = "ROWS",
                            defaultValue = "service",
                            description =
                                    "What the table lists: service (the ten largest), namespace (the 100 largest, and all with a quota), "
                                            + "kind, or principal (the ten with the most leases). Default: service")
                    Rows by) {
        return context.run(client -> {
            MemoryUse use = client.cluster().memoryUse();
            Output output = context.output();
            Supplier<?> document = () -> MemoryUseView.document(use);
            switch (by) {
                case SERVICE -> output.list(QuotaView.COLUMNS, use.quota().largestServices(), document);
                case NAMESPACE -> output.list(MemoryUseView.NAMESPACES, use.namespaces(), document);
                case KIND -> output.list(MemoryUseView.KINDS, use.kinds(), document);
                case PRINCIPAL -> output.list(MemoryUseView.PRINCIPALS, use.principals(), document);
            }
            if (by == Rows.SERVICE && output.isTable()) {
                MemoryUseView.summary(use).forEach(output::printMessage);
            }
            output.printMessage(QuotaView.sentence(use.quota()));
        });
    }

    @Command(
            name = "set",
            header = "Sets the quota.",
            description = "A quota below the use removes nothing, and refuses growth.")
    int set(
            @Parameters(
                            paramLabel = "SIZE",
                            description = "A size such as 80MiB, up to a third of the smallest heap of the members. "
                                    + "Or 'default': a quarter of that heap, also after it has changed.")
                    String size) {
        long bytes = parse(size, DEFAULT, MIN_BYTES);
        if (!context.namespaceOption().isEmpty()) {
            context.output()
                    .printMessage(
                            "warning: this sets the quota of the whole cluster; for one namespace, use 'muster quota set-namespace'");
        }
        return context.run(client -> {
            MemoryQuota quota = client.cluster().setQuota(bytes);
            context.output()
                    .result(
                            QuotaView.sentence(quota),
                            List.of(Long.toString(quota.bytes()), Long.toString(quota.usedBytes())),
                            () -> QuotaView.document(quota));
        });
    }

    @Command(
            name = "set-namespace",
            header = "Gives a namespace a quota of its own.",
            description = "It limits the memory of the instances in the namespace, and reserves nothing for them. "
                    + "A quota below the use removes nothing, and refuses growth.")
    int setNamespace(
            @Parameters(paramLabel = "NAMESPACE", description = "The namespace. It need not have instances.")
                    String namespace,
            @Parameters(paramLabel = "SIZE", description = "A size such as 8MiB, at least 64KiB. Or 'none'.")
                    String size) {
        long bytes = parse(size, NONE, MIN_NAMESPACE_BYTES);
        return context.run(client -> {
            long clusterBytes = bytes == 0 ? 0 : client.cluster().quota().bytes();
            long used = client.cluster().setNamespaceQuota(namespace, bytes);
            Output output = context.output();
            MemoryUseView.changed(output, namespace, bytes, used);
            if (bytes > 0 && used == 0) {
                output.printMessage(
                        "warning: the namespace has no instances; compare its name with 'muster quota get --by namespace'");
            }
            if (clusterBytes > 0 && bytes > clusterBytes) {
                output.printMessage("warning: the whole cluster has a quota of only " + Bytes.human(clusterBytes)
                        + ", which applies first");
            }
        });
    }

    private static long parse(String size, String wordForZero, long minBytes) {
        try {
            return size.equals(wordForZero)
                    ? 0
                    : ValueParsers.size(minBytes, MAX_BYTES).apply(size);
        } catch (IllegalArgumentException e) {
            throw CliException.invalid("SIZE: " + size, "'" + wordForZero + "', or " + e.getMessage());
        }
    }
}
