// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.config.YamlDocument;
import dev.muster.host.DaemonThreads;
import dev.muster.hosts.request.HostQuery;
import dev.muster.hosts.ssh.Answer;
import dev.muster.hosts.wire.BoundedLineReader;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The command of {@code --verify}, which a shell runs on this machine for each new instance. Immutable. */
record Verification(String command, Duration limit) {
    private static final int MAX_COPIES = 100;

    /**
     * How long to wait for the rest of the output after the command has exited. A process that the command leaves
     * behind can keep the output open.
     */
    private static final Duration OUTPUT_GRACE = Duration.ofSeconds(1);

    /**
     * Runs the command for each instance on a host, and returns why the verification has failed. It also fails if the
     * command cannot be run for an instance.
     */
    Optional<String> problem(StepContext context, String service, String manifest, String host, String release)
            throws IOException, InterruptedException {
        InstanceAddresses addresses = new InstanceAddresses(YamlDocument.parse(manifest), Arguments.nameOf(host));
        List<Map<String, String>> instances = List.of(Map.of());
        if (!addresses.names().isEmpty()) {
            Answer answer = context.hosts().ask(host, new HostQuery.ListEndpoints(service));
            if (answer.hasFailed()
                    || answer.output().isEmpty()
                    || answer.output().size() > MAX_COPIES) {
                return Optional.of("the address of the new instance is unknown: " + answer.errorText());
            }
            try {
                instances = answer.output().stream().map(addresses::variables).toList();
            } catch (IllegalArgumentException e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
        }
        for (Map<String, String> instance : instances) {
            context.terminal()
                    .say("verifying " + service + " on " + host
                            + Optional.ofNullable(instance.get("INSTANCE_URL"))
                                    .map(url -> " at " + url)
                                    .orElse(""));
            ProcessBuilder shell = new ProcessBuilder("/bin/sh", "-c", command);
            shell.environment().keySet().removeIf(name -> name.matches("INSTANCE_(URL|ADDRESS.*)"));
            shell.environment().putAll(instance);
            shell.environment().putAll(Map.of("INSTANCE_HOST", host, "INSTANCE_RELEASE", release));
            Optional<String> problem = run(shell, context.terminal());
            if (problem.isPresent()) {
                return problem;
            }
        }
        return Optional.empty();
    }

    private Optional<String> run(ProcessBuilder shell, Terminal terminal) throws IOException, InterruptedException {
        Process process = shell.redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .start();
        Thread output = DaemonThreads.named("verify")
                .newThread(() -> BoundedLineReader.read(
                        process.getInputStream(), line -> terminal.printError("verify: " + line)));
        output.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> kill(process)));
        try {
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                return Optional.of("the command has not ended after " + limit.toSeconds() + " s (--verify-timeout)");
            }
            return process.exitValue() == 0
                    ? Optional.empty()
                    : Optional.of("the command has exited with " + process.exitValue());
        } finally {
            kill(process);
            output.join(OUTPUT_GRACE.toMillis());
        }
    }

    private static void kill(Process process) {
        if (process.isAlive()) {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.toHandle().destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
