// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.drill;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.process.MemberProcess;
import dev.muster.config.DurationText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * {@code muster drill}: injects a fault into the cluster and checks that no acknowledged write is lost.
 *
 * <p>The command runs on the host of the node and sends a signal to its process. There is no remote call that stops the leader,
 * because anybody who reaches the port could use it. The restart is left to the node's supervisor, so the drill tests that too.
 */
@Command(
        name = "drill",
        header = "Injects a fault into a node and checks that no acknowledged write is lost.",
        description = {
            "During the fault, registers 200 instances per second and takes numbers from the keyspace "
                    + "muster-drill. Afterwards, reads every acknowledged write back from each node. Starts "
                    + "only if all nodes serve.",
            "The target is the leader. If the leader runs on another host, a node of this host "
                    + "becomes the leader first.",
            "Exits with 1 if a write was lost or a number was issued twice, and with 5 if the node "
                    + "does not serve again in time."
        })
public final class DrillCommand {
    private static final String HOME_PROPERTY = "muster.home";
    private static final Duration MIN_PAUSE = Duration.ofMillis(100);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(30);
    /** The session TTL, long enough that the instances of the load do not expire during the drill. */
    private static final Duration SESSION_TTL = Duration.ofMinutes(2);

    private static final Duration MIN_WAIT = Duration.ofSeconds(1);
    private static final Duration MAX_WAIT = Duration.ofMinutes(10);

    private final Context context;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            scope = ScopeType.INHERIT,
            description = "How long to wait for each step, such as the restart of the node, 1s to 10m. Default: 1m")
    private Duration stepTimeout = Duration.ofMinutes(1);

    public DrillCommand(Context context) {
        this.context = context;
    }

    @Command(name = "leader-kill", header = "Kills the process of the leader.")
    int leaderKill(@Option(names = "--yes", description = "Confirms the drill.") boolean yes) {
        return fault("leader-kill", "is killed", yes, node -> {
            node.kill();
            return () -> !node.isAlive();
        });
    }

    @Command(name = "leader-pause", header = "Pauses the process of the leader.")
    int leaderPause(
            @Option(names = "--yes", description = "Confirms the drill.") boolean yes,
            @Option(
                            names = "--for",
                            paramLabel = "DURATION",
                            defaultValue = "5s",
                            description = "The length of the pause, 100ms to 30s. Default: 5s")
                    Duration length) {
        if (length.compareTo(MIN_PAUSE) < 0 || length.compareTo(MAX_PAUSE) > 0) {
            throw CliException.invalid("--for: " + DurationText.human(length), "100ms to 30s");
        }
        if (stepTimeout.compareTo(length) <= 0) {
            throw CliException.invalid(
                    "--wait: " + DurationText.human(stepTimeout), "longer than --for, " + DurationText.human(length));
        }
        return fault("leader-pause", "is paused for " + DurationText.human(length), yes, node -> {
            node.pause(length);
            return context.deadline(length)::isExpired;
        });
    }

    @Command(name = "restart", header = "Stops the leader with SIGTERM; a keeper or systemd has to start it again.")
    int restart(@Option(names = "--yes", description = "Confirms the drill.") boolean yes) {
        return fault("restart", "is stopped", yes, node -> {
            node.stop();
            return () -> !node.isAlive();
        });
    }

    @Command(
            name = "restore",
            header = "Saves a backup and restores it into a temporary node on this host.",
            description = "The live cluster only serves the load and the backup. The temporary node is deleted "
                    + "afterwards.")
    int restore() {
        String home = System.getProperty(HOME_PROPERTY);
        if (home == null) {
            throw new CliException(ExitCode.ERROR, "restore starts a node (expected: run by bin/muster)");
        }
        checkStepTimeout();
        return context.withClient(
                        SESSION_TTL,
                        client -> new RestoreDrill(
                                        context,
                                        client,
                                        new Drill(context, client, "restore", stepTimeout),
                                        Path.of(home, "bin", "muster"))
                                .run())
                .number();
    }

    private int fault(String name, String effect, boolean yes, Drill.Fault fault) {
        checkStepTimeout();
        Consumer<MemberProcess> announce = node -> {
            String sentence =
                    node.member().node() + " (process " + node.process().pid() + ") " + effect;
            if (!yes) {
                throw new CliException(ExitCode.REFUSED, sentence + " by this drill: confirm it with --yes");
            }
            context.output().printMessage(sentence);
        };
        return context.withClient(
                        SESSION_TTL, client -> new Drill(context, client, name, stepTimeout).run(fault, announce))
                .number();
    }

    private void checkStepTimeout() {
        if (stepTimeout.compareTo(MIN_WAIT) < 0 || stepTimeout.compareTo(MAX_WAIT) > 0) {
            throw CliException.invalid("--wait: " + DurationText.human(stepTimeout), "1s to 10m");
        }
    }
}
