// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.keeper.manifest.HeaderRedaction;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.memory.LogExcerpt;
import dev.muster.keeper.memory.LogPosition;
import dev.muster.keeper.memory.MemoryErrorBundle;
import dev.muster.keeper.memory.MemoryWatch;
import dev.muster.keeper.memory.MemoryWatchResult;
import dev.muster.keeper.process.Exit;
import dev.muster.keeper.process.OpenConnections;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.context.KeeperContext;
import dev.muster.keeper.unit.context.UnitPorts;
import dev.muster.keeper.unit.context.UnitSecrets;
import dev.muster.keeper.unit.lifecycle.Action;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import dev.muster.keeper.unit.probing.PeriodicProbe;
import dev.muster.keeper.unit.probing.ProbeFindings;
import dev.muster.keeper.unit.probing.UnitProbes;
import dev.muster.keeper.unit.program.ProcessDriver;
import dev.muster.keeper.unit.state.UnitStateMachine;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes one process, and reports its exit, probe results and memory use to the state machine. Confined to the
 * keeper's event loop.
 */
final class ProcessObserver implements UnitProbes.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessObserver.class);

    private final UnitProcess process;
    private final UnitStateMachine machine;
    private final KeeperContext context;
    private final Runnable afterProbe;
    private final ProcessDriver driver;
    private final UnitSecrets secrets;
    private final ProbeFindings findings;
    private final MemorySampler memory;
    private Manifest observed;
    private UnitProbes probes;
    private @Nullable CompletableFuture<Boolean> connections;
    private @Nullable MemoryWatch watch;
    private @Nullable ProcessId watched;

    /** {@code afterProbe} runs when the result of a probe may have led to actions. */
    ProcessObserver(
            UnitProcess process,
            UnitStateMachine machine,
            UnitSecrets secrets,
            KeeperContext context,
            Runnable afterProbe) {
        this.process = process;
        this.machine = machine;
        this.context = context;
        this.afterProbe = afterProbe;
        this.driver = new ProcessDriver(process, secrets, context);
        this.secrets = secrets;
        this.findings = new ProbeFindings(process.phase());
        this.memory = new MemorySampler(context.workers());
        this.observed = process.manifest();
        this.probes = new UnitProbes(observed, driver::setUpProbe, context);
    }

    ProcessDriver driver() {
        return driver;
    }

    ProbeFindings findings() {
        return findings;
    }

    /** Adopts the process that the previous keeper stored, and tells the state machine whether it still runs. */
    void adopt() throws IOException {
        boolean runs = false;
        if (process.phase() != Phase.DOWN) {
            runs = driver.adopt();
            driver.lookUpEnvironment(now());
        }
        process.allocated(new UnitPorts(process.manifest(), context.ports()).allocate(process.ports(), runs));

        if (runs) {
            context.logs().guard(context.log(observed.unit(), process.slot()));
            machine.adopted(process);
        } else if (process.phase() != Phase.DOWN) {
            process.id().ifPresent(id -> report(jvm -> jvm.examineExit(Exit.UNKNOWN)));
            machine.vanished(process, now());
        }
    }

    void observe() {
        if (process.phase() == Phase.DOWN) {
            return;
        }
        applyNewPolicies();
        observeConnections();
        driver.lookUpEnvironment(now());
        process.id()
                .filter(id -> process.isServing() && process.proof().isWanted() && driver.knowsEnvironment())
                .ifPresent(id -> probes.prove(process.proof(), id, process.ports(), now()));
        if (process.id().isEmpty()) {
            driver.followPidFile();
            process.id().ifPresent(daemon -> machine.started(process, now()));
        }
        Optional<Exit> exit = driver.pollExit(now());
        if (exit.isPresent()) {
            LOG.info("{}: process {} ended: {}", process.manifest().unit(), process.pid(), describe(exit.get()));
            report(jvm -> jvm.examineExit(exit.get()));
            machine.exited(process, exit.get(), now());
        } else if (process.isOverdue(now())) {
            report(MemoryWatch::examineHang);
            machine.timedOut(process, now());
        } else {
            report(MemoryWatch::poll);
            process.id()
                    .filter(id -> process.isServing() && observed.memoryLimit().isPresent())
                    .flatMap(id -> memory.poll(id, now()))
                    .ifPresent(bytes -> machine.measured(process, bytes, now()));
            process.id()
                    .filter(id -> driver.knowsEnvironment())
                    .ifPresent(id -> probes.probe(process.phase(), id, process.ports(), now(), this));
        }
    }

    private String describe(Exit exit) {
        if (!exit.equals(Exit.UNKNOWN)) {
            return exit.toString();
        }
        return switch (process.phase()) {
            case DRAINING, STOPPING -> "as requested";
            case HUNG -> "after its hang";
            default -> exit + " (only the parent of a process learns its exit code)";
        };
    }

    private void applyNewPolicies() {
        Manifest manifest = process.manifest();
        if (manifest.equals(observed)) {
            return;
        }
        if (!manifest.ready().equals(observed.ready()) || !manifest.alive().equals(observed.alive())) {
            probes.discard();
            findings.forgetWarnings();
            probes = new UnitProbes(manifest, driver::setUpProbe, context);
        }
        if (manifest.replacesEarly() != observed.replacesEarly()) {
            watched = null;
        }
        observed = manifest;
    }

    private void observeConnections() {
        if (!process.awaitsIdle(now())) {
            connections = null;
        } else if (connections != null && !connections.getNow(true)) {
            process.idle();
        } else if (connections == null || connections.isDone()) {
            Collection<Integer> ports = process.ports().values();
            connections = CompletableFuture.supplyAsync(() -> OpenConnections.existAt(ports), context.workers());
        }
    }

    @Override
    public void ready(boolean ready) {
        if (process.isActive() && ready != (process.phase() == Phase.READY)) {
            // Inspect the JVM first, so that a process with the wrong memory size is noticed before it gets calls.
            report(MemoryWatch::poll);
            machine.readinessProbed(process, ready, now());
            afterProbe.run();
        }
    }

    @Override
    public void failed(String problem) {
        if (process.isActive()) {
            process.probeFailed(secrets.hideIn(problem));
        }
    }

    @Override
    public void readinessProbed(PeriodicProbe.Result result) {
        findings.readinessProbed(result, process.phase());
    }

    @Override
    public void livenessProbed(PeriodicProbe.Result result) {
        findings.livenessProbed(result);
    }

    @Override
    public void hung(String reason, Optional<String> problem) {
        if (process.isServing()) {
            report(MemoryWatch::examineHang);
            machine.hung(process, reason, problem.map(secrets::hideIn).orElse(""), now());
            afterProbe.run();
        }
    }

    @Override
    public boolean isPausedByKeeper() {
        return watch != null && watch.pausesJvm();
    }

    /** Writes the diagnostics bundle of this process on a worker thread, and returns a summary of it. */
    CompletableFuture<String> diagnose(Action.Diagnose order) {
        Manifest manifest = process.manifest();
        Map<String, String> facts = new TreeMap<>(order.facts());
        facts.replaceAll((name, fact) -> secrets.hideIn(fact));
        MemoryErrorBundle bundle = new MemoryErrorBundle(
                manifest.unit(),
                order.name(),
                process.logStart().orElse(LogPosition.START),
                order.successor()
                        .flatMap(next -> next.logStart()
                                .map(start -> new LogExcerpt(context.log(manifest.unit(), next.slot()), start))),
                HeaderRedaction.textOf(manifest),
                facts,
                secrets.values());
        MemoryWatch jvm = watch();
        Instant start = now();
        CompletableFuture<Boolean> firstAnswer = new CompletableFuture<>();
        var _ = firstAnswer.thenRunAsync(() -> process.delay().extendForDump(start, now()), context.loop());
        boolean hasEnded = process.phase() == Phase.DOWN;
        // If the process has exited, keep an existing bundle: the previous keeper may have taken it from the live
        // process.
        return CompletableFuture.supplyAsync(
                () -> hasEnded && context.archive().open(order.name()).isPresent()
                        ? ""
                        : jvm.storeBundle(bundle, context.archive(), () -> firstAnswer.complete(true)),
                context.workers());
    }

    @Override
    public void close() {
        if (watch != null) {
            watch.close();
        }
    }

    private void report(Function<MemoryWatch, MemoryWatchResult> look) {
        machine.observed(process, look.apply(watch()), now());
    }

    /**
     * Returns the memory watch of the process, creating it if needed. If the process id is unknown, the watch still
     * reads the log.
     */
    private MemoryWatch watch() {
        ProcessId id = process.id().orElse(new ProcessId("", 0, 0));
        if (watch == null || !id.equals(watched)) {
            close();
            watched = id;
            watch = MemoryWatch.start(
                    context.processes(),
                    id,
                    context.log(process.manifest().unit(), process.slot()),
                    process.error().mark(),
                    process.manifest().replacesEarly(),
                    context.clock());
        }
        return watch;
    }

    private Instant now() {
        return context.clock().instant();
    }
}
