// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ClusterAvailability;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.DevelopmentNode;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.context.SinceArgument;
import dev.muster.cli.output.BackupView;
import dev.muster.cli.output.JsonFields;
import dev.muster.cli.output.KeySetView;
import dev.muster.cli.output.KeyspaceView;
import dev.muster.cli.output.LedgerView;
import dev.muster.cli.output.Output;
import dev.muster.client.Key;
import dev.muster.client.KeyLedger;
import dev.muster.client.KeySet;
import dev.muster.client.KeyspaceDefinition;
import dev.muster.client.KeyspaceDetails;
import dev.muster.client.KeyspaceInfo;
import dev.muster.client.KeyspaceOverview;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.KeyspaceUpdate;
import dev.muster.client.Keyspaces;
import dev.muster.client.MusterException;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster keys}: issues unique numbers and administers keyspaces. */
@Command(name = "keys", addMethodSubcommands = false, header = "Issues unique numbers.")
final class KeysCommand {
    private static final String NAME_HELP = "The keyspace.";
    private static final String UNCONFIRMED = "nothing was changed: repeat the command with --yes";
    private static final String NEW_BACKUP =
            "older backups lack this change, so their restore can issue numbers twice: " + BackupView.NEW_BACKUP;
    private static final String SAFE_NUMBER = "above all key sets and reserves that were handed out, "
            + "which can be far above the number that was used last";
    static final int MIN_WIDTH_WITH_EPOCH = 96;

    private final Context context;

    KeysCommand(Context context) {
        this.context = context;
    }

    @Command(
            name = "create",
            header = "Creates a keyspace.",
            description = "A keyspace continues by itself after a restore if it has a rate, or 96 bits or more. "
                    + "A restore closes other keyspaces. The command succeeds if the same keyspace exists already.")
    int create(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(
                            names = "--width",
                            paramLabel = "BITS",
                            defaultValue = "" + KeyspaceSpec.DEFAULT_WIDTH,
                            description = "Bits of a number, 31 to 128. Default: 63, which fits a long.")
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
                    Key max,
            @Mixin RateOptions rate,
            @Option(
                            names = "--share",
                            paramLabel = "PART/PARTS",
                            description = "Takes one of several equal parts of the range, one for each site: 2/4.")
                    KeyspaceDefinition.@Nullable Share share) {
        KeyspaceSpec spec = KeyspaceSpec.of(name).width(width).start(start);
        KeyspaceDefinition whole = rate.addTo(KeyspaceDefinition.of(max == null ? spec : spec.max(max)));
        return context.run(client -> {
            KeyspaceDefinition definition = share == null ? whole : whole.share(share.part(), share.parts());
            KeyspaceDetails details = rate.isAuto()
                    ? new AutoRateApplier(client.keyspaces(), context.output()).create(definition)
                    : client.keyspaces().create(definition);
            KeyspaceInfo created = details.info();
            context.output()
                    .result(
                            "keyspace " + name + ": " + created.width() + " bits, from " + created.start() + " to "
                                    + created.max(),
                            List.of(
                                    name,
                                    Integer.toString(created.width()),
                                    created.start().toString(),
                                    created.max().toString()),
                            () -> KeyspaceView.details(details));
            if (created.closed()) {
                context.output()
                        .printMessage("the keyspace begins closed, because its name may have issued numbers before the "
                                + "restore; if it never has, resume it from " + next(created));
            }
            showOutlook(details, !DevelopmentNode.isAt(client.cluster()));
            warnOfShortLife(details);
        });
    }

