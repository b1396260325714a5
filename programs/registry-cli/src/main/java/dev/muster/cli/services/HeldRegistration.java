// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ClusterAvailability;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.Output;
import dev.muster.cli.output.WriteView;
import dev.muster.client.InstanceKey;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.Registration;
import dev.muster.client.Registration.State;
import dev.muster.client.ServiceInstance;
import dev.muster.client.Subscription;
import dev.muster.host.Deadline;
import dev.muster.host.StopSignal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Implements {@code muster services register --hold}: keeps an instance registered while the command runs. The client
 * registers it again after the loss of a node or a session. The instance is deregistered when the user stops the
 * command. Not thread-safe.
 */
final class HeldRegistration {
    static final Duration DEFAULT_TTL = Duration.ofSeconds(10);

    private final Context context;
    private final MusterClient client;
    private final Output output;
    private boolean registeringAgain;

    HeldRegistration(Context context, MusterClient client) {
        this.context = context;
        this.client = client;
        this.output = context.output();
    }

    /**
     * Registers the instance. Returns after the deregistration.
     *
     * @throws CliException if another process has taken over the registration, or the registry refuses it
     */
    ExitCode run(ServiceInstance instance) {
        InstanceKey key = InstanceKey.of(context.settings().namespaceOrDefault(), instance.service(), instance.id());
        CompletableFuture<State> end = new CompletableFuture<>();
        ClusterAvailability.requireFittingTls(context.settings(), client);
        boolean confirmed;
        try (Registration registration = client.register(instance)) {
            printRegistered(key, registration.incarnation());
            Subscription states = registration.onState(state -> onStateChange(key, state, end));
            context.stop().await(end, StopSignal.UNLIMITED);
            states.close();
            if (end.isDone()) {
                throw endException(key, registration, end.join());
            }
            confirmed = deregister(registration);
        }
        output.printMessage(
                confirmed
                        ? "deregistered " + key
                        : "no node has confirmed the deregistration of " + key
                                + "; the instance is removed at the latest when its lease expires");
        return ExitCode.OK;
    }

    /**
     * Deregisters the instance, and returns whether a node has confirmed that. This needs checks of its own, because
     * {@link Registration#close} also returns normally without a session, or after the timeout.
     */
    private boolean deregister(Registration registration) {
        boolean registered = registration.state() == State.REGISTERED;
        Deadline deadline = context.deadline(context.settings().timeout());
        registration.close();
        return registered && client.problem().isEmpty() && !deadline.isExpired() && isGone(registration);
    }

    /** Confirms the deregistration with a lookup, because the client reports a lost connection only after a second. */
    private boolean isGone(Registration registration) {
        try {
            return client.lookup(registration.instance().service()).instances().stream()
                    .noneMatch(listed -> listed.listing().incarnation() == registration.incarnation());
        } catch (MusterException e) {
            // A node that refuses the lookup, for example for lack of a permission, is still reachable.
            return e.reason() != MusterException.Reason.UNAVAILABLE;
        }
    }

    private void printRegistered(InstanceKey key, long incarnation) {
        String number = Long.toUnsignedString(incarnation);
        output.result(
                "registered " + key + ": incarnation " + number,
                List.of(number),
                () -> WriteView.held(key, incarnation));
        output.printMessage("holding " + key + " until Ctrl-C");
    }

    private void onStateChange(InstanceKey key, State state, CompletableFuture<State> end) {
        switch (state) {
            case REGISTERING -> output.printMessage(key + " is not registered any more; registering it again");
            case REGISTERED -> {
                if (registeringAgain) {
                    output.printMessage("registered " + key + " again");
                }
            }
            case REFUSED, FENCED, CLOSED -> end.complete(state);
        }
        registeringAgain = state == State.REGISTERING;
    }

    private static CliException endException(InstanceKey key, Registration registration, State state) {
        String why = registration.problem().map(MusterException::detail).orElse("");
        return new CliException(
                ExitCode.REFUSED,
                state == State.FENCED
                        ? key + " was registered by another process, which has replaced this one: stop the program"
                                + " behind this one [FENCED]"
                        : key + " is no longer registered: " + why + " [" + state + "]");
    }
}
