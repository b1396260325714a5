// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.SecretFile;
import dev.muster.config.ValueParsers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Warns of valid manifests that are likely to cause trouble. Stateless. */
public final class ManifestAdvice {
    /**
     * A liveness probe should tolerate this time, because slow calls can occupy all workers of a healthy server for
     * that long.
     */
    private static final Duration BUSY_TIME = Duration.ofSeconds(10);

    private ManifestAdvice() {}

    /** One line for each warning. */
    public static List<String> about(Manifest manifest) {
        List<String> warnings = new ArrayList<>();
        // TCP probes are exempt, because the kernel accepts connections for a busy server, too.
        manifest.alive()
                .filter(probe -> !(probe.target() instanceof Manifest.Target.Tcp))
                .map(ManifestAdvice::tolerance)
                .filter(tolerance -> tolerance.compareTo(BUSY_TIME) < 0)
                .ifPresent(tolerance -> warnings.add("alive: a server that is too busy to answer for "
                        + ValueParsers.text(tolerance) + " is killed (expected: at least "
                        + ValueParsers.text(BUSY_TIME)
                        + ", for instance timeout: 5s, failures: 3)"));
        if (manifest.memory().limitBytes().isPresent() && manifest.memoryLimit().isEmpty()) {
            warnings.add("memory.limit has no effect on a node, which bounds its own memory; remove it");
        }
        for (Path file : manifest.launch().environmentFiles()) {
            SecretFile.warning(file).ifPresent(warnings::add);
            warnings.addAll(unexpandedReferences(file, manifest.launch().user()));
        }
        return warnings.stream()
                .map(warning -> manifest.name() + ": " + warning)
                .toList();
    }

    /**
     * Warns of variable references, which are not expanded. Does not quote them, because they could be part of a
     * password.
     */
    private static List<String> unexpandedReferences(Path file, Optional<String> user) {
        try {
            return EnvironmentFile.namesWithReferences(file, user).stream()
                    .map(name -> file + ": " + name + " refers to a variable, which is not expanded"
                            + " (expected: the complete value, or single quotes around a value with a literal $)")
                    .toList();
        } catch (IOException e) {
            // An unreadable file is an error of the manifest or of the start, and is reported there.
            return List.of();
        }
    }

    private static Duration tolerance(Manifest.Probe probe) {
        Duration interval = Collections.max(List.of(probe.every(), probe.timeout()));
        return probe.timeout().plus(interval.multipliedBy(probe.failures() - 1L));
    }
}
