// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lock;

import dev.muster.core.LockState;
import dev.muster.core.Rejection;
import dev.muster.core.lock.LockHold;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.CountDownLock;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.task.EventLoop;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.AcquireLockResponse;
import dev.muster.v1.Reason;
import dev.muster.v1.ReleaseLockRequest;
import dev.muster.v1.ReleaseLockResponse;
import dev.muster.v1.RenewLockRequest;
import dev.muster.v1.RenewLockResponse;
import dev.muster.v1.Result;
import dev.muster.v1.RevokeLockResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides everything about one lock during one term of the leader. Confined to the event loop.
 *
 * <p>At most one log entry about the lock is in flight, and nothing is decided until it is settled. So a renewal is never confirmed
 * concurrently with an expiry, and a repeated request always sees the outcome of the first one. The entry that ends a hold also grants
 * the lock to the next waiter.
 */
final class LockQueue {
    /**
     * A call that waits for less than this gets its own timer, because the periodic ticks of the {@link LockTable} are too coarse
     * for it.
     */
    private static final int EXACT_WAIT_MILLIS = 1_000;

    /** A queued renew, release or revoke call, with the action that handles it once no log entry about the lock is in flight. */
    private record Request(LockCall<?, ?> call, Consumer<LockState> decide) {}

    private final String name;
    private final TermCommandSubmitter log;
    private final EventLoop loop;
    private final BiConsumer<LockQueue, Boolean> attend;

    private final Queue<LockCall<AcquireLockRequest, AcquireLockResponse>> arrivals = new ArrayDeque<>(2);
    private final Queue<Request> requests = new ArrayDeque<>(2);
    private final Waiters waiters = new Waiters();
    private final HoldTimer timer = new HoldTimer();

    /** Whether a log entry about this lock is in flight. */
    private boolean writing;
    /** The waiter to which the in-flight log entry grants the lock. */
    private @Nullable Waiter next;

    private boolean checkWaits;
    private int pendingTimers;

    /**
     * Creates an empty queue.
     *
     * @param attend is told whether {@link #advance} has to be called after each change of the registry state. That is necessary
     *     while contenders wait for a holder that took the lock without this queue, because such a holder also releases it
     *     without the queue.
     */
    LockQueue(String name, TermCommandSubmitter log, EventLoop loop, BiConsumer<LockQueue, Boolean> attend) {
        this.name = name;
        this.log = log;
        this.loop = loop;
        this.attend = attend;
    }

    void acquire(LockCall<AcquireLockRequest, AcquireLockResponse> call) {
        arrivals.add(call);
        advance();
        int wait = call.request().getWaitMillis();
        if (wait > 0 && wait < EXACT_WAIT_MILLIS) {
            schedule(Duration.ofMillis(wait), this::tick);
        }
    }

    void renew(LockCall<RenewLockRequest, RenewLockResponse> call) {
        request(call, lock -> keepOrConfirm(call, lock));
    }

    void release(LockCall<ReleaseLockRequest, ReleaseLockResponse> call) {
        request(call, lock -> release(call, lock));
    }

    /** Revokes the lock. The request of the call is the command that does so. */
    void revoke(LockCall<Command, RevokeLockResponse> call) {
        request(call, lock -> takeAway(call));
    }

    /** Refuses the calls whose wait time is over, and ends the hold if it has expired. */
    void tick() {
        checkWaits = !waiters.isEmpty();
        if (checkWaits || timer.isDue(loop.nanos())) {
            advance();
        }
    }

    /** Whether the queue has no state and can be discarded. */
    boolean isIdle() {
        return !writing && pendingTimers == 0 && waiters.isEmpty() && !timer.hasHold();
    }

    int waiterCount() {
        return waiters.present(loop.nanos()).size() + arrivals.size();
    }

    /** The time until the hold in this state ends. */
    int remainingMillis(LockState lock) {
        timer.follow(lock.hold(), loop.nanos());
        return timer.remainingMillis(loop.nanos());
    }

