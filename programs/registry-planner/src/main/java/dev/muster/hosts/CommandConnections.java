// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.hosts.ssh.HostProgram;
import dev.muster.hosts.ssh.Ssh;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The connections of one command to its hosts. For one thread, apart from {@link #close}. */
final class CommandConnections implements AutoCloseable {
    private final Ssh ssh;
    private final HostCaller hosts;

    /** A part of a command. */
    @FunctionalInterface
    interface Work {
        int run() throws IOException, InterruptedException;
    }

    /**
     * Opens no connection yet.
     *
     * @param scripts the directory with the start script
     * @param locale the user's LC_ALL
     * @param prerequisites the programs that each host needs
     */
    CommandConnections(
            Distribution distribution, Path scripts, String locale, List<String> prerequisites, Terminal terminal)
            throws IOException {
        HostProgram program = HostProgram.read(
                List.of(distribution.directory().resolve("bin/launcher/java.sh"), scripts.resolve("start.sh")),
                distribution.programJars(),
                prerequisites);
        String options = Objects.requireNonNullElse(System.getenv("MUSTER_SSH_OPTIONS"), "");
        this.ssh = new Ssh(
                List.of(("ssh " + options).strip().split("\\s+", -1)),
                program,
                variables -> restoreLocale(variables, locale));
        this.hosts = new HostCaller(ssh::start, terminal);
    }

    /**
     * Restores the user's LC_ALL in the environment of ssh. The launcher may have set another locale for this program,
     * and ssh would pass that on to hosts that lack it.
     */
    private static void restoreLocale(Map<String, String> environment, String locale) {
        environment.compute("LC_ALL", (name, own) -> locale.isEmpty() ? null : locale);
    }

    HostCaller hosts() {
        return hosts;
    }

    /** Runs a part of a command, prints why it has failed, and returns its exit code. */
    static int exitCode(Terminal terminal, Work work) {
        try {
            return work.run();
        } catch (CommandFailure e) {
            Optional.ofNullable(e.getMessage())
                    .filter(message -> !message.isEmpty())
                    .ifPresent(terminal::say);
            return e.code();
        } catch (IOException e) {
            terminal.say("a file or program of this machine cannot be used: " + e);
            return CommandFailure.FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return CommandFailure.FAILED;
        }
    }

    /** Aborts the running calls, and closes the connections. */
    @Override
    public void close() {
        ssh.close();
    }
}
