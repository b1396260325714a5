// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * An instance that this client keeps registered. Thread-safe.
 *
 * <p>The client registers the instance again after the loss of the leader, of the session or of the whole cluster, with
 * all updates made since. It stops when the registration is closed, or {@link State#FENCED} because a newer process has
 * registered the same instance.
 *
 * <p>An instance that an operator deregisters returns at once. To keep
 * calls away from a running instance, set its status to {@link InstanceStatus#DRAINING}.
 */
public interface Registration extends AutoCloseable {
    /** Returns the instance with all updates, including those that the registry has not accepted yet. */
    ServiceInstance instance();

    /** Returns the current state. */
    State state();

    /** Returns the last incarnation that the registry assigned to this instance; 0 before the first acceptance. */
    long incarnation();

    /**
     * Returns a text with which another process can continue this registration, see
     * {@link MusterClient#announce(ServiceInstance, String)}. Store it to keep the incarnation across a restart. It
     * contains no spaces, and is empty before the first acceptance.
     */
    String claim();

    /**
     * Returns why the instance is not registered, or may not be: why the last attempt failed, why the registry refuses the
     * client, or that no renewal has succeeded for nine tenths of the session's ttl. The state can then still be
     * {@link State#REGISTERED}. Empty while the instance is certainly registered, and during a first attempt of the usual length.
     */
    Optional<MusterException> problem();

    /**
     * Updates the instance. Blocks until the registry has accepted the update.
     *
     * @throws MusterException if the registry refuses the update, which is then discarded. With fate
     *     {@link MusterException.Fate#UNKNOWN} there was no answer within the request timeout: the client keeps the
     *     update and sends it again if the instance has to be registered again
     * @throws IllegalArgumentException if the new weight is 0
     */
    void update(InstanceUpdate update);

    /** Asynchronous form of {@link #update}. */
    CompletableFuture<Void> updateAsync(InstanceUpdate update);

    /**
     * Replaces all values of the instance in one step, also its endpoints and its version. The incarnation stays, and so do a drain and
     * other overrides of operators. Returns at once: the state is {@link State#REGISTERING} until the registry has accepted the values,
     * and the former ones stay listed meanwhile. Unanswered updates end with an unknown outcome. Has no effect in a final state.
     *
     * @throws IllegalArgumentException if the instance has another key, or the weight 0
     */
    void replace(ServiceInstance instance);

    /** Changes the status of the instance; see {@link #update}. */
    default void status(InstanceStatus status) {
        update(InstanceUpdate.none().status(status));
    }

    /**
     * Adds a listener for the state. It receives the current state and then each change. A slow listener may miss
     * intermediate states, but always receives the latest.
     *
     * @return a subscription; close it to remove the listener
     */
    Subscription onState(Consumer<State> listener);

    /**
     * Takes the instance out of service without failed calls: sets its status to {@link InstanceStatus#DRAINING}, so that
     * callers stop selecting it, waits for the given time, and deregisters it. Call this in a shutdown hook, before the
     * server stops accepting requests. Callers that use views learn the status within milliseconds; 2 s are enough for most
     * others.
     *
     * <p>If the instance is not registered at the moment, for example because no node is reachable, this method does not
     * wait for the notice. It waits at most 2 s for the deregistration, which then continues in the background. It never throws a {@link MusterException}.
     *
     * @param notice the time between the new status and the end of the registration
     */
    default void drain(Duration notice) {
        drainAsync(notice).join();
    }

    /** Asynchronous form of {@link #drain}. */
    CompletableFuture<Void> drainAsync(Duration notice);

    /**
     * Deregisters the instance. Waits for the registry at most for the request timeout. If there is no answer, the
     * instance is deregistered as soon as the registry is reachable, or when the lease of the session expires. Calling
     * this method again has no effect.
     */
    @Override
    void close();

    /** The state of a registration. */
    enum State {
        /**
         * Not registered, as far as this process knows. The client is registering the instance, for the first time or
         * again. {@link Registration#problem} says why this fails, for example because the token has expired, or because only
         * nodes of another cluster answer.
         */
        REGISTERING,
        /** Accepted by the registry, and not known to be lost. */
        REGISTERED,
        /** Refused at the first attempt, for a reason that a retry cannot change. Final. */
        REFUSED,
        /** A newer process has registered the same instance. This process is outdated and should stop. Final. */
        FENCED,
        /** Closed by the application. Final. */
        CLOSED;

        /** Returns whether the state can no longer change. */
        public boolean isFinal() {
            return this == REFUSED || this == FENCED || this == CLOSED;
        }
    }
}
