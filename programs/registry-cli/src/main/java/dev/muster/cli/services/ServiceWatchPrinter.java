// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.cli.context.ClusterAvailability;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.ChangeView;
import dev.muster.cli.output.ChangeView.Kind;
import dev.muster.cli.output.ChangeView.Line;
import dev.muster.cli.output.Output;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.client.Subscription;
import dev.muster.config.DurationText;
import dev.muster.host.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Prints the changes of a service, until the requested number is reached, the time is over or the user stops the
 * command. The listener thread of the client prints; the calling thread waits.
 */
final class ServiceWatchPrinter {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /**
     * A node confirms the list at least every 5 s. After this time without a confirmation, the command prints a
     * warning.
     */
    private static final Duration STALE_AFTER = Duration.ofSeconds(12);

    private final Context context;
    private final MusterClient client;
    private final Output output;
    private final Output.Feed<Line> feed;
    private final ListChangeTracker changes = new ListChangeTracker();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private boolean stale;

    ServiceWatchPrinter(Context context, MusterClient client) {
        this.context = context;
        this.client = client;
        this.output = context.output();
        this.feed = output.feed(ChangeView.COLUMNS, ChangeView::json);
    }

    /**
     * Prints changes until one of the limits is reached.
     *
     * @param count the maximum number of changes
     * @param length the maximum time
     */
    ExitCode run(String service, long count, Duration length) {
        Deadline deadline = context.deadline(length);
        Budget budget = new Budget(count);
        ClusterAvailability.requireFittingTls(context.settings(), client);
        try (ServiceView view = client.view(service)) {
            ServiceSnapshot first = view.snapshot();
            output.printMessage("watching " + context.settings().namespaceOrDefault() + "/" + service + ": "
                    + first.all().size() + " listed at revision "
                    + Long.toUnsignedString(first.position().revision()) + "; press Ctrl-C to stop");
            if (first.all().isEmpty() && output.isTable()) {
                SimilarServices.suggest(client, context.settings().namespaceOrDefault(), service)
                        .ifPresent(output::printMessage);
            }
            Subscription subscription = view.onChange(list -> print(list, budget));
            while (!context.stop().await(finished, deadline.remaining(CHECK_INTERVAL)) && !deadline.isExpired()) {
                reportStaleness(view.age());
            }
            subscription.close();
        }
        return ExitCode.OK;
    }

    private void print(ServiceSnapshot list, Budget budget) {
        if (finished.isDone()) {
            return;
        }
        try {
            feed.add(budget.take(changes.update(list)));
            if (budget.remaining == 0) {
                finished.complete(null);
            }
        } catch (RuntimeException e) {
            finished.completeExceptionally(e);
        }
    }

    private void reportStaleness(Duration age) {
        boolean staleNow = age.compareTo(STALE_AFTER) > 0;
        if (staleNow != stale) {
            output.printMessage(
                    staleNow
                            ? "no node has confirmed the list for " + DurationText.human(age) + ": it may be outdated"
                            : "the list is up to date again");
        }
        stale = staleNow;
    }

    /** The number of changes that may still be printed. */
    private static final class Budget {
        long remaining;

        Budget(long count) {
            remaining = count;
        }

        List<Line> take(List<Line> lines) {
            List<Line> taken = lines.stream()
                    .filter(line -> line.change() == Kind.LISTED || remaining-- > 0)
                    .toList();
            remaining = Math.max(remaining, 0);
            return taken;
        }
    }
}
