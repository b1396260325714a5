// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.host.control.RefusalException;
import dev.muster.host.control.UnitStatus;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.unit.context.KeeperContext;
import dev.muster.keeper.unit.deployment.RegistrationPropagation;
import dev.muster.keeper.unit.lifecycle.ManifestOrigin;
import dev.muster.keeper.unit.probing.ProbeReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A program that the keeper supervises, as defined by a manifest. A command that the unit cannot carry out throws a
 * {@link RefusalException} with a text for the operator. Confined to the keeper's event loop.
 */
public sealed interface Unit extends AutoCloseable permits UnitKeeper, ExternalUnit {
    /**
     * Suffix of the unit name under which the keeper takes over the second instance that keepers up to release 0.5.0
     * registered during a replacement. That instance is deregistered as soon as the registry has accepted the takeover.
     */
    String SECOND_INSTANCE = "+2";

    /** Continues with the state that the previous keeper process stored. */
    static Unit resume(
            Manifest manifest, ManifestOrigin origin, KeeperContext context, KeeperContext.RegistryAccess registry)
            throws IOException {
        return manifest.hasProcess()
                ? UnitKeeper.resume(manifest, origin, context, registry)
                : new ExternalUnit(manifest, context, registry);
    }

    /** The manifest in force. */
    Manifest manifest();

    default String unit() {
        return manifest().unit();
    }

    /** Whether units that depend on this one may start: it is ready, stopped or given up. */
    boolean isReadyOrEnded();

    boolean isReady();

    /** Whether no operator has stopped the unit. */
    boolean isWanted();

    /** Whether nothing of the unit runs or is listed. */
    boolean isDown();

    /** Whether callers may still be sent to a unit that is being stopped. */
    boolean isDraining();

    boolean isRemoved();

    /**
     * Whether the registry and the local proxies have confirmed the unit's current registration. Meant to be polled.
     */
    RegistrationPropagation publication();

    /** The deployment operations of the unit; empty for a unit without a process. */
    Optional<UnitDeployer> deployer();

    /** Why the last change of the unit's state is not on the disk; empty if it is. */
    Optional<String> storageProblem();

    /** The secret values that must be masked in all output. */
    List<String> secrets();

    /** The probe results of the serving program. */
    ProbeReport probes();

    /** The ports of the serving program, by endpoint. */
    Map<String, Integer> ports();

    /** The status for the control socket. */
    UnitStatus status();

    /** The maximum time from a stop command to the end of the process. */
    Duration maxStopTime();

    /** The maximum time from a restart command until the next process is ready. */
    Duration maxRestartTime();

    /** The start number of the process that will run once all pending commands have been carried out. */
    long wantedStart();

    /** The log file of the unit's own process. */
    Path log();

    /**
     * Polls and probes the processes and executes all due actions. Called periodically.
     *
     * @param mayStart whether all units that this one depends on are ready
     */
    void tick(boolean mayStart);

    /** Runs the check command and then the reload command. The future returns a message about the outcome. */
    CompletableFuture<String> reload();

    /**
     * Stores the claim, the token with which the next keeper continues a registration, after the registry has accepted
     * the registration for this start number.
     */
    void registered(long start, String newClaim);

    /** Records that the unit is not registered, for a reason that does not resolve itself. */
    void notRegistered(long start, String reason);

    void start();

    /** Stops the unit until an operator starts it. */
    void stop();

    void restart();

    /** Drains the unit, and starts no process until the keeper is restarted. */
    void suspend();

    /** Stops a unit after {@link #suspend}. */
    void halt();

    /** Stops the unit once the registry and the routes no longer send calls to it. The keeper then forgets the unit. */
    void remove();

    /** Suspends the supervision until this time. */
    void pause(Instant until);

    /** Discards the memory sizes that were raised after memory errors. Takes effect at the next start. */
    void resetMemory();

    /** Stops the supervision. Processes continue to run. */
    @Override
    void close();
}
