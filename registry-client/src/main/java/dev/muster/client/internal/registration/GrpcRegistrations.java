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
import dev.muster.client.internal.session.Session;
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
    private final Session session;
    private final RandomGenerator random;
    private final Executor callbacks;
    private final ConcurrentMap<InstanceKey, MaintainedRegistration> registrations = new ConcurrentHashMap<>();

    public GrpcRegistrations(
            ClientOptions options,
            EventLoop loop,
            BlockingCalls blocking,
            Session session,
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
        loop.execute(() -> {
            registration.start();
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
        loop.execute(registration::start);
        return registration;
    }

    private MaintainedRegistration create(ServiceInstance instance, Claim claim) {
        ServiceInstance qualified = instance.namespace().isEmpty() ? instance.namespace(options.namespace()) : instance;
        MaintainedRegistration created = new MaintainedRegistration(
                Change.register(qualified),
                claim,
                loop,
                blocking,
                session,
                options,
                new Backoff(random, () -> 1),
                callbacks,
                this::remove);
        MaintainedRegistration current = registrations.compute(
                qualified.key(),
                (key, before) -> before == null || before.state().isFinal() ? created : before);
        if (current != created) {
            throw new IllegalStateException(qualified.key()
                    + " is registered by this client already (expected: one registration of each instance)");
        }
        return created;
    }

    private void remove(MaintainedRegistration registration) {
        registrations.remove(registration.instance().key(), registration);
    }

    /** Ends all registrations. The end of the session deregisters the instances. Called on the event loop. */
    public void clientClosed() {
        List.copyOf(registrations.values()).forEach(MaintainedRegistration::clientClosed);
    }
}
