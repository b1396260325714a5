// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.events;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.output.FailoverView;
import dev.muster.cli.output.FailoverView.Line;
import dev.muster.cli.output.Output;
import dev.muster.client.EventLog;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.MusterClient;
import dev.muster.client.RegistryEvent;
import dev.muster.reserved.StepDownReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code muster failovers}: lists the changes of the leader. */
@Command(
        name = "failovers",
        header = "Lists the changes of the leader, the newest last.",
        description = "For each change, shows the previous leader, the time since the new leader last heard "
                + "from it (SILENCE), the duration of the election (ELECTION), the time until the first "
                + "write of a client (FIRST WRITE), and the number of leases that were extended to their "
                + "full TTL (LEASES). A terminal and JSON also show why the previous leader stepped down (REASON). "
                + "A leader that has crashed gives no reason.")
public final class FailoversCommand implements Callable<Integer> {
    /** The maximum number of events to search for the first write of a term. */
    private static final int MAX_EVENTS = 1_000;

    private final Context context;

    @Option(
            names = "--limit",
            paramLabel = "NUMBER",
            defaultValue = "10",
            description = "The maximum number of changes, the newest ones, 1 to 1000. Default: 10")
    private int limit;

    public FailoversCommand(Context context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        if (limit < 1 || limit > 1_000) {
            throw CliException.invalid("--limit: " + limit, "1 to 1000");
        }
        return context.run(this::show);
    }

    private void show(MusterClient client) {
        EventLog log = client.events();
        List<RegistryEvent> changes = new ArrayList<>(
                log.list(EventQuery.all().types(EventType.LEADER_CHANGED).newestFirst(true))
                        .limit(limit)
                        .toList());
        Collections.reverse(changes);
        List<RegistryEvent> stepDowns = changes.isEmpty() ? List.of() : stepDownsAfter(log, changes.get(0));
        List<Line> lines = changes.stream()
                .map(change -> new Line(change, firstWrite(log, change), stepDownOf(change, stepDowns)))
                .toList();
        Output output = context.output();
        output.list(
                output.isTableOnTerminal() ? FailoverView.withReason() : FailoverView.COLUMNS,
                lines,
                () -> FailoverView.document(lines));
        if (lines.isEmpty()) {
            output.printMessage("the retained events contain no change of the leader");
        }
    }

    /** Returns the step-down reports after this leader change. A former leader can report its reason only when its successor serves. */
    private static List<RegistryEvent> stepDownsAfter(EventLog log, RegistryEvent firstChange) {
        return log.list(EventQuery.all().types(EventType.NODE_REPORT).fromSequence(firstChange.sequence() + 1))
                .filter(report -> StepDownReport.parse(report.cause()).isPresent())
                .toList();
    }

    private static Optional<StepDownReport> stepDownOf(RegistryEvent change, List<RegistryEvent> stepDowns) {
        return change.failover()
                .flatMap(failover -> stepDowns.stream()
                        .filter(event -> event.sequence() > change.sequence()
                                && event.actor().equals(failover.oldLeader()))
                        .flatMap(event -> StepDownReport.parse(event.cause()).stream())
                        .filter(report -> report.term() == failover.oldTerm())
                        .findFirst());
    }

    /**
     * Returns the first event of the term that a client caused. Events of the registry itself have the leader as their
     * actor.
     */
    private static Optional<RegistryEvent> firstWrite(EventLog log, RegistryEvent leaderChange) {
        return log.list(EventQuery.all().fromSequence(leaderChange.sequence() + 1))
                .limit(MAX_EVENTS)
                .takeWhile(event -> event.type() != EventType.LEADER_CHANGED)
                .filter(event -> !event.actor().equals(leaderChange.actor()) && event.type() != EventType.NODE_REPORT)
                .findFirst();
    }
}
