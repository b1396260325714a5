// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.config.FileProblem;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.manifest.RegistryRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads the manifests as the keeper will read them after the conversion to separate users, and reports those for which
 * {@code keeper apply} would fail. Stateless.
 */
final class UnitReader {
    private UnitReader() {}

    /** Returns the units, including those that are invalid only because the host lacks something. */
    static List<UnitToConvert> read(Layout layout, String host, ConversionReport report) {
        if (Files.notExists(layout.manifests(), LinkOption.NOFOLLOW_LINKS)) {
            return List.of();
        }
        try {
            Manifests checked = Manifests.read(layout.manifests(), host, Optional.of(layout.services()));
            checked.problems()
                    .forEach((name, lines) -> lines.lines()
                            .filter(line -> !isAboutFutureUser(line))
                            .forEach(line -> report.problem(
                                    layout.manifests().resolve(name + ".yaml") + ": " + withRemedy(line))));
            checked.misnamed()
                    .forEach((file, reason) -> report.problem(layout.manifests().resolve(file) + ": " + reason));
            List<UnitToConvert> units = Manifests.parse(layout.manifests(), host).units().stream()
                    .map(manifest -> UnitToConvert.of(manifest, layout))
                    .toList();
            units.forEach(unit -> RegistryRules.refusal(unit.manifest())
                    .ifPresent(refusal -> report.problem(unit.file() + ": " + withRemedy(refusal))));
            return units;
        } catch (IOException e) {
            report.problem(FileProblem.text(e) + " (expected: a directory with manifests); correct that");
            return List.of();
        }
    }

    private static boolean isAboutFutureUser(String problem) {
        return Stream.of(Layout.NODE_USER, Layout.BACKUP_USER)
                .anyMatch(user -> problem.startsWith("user: " + user + " "));
    }

    private static String withRemedy(String problem) {
        return problem.contains("belongs to user")
                ? problem + "; that user may have changed it: review it, then chown root"
                : problem + "; correct that, and run 'muster keeper apply'";
    }
}
