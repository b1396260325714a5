// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import static dev.muster.keeper.control.TaskWaiter.waitFor;

import dev.muster.config.FileProblem;
import dev.muster.files.DurableFile;
import dev.muster.host.control.BusyAnswer;
import dev.muster.host.control.HistoryAnswer;
import dev.muster.host.control.RefusalException;
import dev.muster.host.control.ReleaseList;
import dev.muster.host.control.Request;
import dev.muster.host.control.Request.RolloutOptions;
import dev.muster.host.control.RolloutAnswer;
import dev.muster.keeper.history.History;
import dev.muster.keeper.history.Release;
import dev.muster.keeper.history.ReleaseFingerprints;
import dev.muster.keeper.history.ReleaseHistoryStore;
import dev.muster.keeper.manifest.FilePermissionCheck;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.manifest.NameRules;
import dev.muster.keeper.rollout.HostUnits;
import dev.muster.keeper.rollout.Plan;
import dev.muster.keeper.rollout.RolloutCoordinator;
import dev.muster.keeper.rollout.Target;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.context.KeeperContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands {@code history} and {@code rollback} of the control socket. They run on its threads. Thread-safe. */
final class HistoryCommands {
    private final KeeperConfig config;
    private final HostUnits units;
    private final RolloutCoordinator operations;
    private final RolloutCommands rollouts;
    private final ReleaseHistoryStore histories;
    private final KeeperContext context;

    private volatile Optional<Rollback> lastRollback = Optional.empty();

    private record Rollback(String name, String release, String rollout) {}

    /** A snapshot of the copies of a manifest. */
    private record Copies(List<Manifest> inForce, boolean areStopped, boolean areReady) {}

    /** A snapshot of the copies of a manifest, together with its release history. */
    private record View(History history, List<Release> inForce, Copies copies) {
        Set<String> ids() {
            return inForce.stream().map(Release::id).collect(Collectors.toSet());
        }

        /** All releases. One that is in force but has never served is listed first. */
        List<Release> releases() {
            List<Release> all = new ArrayList<>(history.releases());
            for (Release release : inForce) {
                if (all.stream().noneMatch(known -> known.id().equals(release.id()))) {
                    all.add(0, release);
                }
            }
            return all;
        }

        String state(Release release) {
            if (!ids().contains(release.id())) {
                return switch (release.standing()) {
                    case GOOD -> "earlier";
                    case WITHDRAWN -> "withdrawn";
                    case FAILED -> "failed";
                };
            }
            if (ids().size() > 1) {
                return "partial";
            }
            if (copies.areStopped()) {
                return "stopped";
            }
            return copies.areReady() ? "current" : "unready";
        }
    }

    HistoryCommands(
            KeeperConfig config,
            HostUnits units,
            RolloutCoordinator operations,
            RolloutCommands rollouts,
            ReleaseHistoryStore histories,
            KeeperContext context) {
        this.config = config;
        this.units = units;
        this.operations = operations;
        this.rollouts = rollouts;
        this.histories = histories;
        this.context = context;
    }

    HistoryAnswer history(Request.History request) {
        String name = manifestName(request.unit());
        Optional<BusyAnswer> busy =
                request.waits() ? onLoop(() -> rollouts.busy(new RolloutOptions(false, false))) : Optional.empty();
        if (busy.isPresent()) {
            return busy.get();
        }
        View view = view(name);
        List<ReleaseList.Entry> releases = view.releases().stream()
                .map(release -> new ReleaseList.Entry(
                        release.id(),
                        view.state(release),
                        Optional.of(release.atMillis()),
                        release.version(),
                        release.cause(),
                        release.attribution()))
                .toList();
        return new ReleaseList(releases, view.history().previous(view.ids()).map(Release::id));
    }

    RolloutAnswer rollback(Request.Rollback request) {
        String name = manifestName(request.unit());
        Optional<BusyAnswer> busy = onLoop(() -> busy(request, name));
        if (busy.isPresent()) {
            return new RolloutAnswer(busy.get());
        }
        return request.remove() ? new RolloutAnswer(remove(request.options(), name)) : restore(request, name);
    }

    /**
     * Returns the busy answer if a rollout is running. If that is a rollback of this manifest, the answer names its
     * target release, so that a repeated command does not roll back twice.
     */
    private Optional<BusyAnswer> busy(Request.Rollback request, String name) {
        return rollouts.busy(request.options())
                .map(busy -> request.to().isPresent() ? busy : new BusyAnswer(busy.state(), runningTarget(name)));
    }

    private Optional<String> runningTarget(String name) {
        return lastRollback
                .filter(last -> last.name().equals(name))
                .filter(last -> operations
                        .find(last.rollout())
                        .filter(rollout -> !rollout.isOver())
                        .isPresent())
                .map(Rollback::release);
    }

