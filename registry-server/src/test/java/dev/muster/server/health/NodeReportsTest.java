// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.core.Limits;
import dev.muster.core.event.EventRecord;
import dev.muster.server.peer.PeerCalls;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.Replicas;
import dev.muster.server.task.ThreadEventLoop;
import dev.muster.server.tls.NodeTls;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class NodeReportsTest {
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    @Test
    void onlyTheBeginOfAFaultIsAWarning() {
        assertThat(NodeReports.isFault("LINK_DOWN: n1 has not reached n2")).isTrue();
        assertThat(NodeReports.isFault("LINK_DOWN is over: n1 reaches n2 again"))
                .isFalse();
        assertThat(NodeReports.isFault("started version 1")).isFalse();
    }

    @Test
    void reportsReachTheLogAlthoughTheTaskThatSendsThemThrewOnce() {
        Replica replica = Replicas.inline();
        try (ThreadEventLoop loop = new ThreadEventLoop("reports", (task, cause) -> failures.add(task + ": " + cause));
                PeerCalls calls = new PeerCalls(NodeTls.OFF)) {
            NodeReports reports = new NodeReports("n1", calls, loop);
            reports.serve(throwingOnce(replica));
            reports.add("what an operator should know");

            await("the report is in the event log")
                    .until(() -> causes(replica).contains("what an operator should know"));
            assertThat(failures).containsExactly("reports: java.lang.IllegalStateException: planted");
        }
    }

    @Test
    void futureCompletesWhenALeaderHasCommittedTheReport() {
        Replica replica = Replicas.inline();
        try (ThreadEventLoop loop = new ThreadEventLoop("reports", (task, cause) -> failures.add(task + ": " + cause));
                PeerCalls calls = new PeerCalls(NodeTls.OFF)) {
            NodeReports reports = new NodeReports("n1", calls, loop);
            CompletableFuture<Void> sent = reports.send("the last report");
            assertThat(sent).isNotDone();
            reports.serve(replica);

            await("the leader has committed it").until(sent::isDone);
            assertThat(causes(replica)).contains("the last report");
        }
    }

    /** A report that the registry rejects would block all later reports. */
    @Test
    void reportOfAnyTextReachesTheLogAsOneLine() {
        Replica replica = Replicas.inline();
        try (ThreadEventLoop loop = new ThreadEventLoop("reports", (task, cause) -> failures.add(task + ": " + cause));
                PeerCalls calls = new PeerCalls(NodeTls.OFF)) {
            NodeReports reports = new NodeReports("n1", calls, loop);
            reports.serve(replica);
            reports.add("the disk failed: io exception\n\tat a.B.c(B.java:1)\r\nfile \u202etxt.\0");
            reports.add("x".repeat(Limits.MAX_REPORT_CHARS - 1) + "\uD83D\uDE00");
            reports.add("the next one");

            await("all reports are in the event log")
                    .until(() -> causes(replica).contains("the next one"));
            assertThat(causes(replica))
                    .contains("the disk failed: io exception at a.B.c(B.java:1) file txt.")
                    .contains("x".repeat(Limits.MAX_REPORT_CHARS - 1));
        }
    }

    /** Returns a proxy of the replica that throws on the first call of {@code leadership()}. */
    private static Replica throwingOnce(Replica replica) {
        AtomicBoolean thrown = new AtomicBoolean();
        return (Replica) Proxy.newProxyInstance(
                Replica.class.getClassLoader(), new Class<?>[] {Replica.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("leadership") && thrown.compareAndSet(false, true)) {
                        throw new IllegalStateException("planted");
                    }
                    return method.invoke(replica, arguments);
                });
    }

    private static List<String> causes(Replica replica) {
        List<String> causes = new ArrayList<>();
        for (EventRecord event : replica.state().events().from(1)) {
            causes.add(event.toEvent().getCause());
        }
        return causes;
    }
}
