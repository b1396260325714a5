// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.drill;

import dev.muster.cli.cluster.ClusterNodes;
import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.load.AckedLoad;
import dev.muster.cli.output.DrillView;
import dev.muster.cli.output.DrillView.Result;
import dev.muster.cli.process.MemberProcess;
import dev.muster.client.EventPair;
import dev.muster.client.Member;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.host.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs a fault drill on a live cluster: writes under load, injects a fault, and then reads every acknowledged write
 * back from every node. A drill starts only if all nodes are healthy. The event log records its start and its result as
 * an event pair. Not thread-safe.
 */
final class Drill {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration MESSAGE_INTERVAL = Duration.ofSeconds(5);
    private static final int MIN_WRITES = 100;
    private static final int MIN_NODES = 3;

    private final Context context;
    private final MusterClient client;
    private final String name;
    private final Duration stepTimeout;

    Drill(Context context, MusterClient client, String name, Duration stepTimeout) {
        this.context = context;
        this.client = client;
        this.name = name;
        this.stepTimeout = stepTimeout;
    }

    /** Returns how long the drill waits for each of its steps. */
    Duration stepTimeout() {
        return stepTimeout;
    }

    /** Injects a fault into a node. Returns a condition that becomes true when the fault is over. */
    interface Fault {
        BooleanSupplier inject(MemberProcess node);
    }

    /**
     * Injects the fault into the leader. If the leader is on another host, first transfers the leadership to a node of
     * this host.
     *
     * @param announce called with the target node before anything happens to the cluster
     */
    ExitCode run(Fault fault, Consumer<MemberProcess> announce) {
        List<Member> members = requireHealthyMembers();
        MemberProcess node = makeLocalLeader(members, announce);
        return runRecorded(node.member().node(), () -> {
            try (AckedLoad load = new AckedLoad(client)) {
                await("writes are acknowledged", () -> load.acknowledged() >= MIN_WRITES);
                long injected = System.nanoTime();
                await(name + " is over", fault.inject(node));
                boolean recovered = tryAwait(node.member().node() + " serves again", () -> isHealthy(node.member()));
                Optional<Duration> recovery =
                        recovered ? Optional.of(Duration.ofNanos(System.nanoTime() - injected)) : Optional.empty();
                long enough = load.acknowledged() + MIN_WRITES;
                await("writes are acknowledged", () -> load.acknowledged() >= enough);
                if (!load.stop(stepTimeout)) {
                    throw new CliException(
                            ExitCode.ERROR, "writes are not answered after " + stepTimeout.toSeconds() + " s");
                }
                List<Member> serving = members.stream()
                        .filter(member -> recovered || !member.equals(node.member()))
                        .toList();
                return new Result(
                        name,
                        node.member().node(),
                        load.acknowledged(),
                        load.unacknowledged(),
                        countLost(load, serving),
                        load.duplicates(),
                        Optional.of(load.longestGapSince(injected)),
                        recovery);
            }
        });
    }

