// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.host.layout.HostFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Starts and stops the node: through its keeper, or through systemd where it was installed that way by hand. */
public record NodeControl(LocalHost host) {
    /** The answer of {@link #restart} for a node that it has left alone. */
    public static final String SPARED = "listening";

    private static final long END_SECONDS = 180;
    private static final int LOG_LINES = 5;
    private static final Duration LOG_TIMEOUT = Duration.ofSeconds(10);

    /** Starts the keeper and the node unless they run. Restarts the keeper if its files are newer than its start. Prints its actions. */
    public void start() throws IOException {
        if (runsWithoutKeeper()) {
            return;
        }
        ManifestOnHost manifest = host.nodeFiles().manifest();
        // The node was installed by hand as a systemd service, which an earlier stop has disabled. No keeper manifest
        // replaces that service yet, so it is enabled again.
        if (!manifest.exists() && host.systemd().has(Systemd.SERVER)) {
            host.systemd().control("enable", "--quiet", "--now", Systemd.SERVER).run();
            host.reply().output("muster-server.service is started");
            return;
        }
        host.keeper().startUnlessItHasRead(host.path(HostFile.SETTINGS), manifest.file());
        if (host.nodeProcess().state() != NodeProcess.State.LISTENING) {
            host.muster()
                    .command("keeper", "start", "--no-wait", manifest.unit())
                    .run();
        }
    }

    private boolean runsWithoutKeeper() throws IOException {
        return host.systemd().isActive(Systemd.SERVER);
    }

    /**
     * Makes the host use the release and these settings, and restarts its node. The new keeper first adopts the running node, so that
     * this is down only for a short time. The keeper then carries out the restart by itself, also if the connection breaks.
     *
     * @param sparesListening whether a node that takes part in the cluster is left alone
     */
    public void restart(NodeFiles.Plan plan, boolean sparesListening) throws IOException {
        host.nodeFiles().writeSettings(plan);
        host.nodeFiles().writeUnits(plan);
        host.installation().use();
        host.keeper().start();
        if (sparesListening && host.nodeProcess().state() == NodeProcess.State.LISTENING) {
            host.reply().output(SPARED);
            return;
        }
        if (runsWithoutKeeper()) {
            host.systemd().disable(Systemd.SERVER);
            host.reply()
                    .output(
                            "the keeper runs the node in place of muster-server.service; variables of that unit belong in "
                                    + host.nodeFiles().manifest().file());
        }
        restart();
    }

    /** Restarts the node with the release and the settings that the host has. */
    public void restart() throws IOException {
        if (runsWithoutKeeper()) {
            host.systemd().control("restart", Systemd.SERVER).run();
            return;
        }
        Optional<Long> pid = host.nodeProcess().find();
        host.muster()
                .command(
                        "keeper",
                        "restart",
                        "--no-wait",
                        host.nodeFiles().manifest().unit())
                .runSilently();
        if (pid.isPresent()) {
            host.require(
                    END_SECONDS,
                    () -> NodeProcess.hasEnded(pid.get()),
                    "the node, process " + pid.get() + ", has not ended after " + END_SECONDS + " s");
        }
    }

    /** Stops the node, and the keeper if it has no other manifest. Fails if the node still runs. All data stays. */
    public void stop() throws IOException {
        if (runsWithoutKeeper() || host.systemd().isEnabled(Systemd.SERVER)) {
            host.systemd().disable(Systemd.SERVER);
        }
        ManifestOnHost manifest = host.nodeFiles().manifest();
        if (manifest.exists()) {
            stopUnit(manifest);
        }
        // Looks for the process even so, because a node keeps running after its keeper has ended.
        Optional<Long> pid = host.nodeProcess().find();
        if (pid.isPresent() && host.nodeProcess().hasOurSettings(pid.get())) {
            ProcessHandle.of(pid.get()).ifPresent(ProcessHandle::destroy);
            var _ = host.await(END_SECONDS, () -> host.nodeProcess().find().isEmpty());
        }
        Optional<Long> left = host.nodeProcess().find();
        if (left.isPresent()) {
            throw new RequestFailure("the node still runs as process " + left.get() + "; stop it by hand");
        }
    }

    private void stopUnit(ManifestOnHost manifest) throws IOException {
        host.keeper().stopUnitIfItRuns(manifest.unit());
        if (ManifestOnHost.paths(host).equals(List.of(manifest.file()))) {
            host.keeper().end();
        } else if (!host.keeper().runs()) {
            host.reply()
                    .output(
                            "the keeper does not run, and may start the node when it runs again; then repeat: hosts.sh down");
        }
    }

    /** Stops a node that waits for a restore. Its keeper runs on if possible. */
    void stopWaiting() throws IOException {
        ManifestOnHost manifest = host.nodeFiles().manifest();
        if (manifest.exists()) {
            host.keeper().stopUnitIfItRuns(manifest.unit());
        }
        if (host.nodeProcess().find().isPresent()) {
            stop();
        }
    }

    /** Allows the node to bootstrap an empty cluster at its next start. */
    public void allowBootstrap() throws IOException {
        stopWaiting();
        host.nodeFiles().setBootstrap(true);
    }

    /** Prints the units of the keeper, and the end of the node's log. */
    public void explain() throws IOException {
        var _ = host.muster().command("keeper", "ps").exitCode(host.reply()::output);
        Path log = host.path(HostFile.KEEPER_DATA)
                .resolve("logs/" + host.nodeFiles().manifest().unit() + ".log");
        // Reads the log as the owner of the directory, because that user may have replaced it with a link to any file.
        String owner = Files.getOwner(host.path(HostFile.KEEPER_DATA)).getName();
        host.accounts()
                .as(owner, "tail", "-n", LOG_LINES, "--", log)
                .within(LOG_TIMEOUT)
                .run();
    }
}
