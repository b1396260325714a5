// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.edge;

import dev.muster.keeper.edge.RouteFileUpdater.Check;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Finds the upstreams that the proxy's check rejects. A proxy rejects a whole configuration if it cannot resolve a
 * single host name. This class therefore bisects the new upstreams, which needs few checks even for hundreds of them.
 *
 * <p>An instance handles one route. The files of the other routes must not change during the search. Confined to one
 * thread.
 */
final class UpstreamBisection {
    /** A check that resolves names may block on each of them. Upstreams not tried before the timeout are left out. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Supplier<Check> check;
    private final Writer writer;
    private final long deadline = System.nanoTime() + TIMEOUT.toNanos();
    private final Map<Upstream, String> rejected = new LinkedHashMap<>();
    private String lastOutput = "";

    /** Writes a list of upstreams to the file that the proxy reads. */
    @FunctionalInterface
    interface Writer {
        void write(List<Upstream> upstreams) throws IOException;
    }

    UpstreamBisection(Supplier<Check> check, Writer writer) {
        this.check = check;
        this.writer = writer;
    }

    /**
     * Searches a list that the check rejected as a whole.
     *
     * @param candidates all upstreams
     * @param proven upstreams that an earlier check accepted; the trial starts with them to keep them if possible
     * @return whether single upstreams cause the rejection. If so, {@link #rejected} contains them, and the file contains
     *     all others
     */
    boolean isolate(List<Upstream> candidates, Set<Upstream> proven) throws IOException {
        List<Upstream> accepted = candidates.stream().filter(proven::contains).toList();
        if (accepted.isEmpty() || !passes(accepted)) {
            accepted = List.of();
            if (!passes(accepted)) {
                return false;
            }
        }
        List<Upstream> base = accepted;
        addPassing(
                base, candidates.stream().filter(each -> !base.contains(each)).toList());
        writer.write(
                candidates.stream().filter(each -> !rejected.containsKey(each)).toList());
        return true;
    }

    /** The rejected upstreams, each with the output of the check. */
    Map<Upstream, String> rejected() {
        return rejected;
    }

    /** Adds the upstreams that pass the check to the accepted ones, by bisection. */
    private List<Upstream> addPassing(List<Upstream> accepted, List<Upstream> untested) throws IOException {
        if (untested.isEmpty()) {
            return accepted;
        }
        List<Upstream> all = new ArrayList<>(accepted);
        all.addAll(untested);
        if (passes(all)) {
            return all;
        }
        if (untested.size() == 1) {
            rejected.put(untested.get(0), lastOutput);
            return accepted;
        }
        int half = untested.size() / 2;
        return addPassing(addPassing(accepted, untested.subList(0, half)), untested.subList(half, untested.size()));
    }

    private boolean passes(List<Upstream> upstreams) throws IOException {
        if (System.nanoTime() > deadline) {
            lastOutput = "not checked, because the earlier checks took more than " + TIMEOUT.toSeconds() + " s";
            return false;
        }
        writer.write(upstreams);
        Check result = check.get();
        lastOutput = result.output();
        return result.exitCode() == 0;
    }
}
