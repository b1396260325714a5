// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import com.google.gson.Gson;
import dev.muster.config.FileProblem;
import dev.muster.config.UnreadableFileException;
import dev.muster.config.VariableParser;
import dev.muster.config.YamlTree;
import dev.muster.host.rights.UntrustedFiles;
import dev.muster.keeper.disk.TextChecksum;
import dev.muster.keeper.manifest.EnvironmentFile;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.RunningManifest;
import dev.muster.keeper.takeover.Takeover;
import dev.muster.keeper.unit.lifecycle.ProcessRecord;
import dev.muster.keeper.unit.lifecycle.UnitManifests;
import dev.muster.keeper.unit.store.UnitFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reports differences between the keeper's stored unit states and the manifest files, because the conversion would
 * deploy each difference unattended. The stored states are untrusted, because the services may have written them. So
 * they can only lead to reported problems, and none of their content is printed. Not thread-safe.
 */
final class UnappliedChangeCheck {
    private static final Gson JSON = new Gson();
    private static final int MAX_BYTES = 2 << 20;
    private static final String CHANGED =
            "has changes that were not applied (expected: the manifest and the variables with"
                    + " which it runs); run 'muster keeper apply', or undo the changes";

    private final Layout layout;
    private final ConversionReport report;

    UnappliedChangeCheck(Layout layout, ConversionReport report) {
        this.layout = layout;
        this.report = report;
    }

    void compare(List<UnitToConvert> units) {
        try {
            Takeover.requireNoneUnfinished(layout.keeperData());
        } catch (IOException unfinished) {
            report.note("the state of the units is not compared with their manifests: " + unfinished.getMessage());
            return;
        }
        Set<String> stored = new HashSet<>();
        try (NoFollowDirectory data = NoFollowDirectory.open(layout.keeperData());
                NoFollowDirectory states = data.enter(Path.of("units"))) {
            for (Path file : states.names()) {
                String name = file.toString();
                if (name.endsWith(UnitFile.ENDING)) {
                    String unit = name.substring(0, name.length() - UnitFile.ENDING.length());
                    stored.add(unit);
                    problem(unit, states, file, units).ifPresent(text -> report.problem("unit " + unit + " " + text));
                }
            }
        } catch (NoSuchFileException noKeeperHasRun) {
            return;
        } catch (IOException e) {
            report.problem("the state of the keeper cannot be examined: " + FileProblem.text(e) + "; correct that");
            return;
        }
        // Report new manifests, except those of node and backups, which the script writes and starts itself.
        units.stream()
                .filter(unit -> unit.newUser().isEmpty() && unit.manifest().hasProcess())
                .filter(unit -> !stored.contains(unit.manifest().unit()))
                .forEach(unit -> report.problem(unit.file() + " is new (expected: only manifests that the keeper has"
                        + " loaded); run 'muster keeper apply', or move the file away"));
    }

    private Optional<String> problem(String name, NoFollowDirectory states, Path file, List<UnitToConvert> units) {
        Optional<UnitToConvert> unit = units.stream()
                .filter(each -> each.manifest().unit().equals(name))
                .findFirst();
        if (unit.isEmpty()) {
            return hasInvalidManifest(name, units)
                    ? Optional.empty()
                    : Optional.of("has no manifest (expected: one in " + layout.manifests() + "); restore the file, or"
                            + " remove the unit with 'muster keeper apply --prune'");
        }
        Path path = layout.keeperData().resolve("units").resolve(file);
        try {
            if (!states.attributes(file).isRegularFile()) {
                throw new IOException("not a regular file");
            }
            String json = TextChecksum.verify(
                            new String(UntrustedFiles.readForUnit(path, MAX_BYTES), StandardCharsets.UTF_8))
                    .orElseThrow();
            UnitFile.Content content = JSON.fromJson(json, UnitFile.Content.class);
            // Skip a unit whose manifest already names its new user: an interrupted conversion may have left it in any
            // state of its deployment.
            return unit.get().isAdapted() ? Optional.empty() : difference(content, unit.get());
        } catch (IOException | RuntimeException damaged) {
            return Optional.of(
                    "has a damaged state (expected: a file of the keeper); stop the unit, and remove " + path);
        }
    }

    /** Whether the unit has a manifest file that is invalid, which {@link UnitReader} has already reported. */
    private boolean hasInvalidManifest(String unit, List<UnitToConvert> valid) {
        return List.of(unit, unit.replaceFirst("-[0-9]+$", "")).stream()
                .filter(name ->
                        valid.stream().noneMatch(each -> each.manifest().name().equals(name)))
                .anyMatch(name -> Files.exists(layout.manifests().resolve(name + ".yaml")));
    }

    private Optional<String> difference(UnitFile.Content content, UnitToConvert unit) throws UnreadableFileException {
        UnitFile.Lifecycle lifecycle = content.lifecycle();
        if (content.deployment().isPresent() || (lifecycle != null && lifecycle.isRemoved())) {
            return Optional.of(
                    "is being deployed (expected: no deployment); wait for its end, or run 'muster keeper cancel'");
        }
        UnitManifests.Stored manifests = lifecycle == null ? null : lifecycle.manifests();
        if (manifests != null
                && manifests.withheld() != null
                && !manifests.withheld().equals(manifests.process())) {
            return Optional.of("keeps its former manifest after a failed deployment (expected: the manifest in "
                    + unit.file() + "); correct that file or restore the former one, and run 'muster keeper apply'");
        }
        // Skip the node: the script corrects its manifest, and restarts it in any case.
        if (unit.isNode()) {
            return Optional.empty();
        }
        Manifest file = unit.manifest();
        boolean isChanged = manifests != null
                && !YamlTree.read(manifests.loaded().text())
                        .equals(YamlTree.read(file.source().text()));
        ProcessRecord.Details running = content.memo().process() == null ? null : content.details();
        return isChanged || (running != null && isOutdated(running, file)) ? Optional.of(CHANGED) : Optional.empty();
    }

    private boolean isOutdated(ProcessRecord.Details running, Manifest file) {
        if (RunningManifest.isOutdated(
                RunningManifest.of(running.manifest().on(file.source().host()), file), file)) {
            return true;
        }
        Manifest.Launch launch = file.launch();
        try {
            String digest = VariableParser.digest(EnvironmentFile.read(new Manifest.Launch(
                    launch.user().or(() -> Optional.of(layout.services())), launch.environmentFiles(), List.of())));
            return running.variables() != null && !running.variables().equals(digest);
        } catch (IOException reportedAsInvalid) {
            return false;
        }
    }
}
