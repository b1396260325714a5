// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.edge;

import dev.muster.client.InstanceKey;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.keeper.manifest.Manifest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the route files of one proxy from the registry. The proxy's own check validates each change before the proxy
 * reloads its configuration. If the check rejects a change, each route is checked alone and without the upstreams that
 * cause the rejection, so one bad host name does not block the other upstreams.
 *
 * <p>While the registry is unreachable, the files stay unchanged and their age grows. Confined to the keeper's event loop.
 *
 * <p>After a lost lease or a restore, a file changes only when this keeper's ready units of that service are in the
 * list again with their present ports, or after 10 s.
 */
public final class RouteFileUpdater implements AutoCloseable {
    /** A pseudo exit code: the reload command has succeeded, but the proxy has kept its old configuration. */
    public static final int RELOAD_IGNORED = -2;

    private static final Logger LOG = LoggerFactory.getLogger(RouteFileUpdater.class);

    private static final Duration RELOAD_RETRY = Duration.ofSeconds(5);

    private final List<Route> all = new ArrayList<>();
    private final Proxy proxy;
    private final InstantSource clock;
    private final Executor workers;
    private final Executor loop;

    /**
     * Whether the proxy was running at the last tick. Initially true, so that a proxy that does not run yet is treated
     * like one that has just stopped: its files are checked, because it may be unable to start with them.
     */
    private boolean wasRunning = true;

    private boolean busy;

    /** The exit code of the last reload of the running proxy. */
    private volatile int reloadExitCode;

    private Instant nextReload = Instant.MIN;

    /** The proxy that reads the files. */
    public interface Proxy {
        /** Runs the check command and waits for its end. Called on worker threads. */
        Check check();

        /** Runs the reload command, waits for its end and returns its exit code. Called on worker threads. */
        int reload();

        /** Whether a proxy process is running and has to reload changed files. */
        boolean isRunning();

        /**
         * Whether this instance list lacks a ready unit of this keeper, because the unit's registration is still in
         * progress.
         */
        boolean lacksOwnInstance(ServiceSnapshot list);

        /** The instances that this keeper registers. */
        Map<InstanceKey, Readiness> ownInstances();

        /** The check rejected routes or some of their upstreams. */
        void routesRejected(String reason);
    }

    /**
     * The result of a check command. Immutable.
     *
     * @param exitCode the exit code of the command
     * @param output the output of the command, on one line
     */
    public record Check(int exitCode, String output) {
        public String reason() {
            return "the check ended with " + exitCode + (output.isEmpty() ? "" : ": " + output);
        }
    }

    /**
     * The state of one route. Immutable.
     *
     * @param name the name of the route
     * @param service the service that the route leads to
     * @param age the time since the registry last confirmed the proxy's upstreams; empty while the proxy has none
     * @param problem what the proxy rejects; empty if nothing
     */
    public record State(String name, String service, Optional<Duration> age, String problem) {}

    /** The result of checking upstreams for a route. An empty reason means that the proxy's file contains them. */
    private record Result(List<Upstream> upstreams, Map<Upstream, String> rejected, String reason) {}

    /**
     * Restores the files that the check last accepted.
     *
     * @param folder the existing folder for the keeper's copies of the files
     * @param views returns the live view of a route's service; empty without a registry
     * @throws IOException if a file cannot be read or written
     */
    public RouteFileUpdater(
            List<Manifest.Route> routes,
            Path folder,
            Function<Manifest.Route, Optional<ServiceView>> views,
            Proxy proxy,
            InstantSource clock,
            Executor workers,
            Executor loop)
            throws IOException {
        this.proxy = proxy;
        this.clock = clock;
        this.workers = workers;
        this.loop = loop;
        for (Manifest.Route route : routes) {
            all.add(new Route(route, folder, views.apply(route)));
        }
    }

    /** Compares the files with the registry, and starts a check on a worker thread if they differ. */
    public void tick() {
        if (busy) {
            return;
        }
        boolean running = proxy.isRunning();
        if (wasRunning && !running) {
            all.forEach(Route::requireCheck);
            reloadExitCode = 0;
        }
        wasRunning = running;
        Map<Route, List<Upstream>> changes = new LinkedHashMap<>();
        Map<InstanceKey, Readiness> own = proxy.ownInstances();
        for (Route route : all) {
            if (!route.awaitsOwnInstances(proxy, clock.instant())) {
                route.pendingUpstreams(own, clock.instant())
                        .ifPresentOrElse(
                                upstreams -> changes.put(route, upstreams), () -> route.handled(clock.instant()));
            }
        }
        if (!changes.isEmpty()) {
            busy = true;
            workers.execute(() -> update(changes, running));
        } else if (running && reloadExitCode != 0 && clock.instant().isAfter(nextReload)) {
            busy = true;
            workers.execute(() -> {
                reloadExitCode = proxy.reload();
                loop.execute(() -> handleResults(Map.of()));
            });
        }
    }

    /** Whether a check or a reload is running. */
    public boolean isBusy() {
        return busy;
    }

