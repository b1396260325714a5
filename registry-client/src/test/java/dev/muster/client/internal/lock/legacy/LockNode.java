// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.legacy;

import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.Outcomes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** A node of a {@link FakeRegistry}, whose calls a test can delay or refuse. Thread-safe. */
final class LockNode implements AutoCloseable {
    enum Call {
        LOOKUP,
        GRANT,
        REGISTER,
        KEEP_ALIVE,
        REVOKE
    }

    /** Delays one call until it is opened. */
    static final class Gate {
        private final AtomicBoolean used = new AtomicBoolean();
        private final CompletableFuture<Void> reached = new CompletableFuture<>();
        private final CompletableFuture<Void> open = new CompletableFuture<>();

        void awaitCall() {
            Outcomes.done(reached);
        }

        void open() {
            open.complete(null);
        }
    }

    final FakeNode fake = new FakeNode();
    final List<Call> received = new CopyOnWriteArrayList<>();
    volatile FakeRegistry registry;
    /** Runs before a call is executed, and may throw a refusal. */
    volatile Consumer<Call> before = call -> {};

    private volatile Consumer<Call> after = call -> {};
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    LockNode(FakeRegistry registry) {
        this.registry = registry;
        fake.lookup = serve(Call.LOOKUP, FakeRegistry::lookup);
        fake.grantLease = serve(Call.GRANT, FakeRegistry::grant);
        fake.register = serve(Call.REGISTER, FakeRegistry::register);
        fake.keepAlive = serve(Call.KEEP_ALIVE, FakeRegistry::keepAlive);
        fake.revokeLease = serve(Call.REVOKE, FakeRegistry::revoke);
    }

    /** Calls that arrive from now on are neither executed nor answered, also after {@link #work}. */
    void hang() {
        before = call -> closed.join();
    }

    void work() {
        before = call -> {};
    }

    /** Delays the execution of the next such call. */
    Gate delayRequest(Call delayed) {
        Gate gate = new Gate();
        before = at(gate, delayed);
        return gate;
    }

    /** Executes the next such call, and delays its answer. */
    Gate delayAnswer(Call delayed) {
        Gate gate = new Gate();
        after = at(gate, delayed);
        return gate;
    }

    private Consumer<Call> at(Gate gate, Call delayed) {
        return call -> {
            if (call == delayed && gate.used.compareAndSet(false, true)) {
                gate.reached.complete(null);
                CompletableFuture.anyOf(gate.open, closed).join();
            }
        };
    }

    private <Q, R> Function<Q, R> serve(Call call, BiFunction<FakeRegistry, Q, R> operation) {
        return request -> {
            received.add(call);
            before.accept(call);
            R answer = operation.apply(registry, request);
            after.accept(call);
            return answer;
        };
    }

    @Override
    public void close() {
        closed.complete(null);
        fake.close();
    }
}
