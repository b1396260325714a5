// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.probing;

import dev.muster.config.check.CheckProblem;
import dev.muster.host.probe.ProbeOutcome;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifest.Probe;
import dev.muster.keeper.manifest.Manifest.Target;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.context.KeeperContext;
import dev.muster.keeper.unit.lifecycle.FreshProbeRequirement;
import dev.muster.keeper.unit.lifecycle.Phase;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Probes the readiness and liveness of one process at the intervals of its manifest. Without probes in the
 * manifest, only a stopped process (SIGSTOP) counts as hung. Confined to the keeper's event loop.
 */
public final class UnitProbes {
    private static final Probe NOT_STOPPED =
            new Probe(new Target.Exec(List.of()), Duration.ofMillis(500), Duration.ofSeconds(1), 2, 3);

    private static final ProbeOutcome SUSPENDED = new ProbeOutcome.Failed(new CheckProblem("the process is suspended"));

    private final Manifest manifest;
    private final KeeperContext context;
    private final Consumer<ProcessBuilder> setup;
    private final Optional<Probe> startProbe;

    /**
     * The probe while starting. Separate from {@link #ready}, because failures during the start must not count once the
     * process is ready.
     */
    private final PeriodicProbe started;

    private final PeriodicProbe ready;
    private final PeriodicProbe alive;
    private final PeriodicProbe proving;

    /** Receives the results. */
    public interface Listener {
        /** Whether the process accepts requests, after applying the failure threshold. */
        void ready(boolean ready);

        /** One run of the probe that decides about readiness has failed. */
        void failed(String problem);

        /** One run of the probe {@code ready} has ended. Follows the other calls for that run. */
        void readinessProbed(PeriodicProbe.Result result);

        /** One run of the probe {@code alive} has ended. */
        void livenessProbed(PeriodicProbe.Result result);

        /** The process has failed its liveness probes; {@code problem} is that of the last run. */
        void hung(String reason, Optional<String> problem);

        /** Whether the keeper itself is pausing the process, in which case a failed probe does not indicate a hang. */
        boolean isPausedByKeeper();
    }

    public UnitProbes(Manifest manifest, Consumer<ProcessBuilder> setup, KeeperContext context) {
        this.setup = setup;
        this.manifest = manifest;
        this.context = context;
        this.startProbe = manifest.ready().or(manifest::alive);
        this.started = new PeriodicProbe(startProbe.orElse(NOT_STOPPED), context.loop());
        this.ready = new PeriodicProbe(startProbe.orElse(NOT_STOPPED), context.loop());
        this.alive = new PeriodicProbe(manifest.alive().orElse(NOT_STOPPED), context.loop());
        this.proving = new PeriodicProbe(NOT_STOPPED, context.loop());
        started.reset(true);
    }

    /** Ignores the results of the readiness and liveness probes that still run. */
    public void discard() {
        List.of(started, ready, alive).forEach(probe -> probe.reset(false));
    }

    /** Runs the probes that apply to this phase and are due. */
    public void probe(Phase phase, ProcessId process, Map<String, Integer> ports, Instant now, Listener listener) {
        switch (phase) {
            case STARTING ->
                started.probeIfDue(now, () -> run(startProbe, process, ports), result -> {
                    if (result.success()) {
                        listener.ready(true);
                    }
                    result.problem(manifest.ready().isPresent() ? "ready" : "alive")
                            .ifPresent(listener::failed);
                    if (manifest.ready().isPresent()) {
                        listener.readinessProbed(result);
                    } else {
                        listener.livenessProbed(result);
                    }
                });
            case READY, UNREADY -> {
                if (manifest.ready().isPresent()) {
                    ready.probeIfDue(
                            now,
                            () -> run(manifest.ready(), process, ports),
                            result -> reportReadiness(result, listener));
                }
                alive.probeIfDue(now, () -> isAlive(process, ports, listener), result -> {
                    listener.livenessProbed(result);
                    if (result.thresholdReached()) {
                        reportHang(process, result, listener);
                    }
                });
            }
            case DOWN, DRAINING, STOPPING, HUNG -> {}
        }
    }

    /**
     * Passes a result to the listener. A failure below the threshold leaves the readiness unchanged, and does not count
     * as ready: the process may already be unready, because of failures that the previous keeper has counted.
     */
    private static void reportReadiness(PeriodicProbe.Result result, Listener listener) {
        result.problem("ready").ifPresent(listener::failed);
        if (result.success() || result.thresholdReached()) {
            listener.ready(!result.thresholdReached());
        }
        listener.readinessProbed(result);
    }

    private CompletableFuture<ProbeOutcome> isAlive(ProcessId process, Map<String, Integer> ports, Listener listener) {
        return run(manifest.alive(), process, ports)
                .thenApplyAsync(outcome -> listener.isPausedByKeeper() ? ProbeOutcome.PASSED : outcome, context.loop());
    }

    /**
     * Probes the process so that it can meet a {@link FreshProbeRequirement}, which asks for a success after a given
     * time. Uses the same probe as during the start, at a short fixed interval instead of the configured one.
     */
    public void prove(FreshProbeRequirement proof, ProcessId process, Map<String, Integer> ports, Instant now) {
        proving.probeIfDue(now, () -> run(startProbe, process, ports), result -> {
            if (result.success()) {
                proof.passed(now);
            }
        });
    }

    private CompletableFuture<ProbeOutcome> run(Optional<Probe> probe, ProcessId process, Map<String, Integer> ports) {
        return context.processes().isStopped(process)
                ? CompletableFuture.completedFuture(SUSPENDED)
                : run(probe, ports);
    }

    private CompletableFuture<ProbeOutcome> run(Optional<Probe> probe, Map<String, Integer> ports) {
        return probe.map(definition -> context.prober().probe(definition.target(), ports, definition.timeout(), setup))
                .orElse(CompletableFuture.completedFuture(ProbeOutcome.PASSED));
    }

    private void reportHang(ProcessId process, PeriodicProbe.Result result, Listener listener) {
        if (context.processes().isStopped(process)) {
            listener.hung("process " + process.pid() + " is suspended", Optional.empty());
        } else {
            listener.hung("process " + process.pid() + " does not answer", result.problem("alive"));
        }
    }
}
