// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ClusterAvailability;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.context.SinceArgument;
import dev.muster.cli.output.KeySetView;
import dev.muster.cli.output.KeyspaceView;
import dev.muster.cli.output.LedgerView;
import dev.muster.cli.output.Output;
import dev.muster.client.Key;
import dev.muster.client.KeyLedger;
import dev.muster.client.KeySet;
import dev.muster.client.KeyspaceInfo;
import dev.muster.client.KeyspaceSpec;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster keys}: issues unique numbers and shows the ledger of a keyspace. */
@Command(name = "keys", addMethodSubcommands = false, header = "Issues unique numbers.")
final class KeysCommand {
    private static final String NAME_HELP = "The keyspace.";

    private final Context context;

    KeysCommand(Context context) {
        this.context = context;
    }

    @Command(
            name = "create",
            header = "Creates a keyspace.",
            description = "Numbers of 96 bits or more contain the epoch of the cluster, so that their keyspace "
                    + "stays open after a restore. A restore closes keyspaces of fewer bits. The command "
                    + "succeeds if the same keyspace exists already.")
    int create(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(
                            names = "--width",
                            paramLabel = "BITS",
                            defaultValue = "" + KeyspaceSpec.DEFAULT_WIDTH,
                            description = "Bits of a number, 32 to 128. Default: 63, which fits a long.")
                    int width,
            @Option(
                            names = "--start",
                            paramLabel = "NUMBER",
                            defaultValue = "1",
                            description = "The first number. Default: 1")
                    Key start,
            @Option(
                            names = "--max",
                            paramLabel = "NUMBER",
                            description = "The last number. Default: the highest one of the width.")
                    @Nullable
                    Key max) {
        KeyspaceSpec spec = KeyspaceSpec.of(name).width(width).start(start);
        return context.run(client -> {
            KeyspaceInfo created = client.keyspaces().create(max == null ? spec : spec.max(max));
            context.output()
                    .result(
                            "keyspace " + name + ": " + created.width() + " bits, from " + created.start() + " to "
                                    + created.max(),
                            List.of(
                                    name,
                                    Integer.toString(created.width()),
                                    created.start().toString(),
                                    created.max().toString()),
                            () -> KeyspaceView.json(created));
        });
    }

    @Command(name = "ls", header = "Lists the keyspaces.")
    int ls() {
        return context.run(client -> {
            List<KeyspaceInfo> keyspaces = client.keyspaces().list();
            Output output = context.output();
            output.list(KeyspaceView.COLUMNS, keyspaces, () -> KeyspaceView.document(keyspaces));
            if (keyspaces.isEmpty()) {
                output.talk("there are no keyspaces: create one with 'muster keys create NAME'");
            }
        });
    }

    @Command(
            name = "next",
            header = "Takes the next unused numbers.",
            description = "Prints the first and the last number, or with --each one number per line.")
    int next(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(
                            names = "--count",
                            paramLabel = "NUMBER",
                            defaultValue = "1",
                            description = "The number of numbers to take, 1 to 1048576. Default: 1")
                    int count,
            @Option(names = "--each", description = "Prints each number on its own line.") boolean each) {
        return context.run(client -> {
            ClusterAvailability.requireFittingTls(context.settings(), client);
            KeySet keys = client.keyspace(name).nextSet(count);
            if (each) {
                show(StreamSupport.stream(keys.spliterator(), false).toList());
            } else {
                context.output()
                        .result(
                                keys.first() + " " + keys.last(),
                                List.of(keys.first().toString(), keys.last().toString()),
                                () -> KeySetView.json(name, keys));
            }
        });
    }

    @Command(
            name = "resume",
            header = "Opens a keyspace again that a restore has closed.",
            description = "The registry does not know which numbers were issued after the backup. Choose a next "
                    + "number above all of them; the skipped numbers count as lost. Without --yes, the command "
                    + "only shows its effect.")
    int resume(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(names = "--from", required = true, paramLabel = "NUMBER", description = "The next number to issue.")
                    Key from,
            @Option(names = "--yes", description = "Confirms the change.") boolean yes) {
        return context.run(client -> {
            KeyspaceInfo closed = requireClosed(client.keyspaces().list(), name);
            String gap = describeGap(closed, from);
            KeyspaceInfo shown = yes ? client.keyspaces().resume(name, from) : closed;
            Output output = context.output();
            output.result(
                    "keyspace " + name + (yes ? " continues with " : " would continue with ") + from + gap,
                    List.of(name, from.toString()),
                    () -> KeyspaceView.json(shown));
            if (!yes) {
                output.talk("nothing was changed: repeat the command with --yes");
            }
        });
    }

    @Command(
            name = "ledger",
            header = "Shows the state of the issued numbers of a keyspace.",
            description = "held: the owner is alive and may use them; issued: the owner has used them; "
                    + "returned: the owner gave them back unused; lost: the owner has failed and may have used some "
                    + "of them. No number is issued twice.")
    int ledger(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(
                            names = "--since",
                            paramLabel = "TIME",
                            defaultValue = "1970-01-01T00:00:00Z",
                            description =
                                    "Only ranges that changed since this duration ago, such as 10m, or since a time.")
                    SinceArgument since) {
        return context.run(client -> {
            KeyLedger ledger = client.keyspaces().ledger(name, since.toInstant());
            Output output = context.output();
            output.list(LedgerView.COLUMNS, ledger.ranges(), () -> LedgerView.document(ledger));
            if (output.isTable()) {
                output.talk(LedgerView.totals(ledger.keyspace()));
            }
        });
    }

    private static KeyspaceInfo requireClosed(List<KeyspaceInfo> keyspaces, String name) {
        KeyspaceInfo found = keyspaces.stream()
                .filter(keyspace -> keyspace.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new CliException(
                        ExitCode.REFUSED,
                        "keyspace " + name + " does not exist; 'muster keys ls' shows those that do"));
        if (!found.closed()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "keyspace " + name + " is not closed (expected: a keyspace that a restore has closed)");
        }
        return found;
    }

    private static String describeGap(KeyspaceInfo closed, Key from) {
        Key next = closed.next().orElse(closed.max().plus(1));
        BigInteger skipped = from.toBigInteger().subtract(next.toBigInteger());
        if (skipped.signum() < 0) {
            throw CliException.invalid(
                    "--from: " + from, next + " or higher, for what is below was handed out before the backup");
        }
        return "; " + next + " was next in the backup, " + skipped + " numbers between are lost";
    }

    private void show(List<Key> keys) {
        if (context.output().isTable()) {
            context.console().data(keys.stream().map(Key::toString).collect(Collectors.joining("\n")));
        } else {
            context.output().feed(KeySetView.EACH, KeySetView::json).add(keys);
        }
    }
}
