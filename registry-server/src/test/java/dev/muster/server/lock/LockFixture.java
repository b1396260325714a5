// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.LockInstanceNames;
import dev.muster.core.LockState;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.ScriptedReplica;
import dev.muster.server.replica.SingleReplica;
import dev.muster.server.replica.Statuses;
import dev.muster.server.task.FakeEventLoop;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.AcquireLockResponse;
import dev.muster.v1.Error;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.ReleaseLockRequest;
import dev.muster.v1.ReleaseLockResponse;
import dev.muster.v1.RenewLockRequest;
import dev.muster.v1.RenewLockResponse;
import dev.muster.v1.Result;
import dev.muster.v1.RevokeLockRequest;
import dev.muster.v1.RevokeLockResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;

/** A leader with the lock {@code jobs} on a simulated clock. Each call runs until it waits for time or for the test. */
abstract class LockFixture {
    static final String JOBS = "jobs";
    static final int TTL = 10_000;
    static final Stamp CALLER = Stamp.newBuilder().setPrincipal("test").build();

    final SingleReplica real = Replicas.inline();
    final ScriptedReplica replica = new ScriptedReplica(real);
    final FakeEventLoop loop = new FakeEventLoop();
    final LockTable table = LockTable.start(replica, loop, () -> 0);

    @AfterEach
    void noTaskHasFailed() {
        assertThat(loop.failures()).isEmpty();
    }

    static AcquireLockRequest.Builder request(String owner) {
        return AcquireLockRequest.newBuilder()
                .setName(JOBS)
                .setOwner(owner)
                .setContender(contender(owner))
                .setTtlMillis(TTL)
                .setWaitMillis(3_600_000);
    }

    static String contender(String owner) {
        return "contender-named-" + owner;
    }

    CompletableFuture<AcquireLockResponse> acquire(String owner) {
        return acquire(request(owner));
    }

    CompletableFuture<AcquireLockResponse> acquire(AcquireLockRequest.Builder request) {
        return run(table.acquire(request.build(), CALLER));
    }

    /** Acquires a lock that is free. */
    AcquireLockResponse hold(String owner) {
        return done(acquire(owner));
    }

    CompletableFuture<RenewLockResponse> renew(AcquireLockResponse lock) {
        return keep(lock, 0, 0);
    }

    CompletableFuture<RenewLockResponse> keep(AcquireLockResponse lock, int millis, int sequence) {
        return run(table.renew(
                RenewLockRequest.newBuilder()
                        .setName(JOBS)
                        .setHandle(lock.getHandle())
                        .setKeepMillis(millis)
                        .setKeepSequence(sequence)
                        .build(),
                CALLER));
    }

    CompletableFuture<ReleaseLockResponse> release(AcquireLockResponse lock) {
        return release(ReleaseLockRequest.newBuilder().setHandle(lock.getHandle()));
    }

    CompletableFuture<ReleaseLockResponse> release(ReleaseLockRequest.Builder request) {
        return run(table.release(request.setName(JOBS).build(), CALLER));
    }

    RevokeLockResponse revoke(boolean now) {
        return done(run(table.revoke(
                RevokeLockRequest.newBuilder().setName(JOBS).setNow(now).build(), "", CALLER)));
    }

    /** Tries to take the lock by registering its instance, as the holders in old data have done. */
    Result register(long lease) {
        RegisterRequest.Builder request = Replicas.register(JOBS, LockInstanceNames.HOLDER, lease).toBuilder();
        request.setAbsent(true).getInstanceBuilder().getKeyBuilder().setNamespace(LockInstanceNames.NAMESPACE);
        return done(run(real.submit(Command.newBuilder()
                .setRegister(RegistrationEncoder.of(request.build()))
                .build())));
    }

    /** The owner of the lock; empty if there is none. */
    String holder() {
        LockState lock = LockState.of(real.state(), JOBS);
        return lock.instance() == null ? "" : lock.holder().owner();
    }

    void pass(long millis) {
        loop.advance(Duration.ofMillis(millis));
    }

    void newTerm() {
        done(run(real.loseLeadership("", "")));
        done(run(real.lead()));
    }

    <T> CompletableFuture<T> run(CompletableFuture<T> call) {
        loop.run();
        return call;
    }

    static <T> T done(CompletableFuture<T> call) {
        assertThat(call).isCompleted();
        return call.join();
    }

    static Error refusal(CompletableFuture<?> call) {
        assertThat(call).isCompletedExceptionally();
        return call.handle((answer, failure) -> Statuses.error(failure)).join();
    }
}
