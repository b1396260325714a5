// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.registration;

import dev.muster.client.Change;
import dev.muster.client.ClientOptions;
import dev.muster.client.InstanceKey;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.client.internal.loop.Backoff;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.session.ClientSession;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The registrations of a client, at most one for each instance. Thread-safe. */
public final class GrpcRegistrations {
    private final ClientOptions options;
    private final EventLoop loop;
    private final BlockingCalls blocking;
    private final ClientSession session;
    private final RandomGenerator random;
    private final Executor callbacks;
    private final ConcurrentMap<InstanceKey, Entry> registrations = new ConcurrentHashMap<>();

    /** A registration, and the future of its caller. If that has failed, the registration is about to be closed. */
    private record Entry(MaintainedRegistration registration, CompletableFuture<Registration> accepted) {
        boolean isOver() {
            return registration.state().isFinal() || accepted.isCompletedExceptionally();
        }
    }

    public GrpcRegistrations(
            ClientOptions options,
            EventLoop loop,
            BlockingCalls blocking,
            ClientSession session,
            RandomGenerator random,
            Executor callbacks) {
        this.options = options;
        this.loop = loop;
        this.blocking = blocking;
        this.session = session;
        this.random = random;
        this.callbacks = callbacks;
    }

    /** Registers an instance. If it is not accepted in time, the future fails and the registration is withdrawn. */
    public CompletableFuture<Registration> register(ServiceInstance instance) {
        MaintainedRegistration registration = create(instance, Claim.NONE);
        CompletableFuture<Registration> accepted = Futures.forCaller(registration.acceptance(), Function.identity());
        start(new Entry(registration, accepted));
        loop.execute(() -> {
            EventLoop.Timer timer = loop.schedule(
                    options.requestTimeout(), () -> accepted.completeExceptionally(registration.timeoutException()));
            Futures.whenDone(accepted, (done, failure) -> {
                timer.cancel();
                if (failure != null) {
                    loop.execute(registration::closeAsync);
                }
            });
        });
        return accepted;
    }

    /** Registers an instance, whenever the registry accepts it. */
    public Registration announce(ServiceInstance instance, Claim claim) {
        MaintainedRegistration registration = create(instance, claim);
        start(new Entry(registration, CompletableFuture.completedFuture(registration)));
        return registration;
    }

    private MaintainedRegistration create(ServiceInstance instance, Claim claim) {
        ServiceInstance qualified = instance.namespace().isEmpty() ? instance.namespace(options.namespace()) : instance;
        return new MaintainedRegistration(
                Change.register(qualified),
                claim,
                loop,
                blocking,
                session,
                options,
                new Backoff(random, () -> 1),
                callbacks,
                this::remove);
    }

    private void start(Entry entry) {
        InstanceKey key = entry.registration.instance().key();
        Entry before = registrations.get(key);
        if (registrations.merge(key, entry, (current, next) -> current.isOver() ? next : current).registration
                != entry.registration) {
            throw new IllegalStateException(
                    key + " is registered by this client already (expected: one registration of each instance)");
        }
        if (before != null) {
            loop.execute(before.registration::closeAsync);
        }
        loop.execute(entry.registration::start);
    }

    private void remove(MaintainedRegistration registration) {
        registrations.computeIfPresent(
                registration.instance().key(), (key, entry) -> entry.registration == registration ? null : entry);
    }

    /** Ends all registrations. The end of the session deregisters the instances. Called on the event loop. */
    public void clientClosed() {
        List.copyOf(registrations.values()).forEach(entry -> entry.registration.clientClosed());
    }
}
