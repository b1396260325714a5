// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.client.InstanceStatus;
import dev.muster.host.control.RefusalException;
import dev.muster.host.control.UnitStatus;
import dev.muster.host.control.UnitStatusBuilder;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.context.KeeperContext;
import dev.muster.keeper.unit.context.UnitPorts;
import dev.muster.keeper.unit.deployment.RegistrationPropagation;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.ProcessRecord;
import dev.muster.keeper.unit.lifecycle.UnitManifests;
import dev.muster.keeper.unit.lifecycle.UnitRecord;
import dev.muster.keeper.unit.probing.PeriodicProbe;
import dev.muster.keeper.unit.probing.ProbeFindings;
import dev.muster.keeper.unit.probing.ProbeReport;
import dev.muster.keeper.unit.program.UnitPrograms;
import dev.muster.keeper.unit.store.UnitFile;
import dev.muster.reserved.IncidentType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A unit without a process: probes a program that something else starts, and registers it as {@link ExternalState} decides.
 * Confined to the keeper's event loop.
 *
 * <p>A restarted keeper probes before it takes over an instance that was {@code up}.
 */
final class ExternalUnit implements Unit {
    private static final Logger LOG = LoggerFactory.getLogger(ExternalUnit.class);

    /** The log slot, which is fixed because an external unit never has a second process. */
    private static final int SLOT = 0;

    private final Manifest manifest;
    private final KeeperContext context;
    private final UnitFile file;
    private final UnitInstanceRegistrar instances;
    private final Map<String, Integer> ports;
    private final Manifest.Probe probe;
    private final PeriodicProbe periodic;
    private final ExternalState state;
    private final ProbeFindings findings;

    private String claim;
    private boolean isSuspended;
    private boolean isRemoved;
    private Optional<InstanceStatus> published = Optional.empty();

    ExternalUnit(Manifest manifest, KeeperContext context, KeeperContext.RegistryAccess registry) throws IOException {
        this.manifest = manifest;
        this.context = context;
        this.file = UnitFile.open(context.data().resolve("units"), manifest.unit());
        this.instances = new UnitInstanceRegistrar(manifest, registry, context, false);
        this.ports = new UnitPorts(manifest, context.ports()).allocate(Map.of(), true);
        this.probe = manifest.ready().orElseThrow();
        this.periodic = new PeriodicProbe(probe, context.loop());
        this.state = new ExternalState(
                file.content().memo(),
                manifest.start(),
                manifest.drain(),
                context.clock().instant());
        this.findings = new ProbeFindings(state.storedPhase());
        this.claim = file.content().slot() == SLOT ? file.content().claim() : "";
        periodic.reset(true);
    }

    @Override
    public Manifest manifest() {
        return manifest;
    }

    @Override
    public boolean isReadyOrEnded() {
        return state.phase() == Phase.READY || !state.isWanted();
    }

    @Override
    public boolean isReady() {
        return state.phase() == Phase.READY;
    }

    @Override
    public boolean isWanted() {
        return state.isWanted();
    }

    @Override
    public boolean isDown() {
        return state.phase() == Phase.DOWN;
    }

    @Override
    public boolean isDraining() {
        return state.phase() == Phase.DRAINING;
    }

    @Override
    public boolean isRemoved() {
        return isRemoved;
    }

    @Override
    public RegistrationPropagation publication() {
        if (published.isEmpty()) {
            // Nothing is registered yet. After a new manifest or a restart of the keeper, a ready unit is registered
            // only after its first probe.
            return state.isProbed() ? RegistrationPropagation.AWAITS_REGISTRY : RegistrationPropagation.DONE;
        }
        return instances.publication(context.proxies());
    }

    @Override
    public Optional<UnitDeployer> deployer() {
        return Optional.empty();
    }

    @Override
    public List<String> secrets() {
        return List.of();
    }

    @Override
    public Optional<String> storageProblem() {
        return file.problem();
    }

    @Override
    public ProbeReport probes() {
        return findings.report(instances.ownedKey(), state.storedPhase());
    }

    @Override
    public Map<String, Integer> ports() {
        return ports;
    }

    @Override
    public UnitStatus status() {
        // Set a note only if an operator has to act, because the doctor command warns about every note.
        String note = state.phase() == Phase.UNREADY
                ? "external program; its probe fails or takes more than "
                        + probe.timeout().toMillis() + " ms"
                : null;
        UnitStatusBuilder status = CommonStatus.of(
                manifest,
                toRecord(state.phase(), null, note),
                state.since(),
                ports,
                instances.problem().orElse(""),
                List.of(),
                now());
        return status.end("")
                .probeWarning(String.join("; ", probes().warnings()))
                .external(true)
                .build();
    }

