// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;

/**
 * Registers the application while it accepts traffic. When the application stops, its registration ends before its servers
 * do: callers first learn that it drains, and have sent their last requests when the web server begins to shut down.
 * Thread-safe.
 */
public final class ApplicationRegistration
        implements SmartLifecycle, ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicationRegistration.class);

    private final MusterClient client;
    private final OwnInstance self;
    private final MusterProperties.Discovery settings;
    private final ApplicationEventPublisher publisher;
    private final Duration retryPause;
    private final boolean isLeftToKeeper;
    /** The status that follows from the application's health. It applies while the requested status is {@code UP}. */
    private InstanceStatus health;
    /** The status that readiness or an operator has set last. With {@code UP}, the health decides. */
    private InstanceStatus requested = InstanceStatus.UP;

    private CompletableFuture<Void> lastUpdate = CompletableFuture.completedFuture(null);
    private InstanceStatus shownBeforeUpdate = InstanceStatus.UP;

    private @Nullable Registration registration;
    private volatile boolean ready;
    private volatile boolean running;

    /**
     * Creates the object without registering the application yet.
     *
     * @param publisher receives the {@link Registration} as an event each time when the registry has accepted it
     * @param retryPause how long to wait before trying again after the registry has refused the instance
     */
    ApplicationRegistration(
            MusterClient client,
            OwnInstance self,
            MusterProperties.Discovery settings,
            ApplicationEventPublisher publisher,
            Duration retryPause) {
        this.client = client;
        this.self = self;
        this.settings = settings;
        this.publisher = publisher;
        this.retryPause = retryPause;
        this.health = settings.health() ? InstanceStatus.STARTING : InstanceStatus.UP;
        this.isLeftToKeeper = self.isLeftToKeeper();
        if (isLeftToKeeper) {
            LOG.info(
                    "the keeper lists this process as {} with the values of its manifest, so the starter does not register"
                            + " it; muster.discovery.register=true adds a second instance",
                    self.service());
        } else if (self.isRegistered() && self.isListedByKeeper()) {
            LOG.warn(
                    "both the keeper and the starter register this process as {}, so it also gets calls while the keeper tries"
                            + " or drains it; remove muster.discovery.register=true",
                    self.service());
        }
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
        ready = event.getState() == ReadinessState.ACCEPTING_TRAFFIC;
        if (!self.isRegistered()) {
            return;
        }
        if (ready) {
            register();
        } else {
            report(InstanceStatus.DRAINING);
        }
    }

    /** Registers the application, or reports that it serves again. */
    public synchronized void register() {
        if (registration != null && registration.state() != Registration.State.REFUSED) {
            report(InstanceStatus.UP);
        } else {
            requested = InstanceStatus.UP;
            announce();
        }
    }

    private void announce() {
        Optional<ServiceInstance> instance = self.find().map(found -> found.status(status()));
        if (instance.isEmpty()) {
            LOG.warn("not registered: the application has no embedded server; set muster.discovery.port if it runs in"
                    + " another server, or muster.discovery.register=false if it only calls others");
            return;
        }
        Registration created = settings.failFast() ? client.register(instance.get()) : client.announce(instance.get());
        registration = created;
        var unused = created.onState(state -> follow(created, state));
    }

    private void follow(Registration followed, Registration.State state) {
        if (state == Registration.State.REGISTERED) {
            publisher.publishEvent(followed);
        } else if (state == Registration.State.REFUSED && !isInvalid(followed)) {
            LOG.warn(
                    "the registry refused this application; trying again in {} s, because its permissions may change",
                    retryPause.toSeconds());
            CompletableFuture.delayedExecutor(retryPause.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(() -> announceAgain(followed));
        }
    }

    /** Returns whether the instance was refused as invalid. A retry is then useless, because the registry would refuse it each time. */
    private static boolean isInvalid(Registration refused) {
        return refused.problem()
                .filter(problem -> problem.reason() == MusterException.Reason.INVALID)
                .isPresent();
    }

    @SuppressWarnings("ReferenceEquality") // Justification: only the current registration counts.
    private synchronized void announceAgain(Registration refused) {
        if (registration == refused) {
            announce();
        }
    }

    /**
     * Sets the status that follows from the health of the application. Does not overwrite a status that was set on the registration by
     * other means in the meantime.
     */
    synchronized void setHealth(InstanceStatus status) {
        InstanceStatus before = status();
        health = status;
        if (status() == before || registration == null) {
            return;
        }
        // While an update is in flight, the registration may still show the status from before it.
        boolean sending = !lastUpdate.isDone();
        InstanceStatus shown = registration.instance().status();
        if (shown == before || (sending && shown == shownBeforeUpdate)) {
            sendStatus();
        }
    }

    /**
     * Changes the status of the registered instance. {@code UP} applies only while the application is healthy. Has no effect
     * without a registration.
     */
    public synchronized void report(InstanceStatus status) {
        if (isLeftToKeeper && registration == null) {
            LOG.warn(
                    "the status {} has no effect, because the keeper lists this process; use 'muster maintenance start',"
                            + " or let the probe ready fail",
                    status);
        }
        requested = status;
        sendStatus();
    }

    private InstanceStatus status() {
        return requested == InstanceStatus.UP ? health : requested;
    }

    private void sendStatus() {
        if (registration != null && !registration.state().isFinal()) {
            shownBeforeUpdate = registration.instance().status();
            lastUpdate = registration.updateAsync(InstanceUpdate.none().status(status()));
        }
    }

    /** Returns the current registration; empty before the application accepts traffic. */
    public synchronized Optional<Registration> current() {
        return Optional.ofNullable(registration);
    }

    /**
     * Returns the state to display for an application without a {@linkplain #current registration}: {@code BY_KEEPER} or
     * {@code UNREGISTERED}.
     */
    public String withoutRegistration() {
        return isLeftToKeeper ? "BY_KEEPER" : "UNREGISTERED";
    }

    /**
     * Returns whether the application is listed in the registry, as far as it knows. If the registration is left to a keeper, a
     * running and ready application counts as listed.
     */
    boolean isListed() {
        return current()
                .map(own -> own.state() == Registration.State.REGISTERED)
                .orElse(isLeftToKeeper && ready && running);
    }

    /** Drains the application and ends its registration. */
    public synchronized CompletableFuture<Void> deregister() {
        Registration ending = registration;
        registration = null;
        return ending == null ? CompletableFuture.completedFuture(null) : ending.drainAsync(settings.drain());
    }

    /**
     * Registers the application again when a stopped context is restarted. Its readiness has not changed then, so no readiness event
     * triggers the registration. At the first start, that event follows later and registers the application.
     */
    @Override
    public void start() {
        running = true;
        if (ready && self.isRegistered()) {
            register();
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Returns the highest phase, which starts last, after the web server, and stops first. */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE;
    }

    @Override
    public void stop() {
        stop(() -> {});
    }

    @Override
    public void stop(Runnable callback) {
        running = false;
        var unused = deregister().whenComplete((nothing, failure) -> callback.run());
    }
}
