// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.cli.context.Context;
import dev.muster.client.Consistency;
import dev.muster.client.FleetAdmin;
import dev.muster.client.FleetAdmin.Report;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import java.util.function.Function;
import java.util.function.Predicate;

/** What the commands about health and losses share. Stateless. */
final class FleetReports {
    static final String COLUMNS_HELP =
            "The condition is 'down' if no instance serves with a weight above 0, and 'degraded' if something else is wrong. "
                    + "Instances in maintenance are not judged; if there are no others, the condition is 'maintenance'. "
                    + "LOST counts what 'muster losses ls' shows, FAILING the checks that fail, and UNCHECKED those that do not run.";

    private FleetReports() {}

    /** Fetches a report from the registry, and returns it with only the entries that match the predicate. */
    static <T> Report<T> read(Context context, Function<FleetAdmin, Report<T>> call, Predicate<T> isWanted) {
        Report<T> all = context.callWithClient(client -> call.apply(client.fleet()));
        return new Report<>(
                all.position(), all.entries().stream().filter(isWanted).toList(), all.gap());
    }

    /**
     * Prints how many instances were lost, because a plain list omits services that have lost all instances. Only warns if the losses
     * cannot be read. The count is a lower bound, since a node remembers a limited number of losses.
     */
    static void mentionLosses(Context context, MusterClient client, Consistency consistency) {
        try {
            int lost = client.fleet().countLosses(context.settings().namespace(), consistency);
            if (lost > 0) {
                context.output()
                        .printMessage(
                                (lost == 1 ? "1 instance was" : "at least " + lost + " instances were")
                                        + " lost within a day; add --health to see where, also in services that have none left");
            }
        } catch (MusterException e) {
            context.output().printMessage("warning: it is not known whether instances were lost: " + e.getMessage());
        }
    }
}
