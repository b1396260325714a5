// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import dev.muster.client.InstanceUpdate;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.check.Patience;
import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Periods;
import dev.muster.testing.history.RegistrationHistory;
import dev.muster.testing.history.Span;
import java.time.Duration;

/** Keeps an instance registered. Now and then it updates the instance, or drains it and registers another one. Not thread-safe. */
final class Registrant {
    private final ClientProcess process;
    private final String service;
    private final int number;
    private final Periods.Recorder registered = new Periods.Recorder();
    private final long from;
    private long until = Span.OPEN;
    private boolean wasRegistered;
    /** The last moment at which the instance was listed, or its registration told why not. */
    private long explained;

    private int secondsListedAfterClose;

    private Registrant(ClientProcess process, String service, int number) {
        this.process = process;
        this.service = service;
        this.number = number;
        this.from = process.now();
        this.explained = from;
    }

    /** A service with few instances has no expiry budget, so each application has its own. */
    static void start(ClientProcess process, String service) {
        process.after(process.millis(0, 1_000), () -> new Registrant(process, service, 1).register());
    }

    private void register() {
        String id = process.name() + "-" + number;
        Registration registration =
                process.client.announce(ServiceInstance.of(service, id).endpoint("grpc", "10.0.0.1", 8080));
        var _ = registration.onState(state -> stateChanged(id, state));
        Observations observations = process.stage.observations;
        observations.registrations.add(() -> new RegistrationHistory(
                process.name(),
                service + "/" + id,
                process.options.sessionTtl(),
                new Span(from, until),
                registered.until(process.now())));
        observations.addSampler(() -> {
            boolean running = until == Span.OPEN && !process.isKilled();
            registered.set(running && registration.state() == Registration.State.REGISTERED, process.now());
            if (running) {
                checkProblem(registration);
            }
            return running;
        });
        changeLater(registration);
    }

    /** Checks that an instance is not missing in silence, whatever faults there are. A replaced cluster may still list it. */
    private void checkProblem(Registration registration) {
        if (registration.state().isFinal()) {
            return;
        }
        process.checkRestartIsReported("a registration", registration.problem());
        Truth truth = process.stage.truth;
        String id = registration.instance().id();
        if (registration.problem().isPresent()
                || truth.newestEpoch() > 0
                || truth.listed().stream()
                        .anyMatch(instance -> instance.key().id().equals(id))) {
            explained = process.now();
        } else if (process.now() - explained > process.options.sessionTtl().toNanos()) {
            process.violated(
                    Guarantee.FALSE_STATES,
                    id + " is not listed, and has had no problem since " + Span.seconds(explained));
            explained = process.now();
        }
    }

    /** Checks that the instance of a closed registration leaves the list, unless a restore has brought it back. Returns whether to go on. */
    private boolean checkRemoval(Registration closed) {
        Truth truth = process.stage.truth;
        boolean isListed = truth.listed().stream()
                .anyMatch(
                        instance -> instance.key().id().equals(closed.instance().id()) && !truth.isRestored(instance));
        if (isListed
                && process.isAwake()
                && !process.isClosed()
                && process.client.problem().isEmpty()) {
            secondsListedAfterClose++;
        }
        if (secondsListedAfterClose > Patience.RECOVERY.toSeconds()) {
            process.violated(Guarantee.PROGRESS, closed.instance().id() + " is closed and still listed");
            return false;
        }
        return !process.isKilled();
    }

    private void stateChanged(String id, Registration.State state) {
        if (state == Registration.State.REGISTERED) {
            process.note(wasRegistered ? Occurrence.REGISTERED_AGAIN : Occurrence.REGISTERED, id);
            wasRegistered = true;
        } else {
            process.trace(id + " is " + state);
        }
    }

    private void changeLater(Registration registration) {
        process.beginAfter(process.seconds(5, 40), () -> {
            if (process.chance(75)) {
                InstanceUpdate update =
                        InstanceUpdate.none().weight(process.random().nextInt(1, 1_000));
                process.when(registration.updateAsync(update), (nothing, failure) -> changeLater(registration));
            } else {
                until = process.now();
                process.stage.observations.addSampler(() -> checkRemoval(registration));
                process.note(
                        Occurrence.REGISTRATION_CLOSED, registration.instance().id());
                process.when(
                        registration.drainAsync(process.millis(0, 2_000)),
                        (nothing, failure) -> process.after(
                                Duration.ZERO, () -> new Registrant(process, service, number + 1).register()));
            }
        });
    }
}