    /** Runs a drill, records its start and its result as a pair of events in the registry's event log, and prints the result. */
    ExitCode runRecorded(String node, Supplier<Result> work) {
        EventPair.Name pair = new EventPair.Name(
                "drill", name + "-" + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX));
        client.events().begin(pair, "drill_before", name + " of " + node, Optional.empty());
        Result result;
        try {
            result = work.get();
        } catch (RuntimeException e) {
            try {
                client.events()
                        .end(
                                pair,
                                "drill_after",
                                name + " of " + node + " failed: " + e.getMessage(),
                                Optional.empty());
            } catch (MusterException unrecorded) {
                // The registry closes the pair later with an event that says "interrupted".
                e.addSuppressed(unrecorded);
            }
            throw e;
        }
        client.events().end(pair, "drill_after", DrillView.sentence(result), Optional.empty());
        context.output().list(DrillView.COLUMNS, List.of(result), () -> DrillView.json(result));
        if (!result.isClean()) {
            return ExitCode.ERROR;
        }
        if (result.recovery().isEmpty()) {
            context.output()
                    .printMessage(node + " does not serve after " + stepTimeout.toSeconds()
                            + " s. If it is still starting, allow more time with --wait. Otherwise start it, and "
                            + "let a keeper or systemd restart it in the future");
            return ExitCode.NOT_HEALTHY;
        }
        return ExitCode.OK;
    }

    /** Returns all members. Fails unless every member serves and the cluster can lose one of them. */
    List<Member> requireHealthyMembers() {
        List<Member> members = client.cluster().members();
        if (members.size() < MIN_NODES) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the cluster has " + members.size()
                            + " nodes (expected: 3 or more, so that the cluster tolerates the loss of one)");
        }
        List<String> unhealthy = members.stream()
                .filter(member -> !isHealthy(member))
                .map(Member::node)
                .toList();
        if (!unhealthy.isEmpty()) {
            throw new CliException(
                    ExitCode.NOT_HEALTHY,
                    String.join(", ", unhealthy)
                            + " does not serve (expected: all nodes serve before a drill); see 'muster status'");
        }
        return members;
    }

    private MemberProcess makeLocalLeader(List<Member> members, Consumer<MemberProcess> announce) {
        List<Member> local = members.stream().filter(MemberProcess::isLocal).toList();
        Member chosen = local.stream()
                .filter(Member::leader)
                .findFirst()
                .or(() -> local.stream().findFirst())
                .orElseThrow(() -> new CliException(
                        ExitCode.REFUSED, "no node runs on this host (expected: run a drill on the host of a node)"));
        MemberProcess node = MemberProcess.find(chosen)
                .orElseThrow(() -> new CliException(
                        ExitCode.REFUSED,
                        "the process of " + chosen.node() + " at " + chosen.address()
                                + " cannot be found (expected: run this on Linux, as the user of the node)"));
        announce.accept(node);
        if (!chosen.leader()) {
            client.cluster().transferLeadership(chosen.node());
        }
        return node;
    }

    private boolean isHealthy(Member member) {
        return ClusterNodes.queryOne(client.cluster(), member.address())
                .filter(status -> status.ready() && status.grey().isEmpty())
                .isPresent();
    }

    /**
     * Returns the highest number of acknowledged registrations that any node is missing. Queries each node separately.
     */
    private long countLost(AckedLoad load, List<Member> members) {
        AtomicLong highest = new AtomicLong();
        for (Member member : members) {
            // Retries, because a keeper can replace a process that was paused, even after it has served again.
            await(member.node() + " answers lookups", () -> {
                try {
                    long missing = context.withClientFor(
                            member.address(), nodeClient -> AckedLoad.missing(load.ids(), nodeClient));
                    highest.accumulateAndGet(missing, Math::max);
                    return true;
                } catch (MusterException retry) {
                    return false;
                }
            });
        }
        return highest.get();
    }

    /** Like {@link #tryAwait}, but fails if the condition stays false. */
    void await(String what, BooleanSupplier condition) {
        if (!tryAwait(what, condition)) {
            throw new CliException(ExitCode.ERROR, "timeout while waiting until " + what);
        }
    }

    /**
     * Waits until the condition is true, and prints a message at intervals.
     *
     * @return whether the condition became true within the timeout of a step
     */
    boolean tryAwait(String what, BooleanSupplier condition) {
        Deadline end = context.deadline(stepTimeout);
        Deadline nextMessage = context.deadline(MESSAGE_INTERVAL);
        while (!condition.getAsBoolean()) {
            if (end.isExpired()) {
                return false;
            }
            if (context.stop().await(new CompletableFuture<>(), POLL_INTERVAL)) {
                throw new CliException(ExitCode.ERROR, "stopped while waiting until " + what);
            }
            if (nextMessage.isExpired()) {
                context.output().printMessage("waiting until " + what);
                nextMessage = context.deadline(MESSAGE_INTERVAL);
            }
        }
        return true;
    }
}
