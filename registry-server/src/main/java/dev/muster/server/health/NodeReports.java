// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import dev.muster.core.Limits;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.NodeReport;
import dev.muster.internal.v1.ReportRequest;
import dev.muster.server.peer.PeerCalls;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.task.EventLoop;
import dev.muster.server.task.OnDemandTimer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the reports of this node to the event log of the cluster, at least once each. Keeps a report until a leader
 * has committed it, and at most the newest {@value #MAX_PENDING} reports. Thread-safe; {@link #add} does not block.
 */
public final class NodeReports {
    private static final Logger LOG = LoggerFactory.getLogger(NodeReports.class);
    private static final int MAX_PENDING = 100;
    private static final Duration SEND_INTERVAL = Duration.ofMillis(500);

    /** The retry interval of {@link #flush}. A new leader refuses reports until its first command is applied. */
    private static final Duration FLUSH_RETRY = Duration.ofMillis(20);
    /** Line breaks, other control characters and unpaired surrogates: the registry rejects a text that contains any. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\s\\p{C}\\p{Zl}\\p{Zp}]+");

    /** Matches the report of a fault, which begins with "NAME: ". The report of its end begins with "NAME is over: " instead. */
    private static final Pattern FAULT = Pattern.compile("[A-Z]+(_[A-Z]+)+: ");

    private final String node;
    private final PeerCalls calls;
    private final EventLoop loop;
    private final OnDemandTimer deliveries;
    private final ArrayDeque<Report> pending = new ArrayDeque<>();
    private @Nullable Replica replica;
    private boolean sending;

    /** A text, and a future that completes when a leader has committed it. */
    private record Report(String text, CompletableFuture<Void> delivered) {}

    /** Sends reports in the name of {@code node} from the event loop; none before {@link #serve}. */
    public NodeReports(String node, PeerCalls calls, EventLoop loop) {
        this.node = node;
        this.calls = calls;
        this.loop = loop;
        this.deliveries = new OnDemandTimer(loop, SEND_INTERVAL, this::sendNext, this::hasPending);
    }

    /** Starts delivering reports. The replica supplies the address of the leader. */
    public synchronized void serve(Replica started) {
        replica = started;
    }

    /**
     * Writes the text to the log of this node now, and to the event log of the cluster as soon as a leader accepts it.
     */
    public void add(String text) {
        var _ = send(text);
    }

    /** Like {@link #add}. The future completes when a leader has committed the report, which may never happen. */
    synchronized CompletableFuture<Void> send(String text) {
        if (isFault(text)) {
            LOG.warn("{}", text);
        } else {
            LOG.info("{}", text);
        }
        if (pending.size() == MAX_PENDING) {
            pending.removeFirst();
        }
        Report report = new Report(toLine(text), new CompletableFuture<>());
        pending.add(report);
        loop.execute(deliveries::start);
        return report.delivered();
    }

    /** Sends the pending reports now, before a shutdown. Blocks until a leader has committed them, or for the limit. */
    public void flush(Duration limit) {
        long end = loop.nanos() + limit.toNanos();
        try {
            for (Report next = peek(); next != null && loop.nanos() - end < 0; next = peek()) {
                loop.execute(this::sendNext);
                awaitDelivery(next);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void awaitDelivery(Report report) throws InterruptedException {
        try {
            report.delivered().get(FLUSH_RETRY.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("a report is not delivered yet", e);
        }
    }

    private synchronized @Nullable Report peek() {
        return pending.peek();
    }

    static boolean isFault(String text) {
        return FAULT.matcher(text).lookingAt();
    }

    private synchronized boolean hasPending() {
        return !pending.isEmpty();
    }

    /** Converts the text to one line that the registry accepts. */
    private static String toLine(String text) {
        String bounded = text.substring(0, Math.min(text.length(), Limits.MAX_REPORT_CHARS));
        return UNPRINTABLE.matcher(bounded).replaceAll(" ").strip();
    }

    /**
     * Sends the oldest pending report. The lock is not held meanwhile, so that {@link #add} waits neither for the Raft log nor for a
     * connection.
     */
    private void sendNext() {
        Report next;
        Replica current;
        Leadership leadership;
        synchronized (this) {
            next = pending.peek();
            current = replica;
            if (sending || next == null || current == null) {
                return;
            }
            leadership = current.leadership();
            if (!leadership.leads() && leadership.leaderAddress().isEmpty()) {
                return;
            }
            sending = true;
        }
        CompletableFuture<Void> sent = leadership.leads()
                ? submit(current, node, next.text())
                : calls.report(
                        leadership.leaderAddress(),
                        ReportRequest.newBuilder()
                                .setNode(node)
                                .setText(next.text())
                                .build());
        complete(sent, next);
    }

    private void complete(CompletableFuture<Void> sent, Report report) {
        var _ = sent.whenComplete((done, failure) -> {
            synchronized (this) {
                sending = false;
                if (failure == null) {
                    pending.remove(report);
                }
            }
            if (failure == null) {
                report.delivered().complete(null);
            } else {
                LOG.debug("a report could not be delivered and is sent again: {}", failure.toString());
            }
        });
    }

    /** Submits a report of any node to the Raft log; only the leader can. */
    public static CompletableFuture<Void> submit(Replica leader, String node, String text) {
        Command command = Command.newBuilder()
                .setNodeReport(NodeReport.newBuilder().setNode(node).setText(toLine(text)))
                .build();
        return leader.submit(command).thenAccept(result -> {
            if (result.hasError()) {
                throw new ReplicaException(result.getError());
            }
        });
    }
}
