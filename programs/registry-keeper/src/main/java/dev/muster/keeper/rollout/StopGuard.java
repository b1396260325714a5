// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import dev.muster.config.ValueParsers;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.OverlapCheck;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.UnitDeployer;
import dev.muster.keeper.unit.deployment.RegistrationPropagation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Decides whether a rollout may touch a running unit without {@code --force}. Confined to the keeper's event loop.
 *
 * <p>If all other copies become unready, drained or in maintenance while the copy that is being replaced runs its
 * command {@code before} or drains, the command fails, and that copy keeps serving. The keeper needs up to a second of
 * the {@code drain} period to notice this. A removal is not cancelled in this way.
 */
final class StopGuard {
    static final Duration REGISTRY_TIMEOUT = Duration.ofSeconds(10);

    private static final String LAST_COPY = "no other copy would serve: they are not ready, drained or in maintenance";

    /** Whether the unit may be stopped: undecided, allowed or refused. */
    sealed interface Verdict {}

    record Undecided() implements Verdict {}

    record Allowed() implements Verdict {}

    record Refused(String reason) implements Verdict {}

    private final HostUnits units;
    private final Unit unit;
    private final boolean overlaps;
    private final CompletableFuture<Optional<String>> check;
    private final Instant deadline;

    /** The other copies, at least one of which must serve while this unit is down; empty if that is not required. */
    private List<Unit> standIns = List.of();

    /** {@code next} is empty for a removal. */
    StopGuard(HostUnits units, Unit unit, Optional<Manifest> next, Instant now) {
        this.units = units;
        this.unit = unit;
        this.overlaps = next.filter(manifest -> OverlapCheck.obstacle(
                                unit.deployer().orElseThrow().deployed(), manifest)
                        .isEmpty())
                .isPresent();
        this.check = next.filter(manifest -> !overlaps && unit.isReady())
                .map(manifest -> unit.deployer().orElseThrow().check(manifest))
                .orElse(CompletableFuture.completedFuture(Optional.empty()));
        this.deadline = now.plus(REGISTRY_TIMEOUT);
    }

    /**
     * Returns whether the unit may be stopped; the caller polls while that is undecided. A refused registration or
     * route does not block a replacement with overlap, because the new process may resolve it.
     */
    Verdict poll(Instant now) {
        RegistrationPropagation own = unit.publication();
        List<Unit> others = overlaps || !unit.isReady()
                ? List.of()
                : units.named(unit.manifest().name()).stream()
                        .filter(copy -> copy != unit && !units.isUndefined(copy))
                        .toList();
        List<RegistrationPropagation> ofOthers =
                others.stream().filter(Unit::isReady).map(Unit::publication).toList();
        boolean isLast =
                !others.isEmpty() && own.isOffered() && ofOthers.stream().noneMatch(RegistrationPropagation::isOffered);
        Optional<RegistrationPropagation> pending = Stream.concat(
                        Stream.of(own), ofOthers.stream().filter(each -> isLast))
                .filter(RegistrationPropagation::isPending)
                .findFirst();
        if (pending.isPresent()) {
            return !now.isAfter(deadline)
                    ? new Undecided()
                    : new Refused(pending.get().text() + " gave no confirmation within "
                            + ValueParsers.text(REGISTRY_TIMEOUT) + ", so callers would not learn of a change");
        }
        if (!check.isDone()) {
            return new Undecided();
        }
        standIns = own.isOffered() ? others : List.of();
        return check.join()
                .or(() -> Optional.of(own.text()).filter(text -> own.isRefused() && !overlaps))
                .or(() -> Optional.of(LAST_COPY).filter(text -> isLast))
                .<Verdict>map(Refused::new)
                .orElseGet(Allowed::new);
    }

    /**
     * Cancels the deployment if the other copies stop serving before the old process is stopped. This covers
     * maintenance of the other copies that begins before the registry shows this unit as draining, and so counts on
     * this unit to serve. Maintenance that begins later sees the drain, and has its own check for the last serving
     * instance.
     */
    void watch() {
        UnitDeployer deployer = unit.deployer().orElse(null);
        if (deployer != null
                && !standIns.isEmpty()
                && deployer.canKeepOldProcess()
                && standIns.stream()
                        .filter(Unit::isReady)
                        .map(Unit::publication)
                        .noneMatch(other -> other.isOffered() || other.isPending())) {
            standIns = List.of();
            deployer.cancel(LAST_COPY);
        }
    }
}