    @Command(name = "ls", header = "Lists the keyspaces.")
    int ls() {
        return context.run(client -> {
            KeyspaceOverview all = client.keyspaces().overview();
            List<KeyspaceDetails> keyspaces = all.keyspaces();
            Output output = context.output();
            output.list(
                    output.isTable() ? KeyspaceView.tableColumns() : KeyspaceView.COLUMNS,
                    keyspaces,
                    () -> KeyspaceView.document(all));
            keyspaces.forEach(this::warn);
            if (all.newOnesClosed()) {
                output.printMessage(KeyspaceView.NEW_ONES_CLOSED);
            }
            if (keyspaces.isEmpty()) {
                output.printMessage("there are no keyspaces: create one with 'muster keys create NAME'");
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
                            description = "How many numbers to take, 1 to 1048576. Default: 1")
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
            header = "Opens a keyspace that is closed or retired.",
            description = "The registry does not know which numbers were issued after the backup. Choose a next "
                    + "number " + SAFE_NUMBER + ". The skipped numbers count as lost. Without --yes, the command "
                    + "only shows its effect.")
    int resume(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(names = "--from", required = true, paramLabel = "NUMBER", description = "The next number to issue.")
                    Key from,
            @Option(names = "--yes", description = "Confirms the change.") boolean yes) {
        return context.run(client -> {
            KeyspaceDetails closed = requireClosed(client.keyspaces(), name);
            String gap = describeGap(closed, from);
            KeyspaceInfo shown = yes ? client.keyspaces().resume(name, from) : closed.info();
            Output output = context.output();
            output.result(
                    "keyspace " + name + (yes ? " continues with " : " would continue with ") + from + gap,
                    List.of(name, from.toString()),
                    () -> KeyspaceView.json(shown));
            output.printMessage("after a restore, a safe number is " + SAFE_NUMBER
                    + "; 'muster keys advance' and a restart of the clients correct a low one");
            output.printMessage(yes ? NEW_BACKUP : UNCONFIRMED);
        });
    }

    @Command(
            name = "advance",
            header = "Skips numbers, for example those of imported rows.",
            description = "Cannot be undone. Clients keep the lower numbers that they have already.")
    int advance(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(
                            names = "--to",
                            required = true,
                            paramLabel = "NUMBER",
                            description = "The lowest number to issue from now on.")
                    Key to,
            @Option(names = "--yes", description = "Confirms skipping more than half of the remaining numbers.")
                    boolean yes) {
        return context.run(client -> {
            if (!yes) {
                KeyspaceChangeGuard.checkAdvance(
                        client.keyspaces().details(name).info(), to);
            }
            KeyspaceDetails advanced = client.keyspaces().advance(name, to);
            showChange(advanced, "continues with", next(advanced.info()));
            if (next(advanced.info()).compareTo(to) > 0 && advanced.info().width() < MIN_WIDTH_WITH_EPOCH) {
                context.output().printMessage("the keyspace was above " + to + " already, and never goes back");
            }
            showOutlook(advanced, true);
            context.output().printMessage("running clients keep the lower numbers that they have, until they restart");
            context.output().printMessage(NEW_BACKUP);
        });
    }

    @Command(name = "update", header = "Changes the maximum of a keyspace, or adds or raises its rate.")
    int update(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(names = "--max", paramLabel = "NUMBER", description = "The last number.") @Nullable Key max,
            @Mixin RateOptions rate,
            @Option(names = "--yes", description = "Confirms a rate at which the range lasts less than a year.")
                    boolean yes) {
        KeyspaceUpdate given = rate.addTo(
                max == null ? KeyspaceUpdate.none() : KeyspaceUpdate.none().max(max));
        if (max == null && given.rate().isEmpty() && !rate.isAuto()) {
            throw CliException.invalid("nothing to change", "--max, --rate, or both");
        }
        return context.run(client -> {
            KeyspaceUpdate update = rate.isAuto()
                    ? new AutoRateApplier(client.keyspaces(), context.output()).complete(name, given)
                    : given;
            if (!yes && update.rate().isPresent()) {
                KeyspaceInfo before = client.keyspaces().details(name).info();
                KeyspaceChangeGuard.checkRate(
                        before,
                        max == null ? before.max() : max,
                        update.rate().orElseThrow(),
                        update.burst().orElse(0));
            }
            KeyspaceDetails updated = max == null && update.rate().isEmpty()
                    ? client.keyspaces().details(name)
                    : client.keyspaces().update(name, update);
            showChange(updated, "ends with", updated.info().max());
            showOutlook(updated, true);
            warnOfShortLife(updated);
            if (update.rate().isPresent()) {
                context.output().printMessage(NEW_BACKUP);
            }
        });
    }

    @Command(
            name = "retire",
            header = "Closes a keyspace, and removes it from the list.",
            description = "The registry forgets the ledger and keeps the next number, so no number is issued again. "
                    + "'muster keys resume' opens the keyspace. Without --yes, the command only shows its effect.")
    int retire(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(names = "--yes", description = "Confirms the change.") boolean yes) {
        return context.run(client -> {
            KeyspaceDetails shown =
                    yes ? client.keyspaces().retire(name) : client.keyspaces().details(name);
            showChange(shown, (yes ? "is" : "would be") + " retired; its next number stays", next(shown.info()));
            context.output()
                    .printMessage(yes ? "running clients can still use the numbers that they have" : UNCONFIRMED);
        });
    }

    @Command(
            name = "allow-new",
            header = "Lets new keyspaces begin open again after a restore.",
            description = "After a restore, new keyspaces of fewer than 96 bits begin closed, because they may have "
                    + "issued numbers after the backup. First create and resume each keyspace that the backup lacks. "
                    + "Without --yes, the command only shows its effect.")
    int allowNew(@Option(names = "--yes", description = "Confirms the change.") boolean yes) {
        return context.run(client -> {
            if (yes) {
                client.keyspaces().allowNew();
            }
            boolean closed = !yes && client.keyspaces().overview().newOnesClosed();
            Output output = context.output();
            output.result(
                    closed ? "new keyspaces would begin open" : "new keyspaces begin open",
                    List.of(closed ? "closed" : "open"),
                    () -> new JsonFields().flag("newOnesClosed", closed).toObject());
            if (closed) {
                output.printMessage(
                        "a keyspace that the backup lacks would then repeat its numbers: create each one first");
                output.printMessage(UNCONFIRMED);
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
                output.printMessage(LedgerView.totals(ledger.keyspace()));
            }
        });
    }

    private void showChange(KeyspaceDetails keyspace, String words, Key number) {
        String name = keyspace.info().name();
        context.output()
                .result(
                        "keyspace " + name + " " + words + " " + number,
                        List.of(name, number.toString()),
                        () -> KeyspaceView.details(keyspace));
    }

    private void warnOfShortLife(KeyspaceDetails keyspace) {
        KeyspaceChangeGuard.shortLife(keyspace)
                .ifPresent(text -> context.output().printMessage("warning: " + text));
    }

    private void showOutlook(KeyspaceDetails keyspace, boolean mentionsRestore) {
        Output output = context.output();
        if (!mentionsRestore) {
            keyspace.rate().map(KeyspaceView::lifetime).ifPresent(output::printMessage);
        } else if (keyspace.rate().isPresent()) {
            output.printMessage(
                    KeyspaceView.outlook(keyspace.info(), keyspace.rate().get()));
        } else if (output.isTable() && keyspace.info().width() < MIN_WIDTH_WITH_EPOCH) {
            output.printMessage("without a rate, a restore closes this keyspace; "
                    + AutoRateApplier.command(keyspace.info().name()) + " adds one");
        }
        warn(keyspace);
    }

    private void warn(KeyspaceDetails keyspace) {
        keyspace.warning().ifPresent(warning -> context.output().printMessage("warning: " + warning));
    }

    private static Key next(KeyspaceInfo keyspace) {
        return keyspace.next().orElse(keyspace.max().plus(1));
    }

    private static KeyspaceDetails find(Keyspaces keyspaces, String name) {
        try {
            return keyspaces.details(name);
        } catch (MusterException e) {
            if (e.reason() != MusterException.Reason.NOT_FOUND && e.reason() != MusterException.Reason.INVALID) {
                throw e;
            }
            throw new CliException(
                    ExitCode.REFUSED, "keyspace " + name + " does not exist; 'muster keys ls' shows those that do", e);
        }
    }

    private static KeyspaceDetails requireClosed(Keyspaces keyspaces, String name) {
        KeyspaceDetails found = find(keyspaces, name);
        if (!found.info().closed()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "keyspace " + name + " is not closed (expected: a closed or retired one); "
                            + "'muster keys advance' skips numbers of an open one");
        }
        return found;
    }

    private static String describeGap(KeyspaceDetails closed, Key from) {
        Key next = next(closed.info());
        BigInteger skipped = from.toBigInteger().subtract(next.toBigInteger());
        if (skipped.signum() < 0) {
            throw CliException.invalid("--from: " + from, next + " or higher, because lower numbers were handed out");
        }
        return "; " + next + (closed.retired() ? " was next, " : " was next in the backup, ") + skipped
                + " numbers between are lost";
    }

    private void show(List<Key> keys) {
        if (context.output().isTable()) {
            context.console().data(keys.stream().map(Key::toString).collect(Collectors.joining("\n")));
        } else {
            context.output().feed(KeySetView.EACH, KeySetView::json).add(keys);
        }
    }
}
