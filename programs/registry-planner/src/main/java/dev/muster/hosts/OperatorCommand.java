// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The result of a command of {@code muster} with the operator's certificate. It runs on this machine, because a host for services must
 * not see that key. Immutable.
 *
 * @param output its standard output, which has to be short
 * @param problem why it has failed
 */
record OperatorCommand(String output, Optional<String> problem) {
    /** Runs a command at these endpoints, unless MUSTER_ENDPOINTS names others. */
    static OperatorCommand run(StepContext context, String endpointsOfHost, List<String> command)
            throws IOException, InterruptedException {
        String endpoints = Optional.ofNullable(System.getenv("MUSTER_ENDPOINTS"))
                .filter(own -> !own.isEmpty())
                .orElse(endpointsOfHost);
        TlsDirectory tls = context.tls();
        String credential = context.cluster().credential().orElseThrow();
        List<String> words = new ArrayList<>(command);
        words.addAll(List.of("--endpoints=" + endpoints, "--cacert=" + tls.authorities()));
        words.addAll(List.of("--cert=" + tls.certificate(credential), "--key=" + tls.key(credential)));
        ProcessBuilder builder = context.distribution().muster(words).redirectOutput(ProcessBuilder.Redirect.PIPE);
        builder.environment().keySet().removeAll(Set.of("MUSTER_TOKEN", "MUSTER_TOKEN_FILE", "MUSTER_WRITE_OUT"));
        Process process = builder.start();
        String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8).stripTrailing();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return new OperatorCommand(
                output,
                process.waitFor() == 0
                        ? Optional.empty()
                        : Optional.of("at " + endpoints + " (MUSTER_ENDPOINTS can name other addresses): " + errors));
    }
}
