// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.registration;

import dev.muster.client.Change;
import dev.muster.client.ClientOptions;
import dev.muster.client.InstanceKey;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.client.internal.loop.Backoff;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.session.ClientSession;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The registrations of a client, at most one for each instance. Thread-safe. */
public final class GrpcRegistrations {
    private final ClientOptions options;
    private final RestartingLoop loop;
    private final BlockingCalls blocking;
    private final Supplier<ClientSession> session;
    private final RandomGenerator random;
    private final Executor callbacks;
    private final ConcurrentMap<InstanceKey, MaintainedRegistration> registrations = new ConcurrentHashMap<>();

    public GrpcRegistrations(
            ClientOptions options,
            RestartingLoop loop,
            BlockingCalls blocking,
            Supplier<ClientSession> session,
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
        MaintainedRegistration registration = create(instance, IncarnationClaim.NONE);
        start(registration, registration::startWithTimeout);
        return registration.acceptance();
    }

    /** Registers an instance in the background, without a timeout. */
    public Registration announce(ServiceInstance instance, IncarnationClaim claim) {
        MaintainedRegistration registration = create(instance, claim);
        start(registration, registration::start);
        return registration;
    }

    private MaintainedRegistration create(ServiceInstance instance, IncarnationClaim claim) {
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

    private void start(MaintainedRegistration registration, Runnable command) {
        InstanceKey key = registration.instance().key();
        MaintainedRegistration before = registrations.get(key);
        if (registrations.merge(key, registration, (current, next) -> current.isOver() ? next : current)
                != registration) {
            throw new IllegalStateException(
                    key + " is registered by this client already (expected: one registration of each instance)");
        }
        try {
            if (before != null) {
                loop.submit(before::closeAsync);
            }
            loop.submit(command);
        } catch (OutOfMemoryError e) {
            // Roll back, because the caller gets no registration and may try again.
            registrations.remove(key, registration);
            throw e;
        }
    }

    private void remove(MaintainedRegistration registration) {
        registrations.remove(registration.instance().key(), registration);
    }

    /** Ends all registrations. The end of the session deregisters the instances. Called on the event loop. */
    public void clientClosed() {
        List.copyOf(registrations.values()).forEach(MaintainedRegistration::clientClosed);
    }
}
