// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.client.ServiceSnapshot;
import dev.muster.keeper.edge.Routes;
import dev.muster.keeper.manifest.Manifest;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A unit in its role as a proxy. Its routes follow its active manifest. Confined to the keeper's event loop. */
final class UnitRoutes implements Routes.Proxy, AutoCloseable {
    private final UnitStateMachine machine;
    private final KeeperContext context;
    private final KeeperContext.RegistryAccess registry;
    private final Supplier<UnitPrograms> activePrograms;
    private final Consumer<String> onRejection;
    private List<Manifest.Route> definitions;
    private Routes routes;
    private boolean isStale;

    /** Worker threads run them. */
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
        this.definitions = machine.activeManifest().routes();
        this.routes = open();
    }

    void tick() {
        List<Manifest.Route> wanted = machine.activeManifest().routes();
        if (!routes.isBusy() && (isStale || !wanted.equals(definitions))) {
            reopen(wanted);
        }
        if (!definitions.isEmpty() && (isRunning() || machine.serving().phase() == Phase.DOWN)) {
            programs = activePrograms.get();
            routes.tick();
        }
    }

    /** Reads the templates again. */
    void refresh() {
        isStale = definitions.stream().anyMatch(route -> route.template().isPresent());
    }

    boolean haveFilesOf(Manifest manifest) {
        return manifest.routes().isEmpty() || (manifest.routes().equals(definitions) && routes.areWritten());
    }

    List<Routes.State> states() {
        return routes.states();
    }

    private void reopen(List<Manifest.Route> wanted) {
        Routes former = routes;
        isStale = false;
        definitions = wanted;
        try {
            routes = open();
            former.close();
        } catch (IOException e) {
            routesRejected(
                    "the routes of the new manifest cannot be opened, and the previous ones stay: " + e.getMessage());
        }
    }

    private Routes open() throws IOException {
        String unit = machine.activeManifest().unit();
        Routes opened = new Routes(
                definitions,
                Files.createDirectories(context.data().resolve("routes").resolve(unit)),
                route -> registry.view(route.namespace(), route.service()),
                this,
                context.clock(),
                context.workers(),
                context.loop());
        context.proxies().put(unit, opened);
        return opened;
    }

    @Override
    public Routes.Check check() {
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
    public void routesRejected(String reason) {
        onRejection.accept(reason);
    }

    @Override
    public void close() {
        context.proxies().values().remove(routes);
        routes.close();
    }
}