    /** Whether the proxy has the files that it may need for its start. */
    public boolean areWritten() {
        return !busy && all.stream().allMatch(Route::isWritten);
    }

    /** Whether the running proxy has yet to learn of a change of this instance. */
    public boolean lagBehind(InstanceKey instance, long revision) {
        return activeTo(instance).anyMatch(route -> !route.hasHandled(revision));
    }

    /** Why the running proxy does not reflect what the registry lists for this instance; empty if it does. */
    public Optional<String> problemWith(InstanceKey instance) {
        int exitCode = reloadExitCode;
        return activeTo(instance)
                .flatMap(route ->
                        exitCode == 0 ? route.problemWith(instance).stream() : Stream.of(reloadProblem(exitCode)))
                .findFirst();
    }

    private static String reloadProblem(int exitCode) {
        return exitCode == RELOAD_IGNORED
                ? "the proxy has not loaded the new routes; see its log"
                : "the reload command ended with " + exitCode;
    }

    private Stream<Route> activeTo(InstanceKey instance) {
        return all.stream().filter(route -> proxy.isRunning() && route.leadsTo(instance));
    }

    /** The state of each route. */
    public List<State> states() {
        int exitCode = reloadExitCode;
        return all.stream()
                .map(route -> route.state(clock.instant()))
                .map(state -> exitCode == 0
                        ? state
                        : new State(state.name(), state.service(), state.age(), reloadProblem(exitCode)))
                .toList();
    }

    @Override
    public void close() {
        all.forEach(Route::close);
    }

    // ---- on a worker thread ----------------------------------------------------------------------------------------

    private void update(Map<Route, List<Upstream>> changes, boolean running) {
        Map<Route, Result> results = new LinkedHashMap<>();
        try {
            for (var change : changes.entrySet()) {
                offer(change.getKey(), change.getValue());
            }
            Check combined = proxy.check();
            if (combined.exitCode() == 0) {
                changes.forEach((route, upstreams) -> results.put(route, new Result(upstreams, Map.of(), "")));
            } else {
                for (var change : changes.entrySet()) {
                    change.getKey().file().reject(change.getKey().text(change.getValue()));
                }
                for (var change : changes.entrySet()) {
                    Route route = change.getKey();
                    results.put(route, checkAlone(route, change.getValue(), changes.size() == 1, combined, running));
                }
            }
            if (accept(results) && running) {
                int exitCode = proxy.reload();
                reloadExitCode = exitCode;
                if (exitCode != 0) {
                    LOG.warn("the check accepted the routes, but {}", reloadProblem(exitCode));
                }
            }
        } catch (IOException | RuntimeException e) {
            changes.forEach((route, upstreams) -> results.put(route, new Result(upstreams, Map.of(), e.toString())));
        }
        loop.execute(() -> handleResults(results));
    }

    /** Checks one route while the files of the other routes have their last accepted contents. */
    private Result checkAlone(
            Route route, List<Upstream> candidates, boolean onlyRoute, Check combined, boolean running)
            throws IOException {
        Check check = combined;
        if (!onlyRoute) {
            offer(route, candidates);
            check = proxy.check();
            if (check.exitCode() == 0) {
                return new Result(candidates, Map.of(), "");
            }
        }
        UpstreamBisection trial = new UpstreamBisection(proxy::check, upstreams -> offer(route, upstreams));
        boolean isolated = trial.isolate(candidates, route.proven());
        // Keep the old file rather than leave a running proxy without upstreams: it still uses the names that it
        // resolved earlier.
        if (!isolated || (running && !candidates.isEmpty() && trial.rejected().size() == candidates.size())) {
            route.file().reject(route.text(candidates));
            return new Result(candidates, Map.of(), check.reason());
        }
        List<Upstream> accepted = candidates.stream()
                .filter(each -> !trial.rejected().containsKey(each))
                .toList();
        return new Result(accepted, trial.rejected(), "");
    }

    private static void offer(Route route, List<Upstream> upstreams) throws IOException {
        route.file().offer(route.text(upstreams));
    }

    /** Saves the accepted files. Returns whether any of them changed. */
    private boolean accept(Map<Route, Result> results) throws IOException {
        boolean changed = false;
        for (var result : results.entrySet()) {
            if (result.getValue().reason().isEmpty()) {
                Route route = result.getKey();
                String text = route.text(result.getValue().upstreams());
                changed |= !route.file().accepted().equals(Optional.of(text));
                route.file().accept(text, route.confirmedAt(clock.instant()));
            }
        }
        return changed;
    }

    // ---- on the event loop -----------------------------------------------------------------------------------------

    private void handleResults(Map<Route, Result> results) {
        busy = false;
        Instant now = clock.instant();
        nextReload = now.plus(RELOAD_RETRY);
        results.forEach((route, result) -> {
            Optional<String> newProblem = result.reason().isEmpty()
                    ? route.checkAccepted(result.upstreams(), result.rejected(), now)
                    : route.checkRejected(result.upstreams(), result.reason(), now);
            newProblem.ifPresent(proxy::routesRejected);
            route.handled(now);
        });
    }
}