    /** Makes all decisions that are possible now. */
    void advance() {
        if (!log.isCurrent()) {
            dismissCalls();
            attend.accept(this, false);
            return;
        }
        if (writing) {
            return;
        }
        long now = loop.nanos();
        LockState lock = LockState.of(log.state(), name);
        timer.follow(lock.hold(), now);
        for (var call = arrivals.poll(); call != null; call = arrivals.poll()) {
            arrive(call, lock, now);
        }
        if (checkWaits) {
            checkWaits = false;
            waiters.present(now).forEach(waiter -> refuseOverdue(waiter, lock, now));
        }
        while (!writing && !requests.isEmpty()) {
            requests.remove().decide().accept(lock);
        }
        if (!writing && timer.isDue(now)) {
            countDown(lock, now);
        }
        if (!writing && lock.isFree()) {
            grantFreeLock(now);
        }
        attend.accept(this, !writing && !waiters.isEmpty() && lock.hold() == null);
    }

    private void schedule(Duration delay, Runnable task) {
        pendingTimers++;
        loop.schedule(delay, () -> {
            pendingTimers--;
            task.run();
        });
    }

    private void request(LockCall<?, ?> call, Consumer<LockState> decide) {
        requests.add(new Request(call, decide));
        advance();
    }

    /** Fails the waiting calls with NOT_LEADER after the term has ended, except those whose command is in flight. */
    private void dismissCalls() {
        ReplicaException notLeader = log.notLeader();
        arrivals.forEach(call -> call.fail(notLeader));
        requests.forEach(request -> request.call().fail(notLeader));
        arrivals.clear();
        requests.clear();
        for (Waiter waiter : waiters.present(loop.nanos())) {
            if (!waiter.equals(next)) {
                waiter.fail(notLeader);
            }
        }
    }

    private void arrive(LockCall<AcquireLockRequest, AcquireLockResponse> call, LockState lock, long now) {
        if (lock.wasGrantedTo(call.request().getContender(), call.identity()) && !lock.isRevoked()) {
            AcquireLockResponse again = granted(lock, timer.renew(call.arrival()));
            log.answerWhenConfirmed(call, () -> again);
        } else {
            refuseOverdue(waiters.add(call), lock, now);
        }
    }

    /**
     * Refuses the calls of this waiter whose wait time is over, unless the lock is about to be granted to the waiter, or about to
     * expire.
     */
    private void refuseOverdue(Waiter waiter, LockState lock, long now) {
        if (!waiter.isOverdue(now) || (lock.isFree() && waiter.equals(waiters.first(now)))) {
            return;
        }
        if (timer.isOver(now)) {
            checkWaits = true;
            return;
        }
        Rejection conflict = lock.isFree()
                ? Rejection.lockConflict(name, "others have waited longer for it; wait longer", 0)
                : lock.conflict(log.epochMillis());
        for (LockCall<AcquireLockRequest, AcquireLockResponse> call : waiter.takeOverdue(now)) {
            if (call.request().getKeepPlace()) {
                waiter.keepPlace(now);
            }
            log.answerWhenConfirmed(call, () -> {
                throw conflict;
            });
        }
    }

    private void keepOrConfirm(LockCall<RenewLockRequest, RenewLockResponse> call, LockState lock) {
        if (!lock.isKeptBy(call.request(), call.identity())) {
            confirm(call, lock);
            return;
        }
        write(call.command().setKeepLock(call.request()), null, result -> {
            if (succeeded(call, result)) {
                requests.add(new Request(call, kept -> confirm(call, kept)));
            }
        });
    }

    private void confirm(LockCall<RenewLockRequest, RenewLockResponse> call, LockState lock) {
        String handle = call.request().getHandle();
        if (!lock.isHeldBy(handle, call.identity())) {
            log.answerWhenConfirmed(call, () -> {
                throw lock.notHeld(handle);
            });
            return;
        }
        RenewLockResponse renewed = RenewLockResponse.newBuilder()
                .setHeader(lock.state().header(0))
                .setValidMillis(HoldTimer.validMillis(timer.renew(call.arrival())))
                .build();
        log.answerWhenConfirmed(call, () -> renewed);
    }

    private void release(LockCall<ReleaseLockRequest, ReleaseLockResponse> call, LockState lock) {
        Waiter left =
                waiters.remove(new Waiter.Id(call.identity(), call.request().getContender()));
        if (left != null) {
            left.fail(Rejection.lockConflict(name, "this contender has left the queue", 0));
        }
        if (!lock.isReleasedBy(call.request(), call.identity())) {
            log.answerWhenConfirmed(call, () -> released(false));
            return;
        }
        endHold(call.command().setReleaseLock(call.request()), result -> {
            if (succeeded(call, result)) {
                call.answer().complete(released(!lock.isRevoked()));
            }
        });
    }