    private RolloutAnswer restore(Request.Rollback request, String name) {
        View view = view(name);
        Release release = request.to().map(id -> named(view, name, id)).orElseGet(() -> previous(view, name));
        boolean isInForce = view.ids().equals(Set.of(release.id()));
        if (!isInForce) {
            ReleaseFingerprints.change(release).ifPresent(change -> {
                throw new RefusalException("release " + release.id() + " of " + name + " cannot return: " + change
                        + " (expected: the files with which it has served); nothing was changed");
            });
        }
        Manifests defined = rollouts.read(Map.of(name, release.text()));
        List<String> problems =
                new ArrayList<>(Stream.ofNullable(defined.problems().get(name)).toList());
        // Force a replacement if the text is the same, because two releases can differ in their files alone.
        boolean looksUnchanged = !isInForce
                && view.inForce().stream().allMatch(each -> each.text().equals(release.text()));
        List<Manifest> copies = defined.units().stream()
                .filter(manifest -> manifest.name().equals(name))
                .toList();
        List<Target> targets = RolloutCommands.targets(copies, looksUnchanged, problems).stream()
                .map(Target::prepared)
                .toList();
        RolloutAnswer.Result result = rollouts.begin(
                request.options().withLabel(release.label()),
                defined,
                problems,
                () -> Plan.of(units, targets, defined, Plan.Removal.SURPLUS_COPIES),
                () -> {
                    write(name, release.text());
                    histories.returningTo(name, release.id());
                });
        if (result instanceof RolloutAnswer.Planned plan) {
            plan.rollout().ifPresent(id -> lastRollback = Optional.of(new Rollback(name, release.id(), id)));
        }
        return new RolloutAnswer(result, Optional.empty(), Optional.of(release.id()));
    }

    /** Rolls back the first deployment of a manifest by removing its units and its file. Touches no other unit. */
    private RolloutAnswer.Result remove(RolloutOptions options, String name) {
        return rollouts.begin(options, rollouts.read(Map.of()), List.of(), () -> Plan.removing(units, name), () -> {
            try {
                DurableFile.delete(file(name));
            } catch (IOException e) {
                throw unwritable(e);
            }
            histories.removed(name);
        });
    }

    private static Release previous(View view, String name) {
        return view.history()
                .previous(view.ids())
                .orElseThrow(() -> new RefusalException(name + " has no earlier release (expected: one that has"
                        + " served, and has neither failed nor been withdrawn); see 'muster keeper history " + name
                        + "'"));
    }

    private static Release named(View view, String name, String id) {
        return Stream.concat(
                        view.history().find(id).filter(Release::hasServed).stream(),
                        view.inForce().stream().filter(release -> release.id().equals(id)))
                .findFirst()
                .orElseThrow(() -> new RefusalException("release " + id + " (expected: one with which " + name
                        + " has served on this host); see 'muster keeper history " + name + "'"));
    }

    /**
     * Writes the text of a release to the manifest file, so that the rollback survives a reboot and the next
     * {@code apply}.
     */
    private void write(String name, String text) {
        Path file = file(name);
        // Check the permissions first, because the write follows a symbolic link, which another user may control.
        Optional<String> distrust = Optional.of(file)
                .filter(path -> Files.exists(path, LinkOption.NOFOLLOW_LINKS))
                .flatMap(FilePermissionCheck::problem)
                .or(() -> FilePermissionCheck.problem(config.manifests()));
        if (distrust.isPresent()) {
            throw new RefusalException(distrust.get() + "; nothing was changed");
        }
        try {
            DurableFile.replace(
                    file,
                    text.getBytes(StandardCharsets.UTF_8),
                    Files.exists(file)
                            ? PosixFilePermissions.asFileAttribute(Files.getPosixFilePermissions(file))
                            : DurableFile.OWNER_ONLY);
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    private RefusalException unwritable(IOException e) {
        return new RefusalException(
                FileProblem.text(e) + " (expected: a keeper that can write to " + config.manifests()
                        + ", because a rollback puts the former manifest back); nothing was changed",
                e);
    }

    private Path file(String name) {
        return config.manifests().resolve(name + ".yaml");
    }

    private String manifestName(String name) {
        if (!NameRules.isName(name)) {
            throw new RefusalException("unit " + name + " (expected: the name of a manifest, without .yaml)");
        }
        String manifest = onLoop(
                () -> units.find(name).map(unit -> unit.manifest().name()).orElse(name));
        if (!manifest.equals(name)) {
            throw new RefusalException("unit " + name + " is a copy (expected: its manifest " + manifest
                    + ", whose copies share one history)");
        }
        return name;
    }

    private View view(String name) {
        Copies copies = onLoop(() -> {
            List<Unit> all = units.named(name);
            return new Copies(
                    HistoryRecorder.inForce(all),
                    all.stream().noneMatch(Unit::isWanted),
                    all.stream().filter(Unit::isWanted).allMatch(Unit::isReady));
        });
        History history = waitFor(histories.read(name));
        return new View(
                history,
                copies.inForce().stream()
                        .map(manifest ->
                                history.releaseOf(manifest, context.clock().instant()))
                        .toList(),
                copies);
    }

    private <T> T onLoop(Supplier<T> task) {
        return waitFor(CompletableFuture.supplyAsync(task, context.loop()));
    }
}
