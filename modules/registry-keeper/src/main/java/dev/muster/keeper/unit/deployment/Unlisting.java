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
 * Decides when the drain of a replaced process begins: when neither the list nor a route of this host leads to it any more. No I/O; not
 * thread-safe.
 */
final class Unlisting {
    /** How long a sick process, or an operator who insists, waits for callers to be told. */
    private static final Duration SHORT_WAIT = Duration.ofSeconds(5);

    /** After this time, a deployment that has started nothing yet is given up. */
    private static final Duration LONG_WAIT = Duration.ofSeconds(15);

    private final UnitProcesses processes;
    private boolean isForced;

    /** The process to which callers were to be sent when that was refused. */
    private @Nullable UnitProcess refused;

    Unlisting(UnitProcesses processes) {
        this.processes = processes;
    }

    /** Whether an operator accepts failed calls. */
    boolean isForced() {
        return isForced;
    }

    void force(boolean forced) {
        isForced = forced;
    }

    boolean isPending() {
        return processes.all().stream().anyMatch(UnitProcess::isStillListed);
    }

    void published(Publication publication, Instant now) {
        processes.all().stream()
                .filter(UnitProcess::isStillListed)
                .toList()
                .forEach(process -> decide(process, publication, now));
    }

    private void decide(UnitProcess process, Publication publication, Instant now) {
        Duration waited = Duration.between(process.since(), now);
        Optional<String> failure = processes
                .replacement()
                .filter(running -> !isForced && running.old() == process && running.isDeployment())
                .flatMap(running -> failure(running, publication, waited));
        boolean isUrgent =
                isForced || (processes.isHealing(process) && publication.state() == Publication.State.AWAITS_ROUTES);
        if (failure.isPresent()) {
            refused = processes.serving() == process ? null : processes.serving();
            processes.abort(failure.get(), now);
        } else if (publication.isConfirmed()
                || (publication.isRefused() && (process == refused || processes.isHealing(process)))
                || (isUrgent && waited.compareTo(SHORT_WAIT) >= 0)) {
            process.unlisted(now);
        }
    }

    /** After a switch with an unknown outcome, callers may depend on either process, so both stay. */
    private static Optional<String> failure(Replacement running, Publication publication, Duration waited) {
        return switch (publication.state()) {
            case DONE, HIDDEN -> Optional.empty();
            case REFUSED_BY_PROXY, REFUSED_BY_REGISTRY -> Optional.of(publication.text());
            case AWAITS_REGISTRY, AWAITS_ROUTES ->
                Optional.of(publication.text() + " did not confirm the drain")
                        .filter(text -> !running.overlaps() && waited.compareTo(LONG_WAIT) >= 0);
        };
    }
}