    @Override
    public Duration maxStopTime() {
        return manifest.drain();
    }

    @Override
    public Duration maxRestartTime() {
        return manifest.drain().plus(manifest.start());
    }

    @Override
    public long wantedStart() {
        return state.isProbed() ? state.starts() : state.starts() + 1;
    }

    @Override
    public void tick(boolean mayStart) {
        state.tick(mayStart && !isSuspended, now());
        if (file.problem().isPresent()) {
            save();
        }
        publish();
        if (state.isProbed()) {
            periodic.probeIfDue(
                    now(),
                    () -> context.prober().probe(probe.target(), ports, probe.timeout(), this::setUpProbe),
                    this::probed);
        }
    }

    /**
     * Prepares a probe command. An external unit has no key {@code user}, so the command runs as the keeper's default
     * user.
     */
    private void setUpProbe(ProcessBuilder command) {
        UnitPrograms.setUpProbe(command, manifest, ports);
    }

    private void probed(PeriodicProbe.Result result) {
        if (result.success() && state.phase() == Phase.STARTING) {
            // Failures before the first success must not count against a program that is ready now.
            periodic.reset(false);
        }
        state.probed(result, now());
        findings.readinessProbed(result, state.storedPhase());
        publish();
    }

    @Override
    public void start() {
        state.start();
        save();
    }

    @Override
    public void stop() {
        state.stop(now());
        periodic.reset(true);
        save();
        publish();
    }

    @Override
    public void suspend() {
        isSuspended = true;
        state.drain(now());
        publish();
    }

    @Override
    public void halt() {
        // Nothing to stop: the keeper only drains an external program.
    }

    @Override
    public void remove() {
        isRemoved = true;
        suspend();
    }

    @Override
    public void restart() {
        throw noProcess("restart");
    }

    @Override
    public void resetMemory() {
        throw noProcess("set the memory of");
    }

    @Override
    public void pause(Instant until) {
        throw noProcess("supervise");
    }

    @Override
    public CompletableFuture<String> reload() {
        return CompletableFuture.failedFuture(noProcess("reload"));
    }

    @Override
    public Path log() {
        throw noProcess("read the output of");
    }

    @Override
    public void registered(long start, String newClaim) {
        if (start == state.starts() && published.isPresent()) {
            claim = newClaim;
            save();
        }
    }

    @Override
    public void notRegistered(long start, String reason) {
        LOG.warn("{} {}: {}", IncidentType.NOT_LISTED, unit(), reason);
        context.recordIncident(instances.incident(IncidentType.NOT_LISTED, unit() + "." + start, reason));
    }

    @Override
    public void close() {
        // The result of a running probe is ignored.
        periodic.reset(true);
    }

    /** Stores and registers the status if it has changed. */
    private void publish() {
        Optional<InstanceStatus> status = state.status();
        if (status.equals(published)) {
            return;
        }
        LOG.info("{}: {}", unit(), state.phase());
        published = status;
        if (status.isEmpty()) {
            claim = "";
        }
        save();
        status.ifPresentOrElse(
                present ->
                        instances.register(new ProcessRecord(state.starts(), SLOT, null, ports, claim, null), present),
                instances::deregister);
    }

    private void save() {
        // Keep the process that an earlier manifest with argv has started in the state file. If the manifest gets argv
        // again, that process is adopted, so the program is not started twice.
        UnitRecord record = toRecord(state.storedPhase(), file.content().memo().process(), null);
        file.write(new UnitFile.Content(
                record,
                ports,
                claim,
                SLOT,
                null,
                file.content().growth(),
                null,
                null,
                null,
                new UnitFile.Lifecycle(new UnitManifests(manifest, null, false).toRecord(), null, SLOT, isRemoved, 0)));
    }

    private UnitRecord toRecord(Phase phase, @Nullable ProcessId process, @Nullable String note) {
        return new UnitRecord(
                state.isWanted(),
                phase,
                state.starts(),
                process,
                List.of(),
                false,
                0,
                note,
                context.processes().bootId());
    }

    private RefusalException noProcess(String action) {
        return new RefusalException(unit() + ": the keeper does not " + action
                + " a program that something else starts (expected: a unit with argv)");
    }

    private Instant now() {
        return context.clock().instant();
    }
}
