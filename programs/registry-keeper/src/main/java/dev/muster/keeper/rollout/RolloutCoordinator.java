// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import dev.muster.host.control.Attribution;
import dev.muster.host.control.RefusalException;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.UnitDeployer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Admits one rollout at a time, and none after a shutdown. Confined to the keeper's event loop. */
public final class RolloutCoordinator {
    /**
     * The number of rollouts that are kept, because clients may poll for an outcome after later rollouts have begun.
     */
    private static final int REMEMBERED = 16;

    private final HostUnits units;
    private final StartupManifestLoader startup;
    private final Supplier<CompletableFuture<?>> leaveRegistry;
    private final Map<String, Rollout> rollouts = new LinkedHashMap<>();

    private record Request(String text, Attribution attribution) {}

    /** The last request for each manifest, by its name. */
    private final Map<String, Request> requests = new HashMap<>();

    private Optional<Shutdown> shutdown = Optional.empty();

    /**
     * {@code leaveRegistry} deregisters the keeper during a {@link Shutdown}; its future must complete within a bounded
     * time.
     */
    public RolloutCoordinator(
            HostUnits units, StartupManifestLoader startup, Supplier<CompletableFuture<?>> leaveRegistry) {
        this.units = units;
        this.startup = startup;
        this.leaveRegistry = leaveRegistry;
    }

    /** Whether a rollout, or a change that the previous keeper has begun, is running. */
    public boolean isBusy() {
        return rollouts.values().stream().anyMatch(rollout -> !rollout.isOver())
                || units.all().stream().anyMatch(Unit::isRemoved)
                || deployers().anyMatch(UnitDeployer::isDeploying);
    }

    /** Adds a rollout, and returns its id, which is unique across keepers. */
    public String add(Rollout rollout) {
        if (rollouts.size() == REMEMBERED) {
            rollouts.remove(rollouts.keySet().iterator().next());
        }
        String id = UUID.randomUUID().toString();
        rollouts.put(id, rollout);
        return id;
    }

    /** Records who has asked for a rollout of this manifest. */
    public void requested(Manifest target, Attribution attribution) {
        requests.put(target.name(), new Request(target.source().text(), attribution));
    }

    /** Returns who has asked this keeper process for a rollout of this manifest, if anybody has. */
    public Attribution requesterOf(Manifest manifest) {
        Request request = requests.get(manifest.name());
        return request != null && request.text().equals(manifest.source().text())
                ? request.attribution()
                : Attribution.NONE;
    }

    public Optional<Rollout> find(String id) {
        return Optional.ofNullable(rollouts.get(id));
    }

    /** Returns the outcomes of the unit deployments that have ended since the last call. */
    public List<DeploymentOutcome> takeOutcomes() {
        List<DeploymentOutcome> outcomes = new ArrayList<>();
        rollouts.values().forEach(rollout -> rollout.moveOutcomesTo(outcomes));
        return outcomes;
    }

    /** Lets the running rollout and deployments continue without confirmation by the registry. */
    public void force() {
        rollouts.values().forEach(Rollout::force);
        deployers().forEach(UnitDeployer::force);
    }

    public void cancel() {
        rollouts.values().forEach(Rollout::cancel);
        deployers().forEach(deployer -> deployer.cancel("cancelled by an operator"));
    }

    /** Begins the shutdown, unless it has begun. */
    public Shutdown shutDown() {
        if (shutdown.isEmpty()) {
            rollouts.values().forEach(Rollout::abandon);
            shutdown = Optional.of(new Shutdown(units, leaveRegistry));
        }
        return shutdown.get();
    }

    public boolean isShutDown() {
        return shutdown.isPresent();
    }

    /** Throws a {@link RefusalException} after a shutdown. */
    public void checkMayStart() {
        if (isShutDown()) {
            throw new RefusalException("the keeper has shut down its units and starts none (expected: a restart "
                    + "of the keeper, which starts them)");
        }
    }

    public void tick(Instant now) {
        rollouts.values().forEach(rollout -> rollout.tick(now));
        shutdown.ifPresent(Shutdown::tick);
        if (!isShutDown() && !isBusy()) {
            startup.tick(now);
        }
    }

    private Stream<UnitDeployer> deployers() {
        return units.all().stream().flatMap(unit -> unit.deployer().stream());
    }
}
