// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.client.InstanceKey;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.config.FileProblem;
import dev.muster.keeper.edge.Readiness;
import dev.muster.keeper.edge.RouteFileUpdater;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.unit.context.KeeperContext;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.program.UnitPrograms;
import dev.muster.keeper.unit.state.UnitStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the routes of a unit that is a proxy, as its active manifest defines them. Confined to the keeper's event
 * loop.
 */
final class UnitRoutes implements RouteFileUpdater.Proxy, AutoCloseable {
    private static final Duration OPEN_RETRY = Duration.ofSeconds(5);

    private final UnitStateMachine machine;
    private final KeeperContext context;
    private final KeeperContext.RegistryAccess registry;
    private final Supplier<UnitPrograms> activePrograms;
    private final Consumer<String> onRejection;
    private List<Manifest.Route> definitions;
    private RouteFileUpdater routes;
    private boolean isStale;

    /**
     * Why the routes of {@link #definitions} could not be opened. Opening is retried, as a template or directory may
     * appear later.
     */
    private Optional<String> problem = Optional.empty();

    private Instant retryAt = Instant.MAX;

    /** The proxy's check and reload commands. Volatile because worker threads run them. */
    private volatile @Nullable UnitPrograms programs;

    UnitRoutes(
            UnitStateMachine machine,
            KeeperContext context,
            KeeperContext.RegistryAccess registry,
            Supplier<UnitPrograms> activePrograms,
            Consumer<String> onRejection)
            throws IOException {
        this.machine = machine;
        this.context = context;
        this.registry = registry;
        this.activePrograms = activePrograms;
        this.onRejection = onRejection;
        this.definitions = List.of();
        this.routes = open();
        reopen(machine.activeManifest().routes());
    }

    void tick() {
        List<Manifest.Route> wanted = machine.activeManifest().routes();
        if (!routes.isBusy()
                && (isStale
                        || !wanted.equals(definitions)
                        || context.clock().instant().isAfter(retryAt))) {
            reopen(wanted);
        }
        if (!definitions.isEmpty() && (isRunning() || machine.serving().phase() == Phase.DOWN)) {
            programs = activePrograms.get();
            routes.tick();
        }
    }

    /**
     * Makes a later tick reopen the routes if they use templates or could not be opened, so that templates are read
     * again.
     */
    void refresh() {
        isStale = problem.isPresent()
                || definitions.stream().anyMatch(route -> route.template().isPresent());
    }

    boolean haveFilesOf(Manifest manifest) {
        return manifest.routes().isEmpty() || (manifest.routes().equals(definitions) && routes.areWritten());
    }

    List<RouteFileUpdater.State> states() {
        return problem.map(text -> definitions.stream()
                        .map(route -> new RouteFileUpdater.State(route.name(), route.service(), Optional.empty(), text))
                        .toList())
                .orElseGet(routes::states);
    }

    private void reopen(List<Manifest.Route> wanted) {
        RouteFileUpdater former = routes;
        isStale = false;
        definitions = wanted;
        try {
            routes = open();
            former.close();
            problem = Optional.empty();
            retryAt = Instant.MAX;
        } catch (IOException e) {
            String text = "the routes cannot be opened, and the previous ones stay: " + FileProblem.text(e);
            if (problem.isEmpty()) {
                routesRejected(text);
            }
            problem = Optional.of(text);
            retryAt = context.clock().instant().plus(OPEN_RETRY);
        }
    }

    private RouteFileUpdater open() throws IOException {
        String unit = machine.activeManifest().unit();
        Path copies = context.data().resolve("routes").resolve(unit);
        if (!definitions.isEmpty()) {
            Files.createDirectories(copies);
        }
        List<ServiceView> views = new ArrayList<>();
        try {
            RouteFileUpdater opened = new RouteFileUpdater(
                    definitions,
                    copies,
                    route -> {
                        Optional<ServiceView> view = registry.view(route.namespace(), route.service());
                        view.ifPresent(views::add);
                        return view;
                    },
                    this,
                    context.clock(),
                    context.workers(),
                    context.loop());
            context.proxies().put(unit, opened);
            return opened;
        } catch (IOException e) {
            views.forEach(ServiceView::close);
            throw e;
        }
    }

    @Override
    public RouteFileUpdater.Check check() {
        return Objects.requireNonNull(programs).check();
    }

    @Override
    public int reload() {
        return Objects.requireNonNull(programs).reloadRoutes();
    }

    @Override
    public boolean isRunning() {
        return machine.serving().isServing();
    }

    @Override
    public boolean lacksOwnInstance(ServiceSnapshot list) {
        return registry.lacksOwnInstance(list);
    }

    @Override
    public Map<InstanceKey, Readiness> ownInstances() {
        return context.ownInstances().get();
    }

    @Override
    public void routesRejected(String reason) {
        onRejection.accept(reason);
    }

    @Override
    public void close() {
        context.proxies().values().remove(routes);
        routes.close();
    }
}