    private void takeAway(LockCall<Command, RevokeLockResponse> call) {
        write(call.request().toBuilder().setStamp(call.stamp()), null, result -> {
            if (succeeded(call, result)) {
                LockState lock = LockState.of(log.state(), name);
                call.answer()
                        .complete(RevokeLockResponse.newBuilder()
                                .setHeader(lock.state().header(0))
                                .setDelayMillis(lock.isRevoked() ? remainingMillis(lock) : 0)
                                .build());
            }
        });
    }

    private void countDown(LockState lock, long now) {
        int remaining = timer.remainingMillis(now);
        timer.counted(now);
        if (remaining == 0) {
            endHold(countDownCommand(lock, 0), result -> {});
        } else {
            write(countDownCommand(lock, remaining), null, result -> {});
        }
    }

    private Command.Builder countDownCommand(LockState lock, int remainingMillis) {
        return log.command()
                .setCountDownLock(CountDownLock.newBuilder()
                        .setName(name)
                        .setIncarnation(lock.incarnation())
                        .setRemainingMillis(remainingMillis));
    }

    /** Submits a command that frees the lock, together with the grant to the next waiter. */
    private void endHold(Command.Builder command, Consumer<Result> onSettled) {
        write(command, waiters.next(loop.nanos()), onSettled);
    }

    private void grantFreeLock(long now) {
        Waiter first = waiters.next(now);
        if (first != null) {
            write(null, first, result -> {});
        }
    }

    /** Submits a command, the grant to a waiter, or both. {@code onSettled} gets the result of the first of them. */
    private void write(Command.@Nullable Builder command, @Nullable Waiter waiter, Consumer<Result> onSettled) {
        List<Command.Builder> commands = new ArrayList<>(2);
        if (command != null) {
            commands.add(command);
        }
        if (waiter != null) {
            commands.add(waiter.grant());
        }
        long submitted = loop.nanos();
        writing = true;
        next = waiter;
        log.submit(commands, results -> {
            writing = false;
            next = null;
            if (waiter != null) {
                grantSettled(waiter, results.get(results.size() - 1), submitted);
            }
            onSettled.accept(results.get(0));
            advance();
        });
    }

    private void grantSettled(Waiter waiter, Result result, long submitted) {
        LockState lock = LockState.of(log.state(), name);
        LockHold hold = lock.hold();
        if (hold == null
                || !lock.wasGrantedTo(waiter.id().contender(), waiter.id().identity())) {
            // A conflict means that another client has just taken the lock by registering its instance directly. The
            // waiter then stays first in the queue.
            if (result.hasError() && result.getError().getReason() != Reason.REASON_CONFLICT) {
                waiters.remove(waiter.id());
                waiter.fail(new ReplicaException(result.getError()));
            }
            return;
        }
        waiters.remove(waiter.id());
        long end = submitted + TimeUnit.MILLISECONDS.toNanos(hold.ttlMillis());
        boolean taken = false;
        for (LockCall<AcquireLockRequest, AcquireLockResponse> call : waiter.calls()) {
            taken |= call.answer().complete(granted(lock, end - call.arrival()));
        }
        boolean asksAgain = waiter.isPresent(loop.nanos())
                || arrivals.stream().anyMatch(call -> Waiter.idOf(call).equals(waiter.id()));
        if (!taken && !asksAgain) {
            timer.follow(hold, loop.nanos());
            endHold(waiter.release(), released -> {});
        }
    }

    private AcquireLockResponse granted(LockState lock, long validNanos) {
        return AcquireLockResponse.newBuilder()
                .setHeader(lock.state().header(0))
                .setToken(lock.token())
                .setHandle(lock.handle())
                .setValidMillis(HoldTimer.validMillis(validNanos))
                .setLeader(log.address())
                .build();
    }

    private ReleaseLockResponse released(boolean held) {
        return ReleaseLockResponse.newBuilder()
                .setHeader(log.state().header(0))
                .setHeld(held)
                .build();
    }

    /** Fails the call if its command has failed. */
    private static boolean succeeded(LockCall<?, ?> call, Result result) {
        if (result.hasError()) {
            call.fail(new ReplicaException(result.getError()));
        }
        return !result.hasError();
    }
}
