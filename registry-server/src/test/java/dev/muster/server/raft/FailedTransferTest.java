// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static dev.muster.server.raft.Outcomes.failureOf;
import static dev.muster.server.raft.Outcomes.get;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.server.Hang;
import dev.muster.server.leadership.StepDownReason;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each way in which a transfer fails before Ratis has started its timer. No timeout ends before the test is given up. */
@Timeout(Hang.SECONDS)
final class FailedTransferTest {
    private RaftGroupFixture group;
    private RaftReplica leader;
    private long term;
    private int target;

    @BeforeEach
    void startGroupWhoseTargetHasTheWholeLog(@TempDir Path root) throws Exception {
        group = new RaftGroupFixture(root, 3, RaftGroupFixture.options(Duration.ofMinutes(50), Duration.ofMinutes(51)));
        leader = group.replica(group.awaitLeader());
        term = leader.leadership().term();
        target = (group.leader() + 1) % 3;
        get(leader.submit(RaftGroupFixture.register("orders", "before")));
        LogAppender appender = appenderOfTarget();
        await().until(() -> appender.getFollower().getMatchIndex()
                == leader.division().getRaftLog().getNextIndex() - 1);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void writesGoOnAfterATransferWhoseConnectionIsRefusedAtOnce() throws Exception {
        group.disconnect(target);

        assertThat(failedTransfer(Runnable::run)).contains("Failed to sendStartLeaderElection");

        assertWritesGoOnInTheSameTerm();
    }

    @Test
    void writesGoOnAfterATransferThatGetsNoThread() throws Exception {
        assertThat(failedTransfer(task -> {
                    throw new RejectedExecutionException("no thread");
                }))
                .contains("no thread");

        assertWritesGoOnInTheSameTerm();
    }

    /** Ratis removes an appender that has failed before it adds the next one. */
    @Test
    void writesGoOnAfterATransferToAMemberWithoutAnAppender() throws Exception {
        LogAppender appender = appenderOfTarget();
        appenders().remove(appender);
        var _ = appender.stopAsync();

        assertThat(failedTransfer(Runnable::run)).contains("NullPointerException");

        assertWritesGoOnInTheSameTerm();
    }

    private void assertWritesGoOnInTheSameTerm() {
        assertThat(leader.submit(RaftGroupFixture.register("orders", "after")))
                .succeedsWithin(Duration.ofSeconds(Hang.SECONDS));
        assertThat(leader.leadership().term()).isEqualTo(term);
    }

    /** Returns the error of a transfer for which Ratis sends its message with this executor. */
    private String failedTransfer(Executor sender) throws Exception {
        Field executor = field(leader.division(), "serverExecutor");
        Object original = executor.get(leader.division());
        executor.set(leader.division(), new NestedTasks(sender));
        try {
            return failureOf(
                            leader.transferLeadership(group.founders.get(target).node(), StepDownReason.OPERATOR))
                    .error()
                    .getMessage();
        } finally {
            executor.set(leader.division(), original);
        }
    }

    /** Runs a task on the thread of its caller, and passes the tasks that this task submits to another executor. */
    private static final class NestedTasks extends ThreadPoolExecutor {
        private static final ThreadLocal<Boolean> IS_IN_TASK = ThreadLocal.withInitial(() -> false);

        private final Executor nested;

        NestedTasks(Executor nested) {
            super(0, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
            this.nested = nested;
        }

        @Override
        public void execute(Runnable task) {
            if (IS_IN_TASK.get()) {
                nested.execute(task);
                return;
            }
            IS_IN_TASK.set(true);
            try {
                task.run();
            } finally {
                IS_IN_TASK.remove();
            }
        }
    }

    private LogAppender appenderOfTarget() throws ReflectiveOperationException {
        return appenders().stream()
                .map(LogAppender.class::cast)
                .filter(appender -> appender.getFollowerId()
                        .equals(group.replica(target).division().getId()))
                .findAny()
                .orElseThrow();
    }

    private List<?> appenders() throws ReflectiveOperationException {
        Object role = read(leader.division(), "role");
        Object leaderState = ((AtomicReference<?>) read(role, "leaderState")).get();
        return (List<?>) read(read(requireNonNull(leaderState), "senders"), "senders");
    }

    private static Object read(Object owner, String name) throws ReflectiveOperationException {
        return field(owner, name).get(owner);
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
