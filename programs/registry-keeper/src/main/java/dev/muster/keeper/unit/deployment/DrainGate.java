// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.deployment;

import dev.muster.keeper.unit.lifecycle.UnitProcess;
import dev.muster.keeper.unit.replacement.Replacement;
import dev.muster.keeper.unit.replacement.UnitProcesses;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the drain period of a replaced process begins: once neither the registry nor a route of this host sends
 * calls to it. No I/O; not thread-safe.
 */
final class DrainGate {
    /**
     * Maximum wait for the confirmation that a process gets no more calls, in two urgent cases: the operator forces the
     * change, or the process has had a memory error and only the routes have yet to confirm.
     */
    private static final Duration SHORT_WAIT = Duration.ofSeconds(5);

    /**
     * Maximum wait for confirmation in a deployment without overlap. The deployment then fails, having started nothing.
     */
    private static final Duration LONG_WAIT = Duration.ofSeconds(15);

    private final UnitProcesses processes;
    private boolean isForced;

    /**
     * The new process to which the registry or a proxy refused to switch. Its own drain need not wait for confirmation.
     */
    private @Nullable UnitProcess refused;

    DrainGate(UnitProcesses processes) {
        this.processes = processes;
    }

    /** Whether an operator has forced the change, accepting that calls may fail. */
    boolean isForced() {
        return isForced;
    }

    void force(boolean forced) {
        isForced = forced;
    }

    boolean isPending() {
        return processes.all().stream().anyMatch(UnitProcess::isStillListed);
    }

    void published(RegistrationPropagation publication, Instant now) {
        processes.all().stream()
                .filter(UnitProcess::isStillListed)
                .toList()
                .forEach(process -> decide(process, publication, now));
    }

    private void decide(UnitProcess process, RegistrationPropagation publication, Instant now) {
        Duration waited = Duration.between(process.since(), now);
        Optional<String> failure = processes
                .replacement()
                .filter(running -> !isForced && running.old() == process && running.isDeployment())
                .flatMap(running -> failure(running, publication, waited));
        boolean isUrgent = isForced
                || (processes.isHealing(process) && publication.state() == RegistrationPropagation.State.AWAITS_ROUTES);
        if (failure.isPresent()) {
            refused = processes.serving() == process ? null : processes.serving();
            processes.abort(failure.get(), now);
        } else if (publication.isConfirmed()
                || (publication.isRefused() && (process == refused || processes.isHealing(process)))
                || (isUrgent && waited.compareTo(SHORT_WAIT) >= 0)) {
            process.unlisted(now);
        }
    }

    /**
     * Returns why the deployment must be aborted, if it must. With overlap there is no timeout: while the switch is
     * unconfirmed, callers may depend on either process, so both keep running.
     */
    private static Optional<String> failure(Replacement running, RegistrationPropagation publication, Duration waited) {
        return switch (publication.state()) {
            case DONE, HIDDEN -> Optional.empty();
            case REFUSED_BY_PROXY, REFUSED_BY_REGISTRY -> Optional.of(publication.text());
            case AWAITS_REGISTRY, AWAITS_ROUTES ->
                Optional.of(publication.text() + " did not confirm the drain")
                        .filter(text -> !running.overlaps() && waited.compareTo(LONG_WAIT) >= 0);
        };
    }
}
