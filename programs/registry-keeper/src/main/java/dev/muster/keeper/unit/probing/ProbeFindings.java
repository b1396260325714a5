// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.probing;

import dev.muster.client.InstanceKey;
import dev.muster.host.probe.ProbeOutcome;
import dev.muster.keeper.edge.Readiness;
import dev.muster.keeper.unit.lifecycle.Phase;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Collects the results of the probes of one program for its {@link ProbeReport}. No I/O; not thread-safe.
 *
 * <p>A failure is reported as the HTTP status, {@code timeout}, {@code refused}, {@code not serving}, or an exit code
 * such as {@code exit 1}. {@code apply} and {@code replace} warn of a probe that passes only by a redirect. They do so
 * only after a success, and the warning does not change their exit code. For a unit without a process, {@code apply}
 * waits up to 2 s for the first result.
 */
public final class ProbeFindings {
    /** Redirect warnings, by the manifest key of the probe. */
    private final Map<String, String> warnings = new TreeMap<>();

    private Readiness whileUnready;
    private boolean hasResult;

    /** {@code phase} is that of the program before the first probe of this keeper. */
    public ProbeFindings(Phase phase) {
        whileUnready = switch (phase) {
            case READY -> Readiness.BUSY;
            case UNREADY -> Readiness.POSSIBLY_BUSY;
            case DOWN, STARTING, DRAINING, STOPPING, HUNG -> Readiness.UNAVAILABLE;
        };
    }

    /** Records a result of the readiness probe. {@code phase} is the phase after that result was applied. */
    public void readinessProbed(PeriodicProbe.Result result, Phase phase) {
        note("ready", result);
        if (result.success() && phase == Phase.READY) {
            whileUnready = Readiness.BUSY;
        } else if (phase == Phase.STARTING || !(result.success() || result.isTimeout())) {
            whileUnready = Readiness.UNAVAILABLE;
        }
    }

    public void livenessProbed(PeriodicProbe.Result result) {
        note("alive", result);
    }

    /** Clears the warnings, because a new manifest may have removed a probe. */
    public void forgetWarnings() {
        warnings.clear();
    }

    public ProbeReport report(Optional<InstanceKey> instance, Phase phase) {
        Readiness readiness = switch (phase) {
            case READY -> Readiness.READY;
            case UNREADY -> whileUnready;
            case DOWN, STARTING, DRAINING, STOPPING, HUNG -> Readiness.UNAVAILABLE;
        };
        boolean isProbed = phase == Phase.STARTING || phase == Phase.READY || phase == Phase.UNREADY;
        return new ProbeReport(instance, readiness, isProbed ? List.copyOf(warnings.values()) : List.of(), hasResult);
    }

    private void note(String key, PeriodicProbe.Result result) {
        hasResult = true;
        warnings.remove(key);
        if (result.outcome() instanceof ProbeOutcome.Passed passed) {
            passed.redirect().ifPresent(status -> warnings.put(key, redirectWarning(key, status)));
        }
    }

    private static String redirectWarning(String key, int status) {
        return "the probe " + key + " passes only by a redirect (HTTP " + status + "; expected: 2xx), so it may miss a "
                + "broken application. Use the final URL, or set " + key
                + ".headers, for instance {X-Forwarded-Proto: https}";
    }
}
