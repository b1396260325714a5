// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.access.AccessCommand;
import dev.muster.cli.access.TlsCommand;
import dev.muster.cli.backup.BackupCommand;
import dev.muster.cli.checker.CheckerCommand;
import dev.muster.cli.cluster.HashCommand;
import dev.muster.cli.cluster.LeaderCommand;
import dev.muster.cli.cluster.LeasesCommand;
import dev.muster.cli.cluster.MembersCommand;
import dev.muster.cli.cluster.QuotaCommand;
import dev.muster.cli.cluster.SnapshotCommand;
import dev.muster.cli.cluster.StatusCommand;
import dev.muster.cli.cluster.UpgradeCommand;
import dev.muster.cli.context.Context;
import dev.muster.cli.deploy.DeployCommand;
import dev.muster.cli.deploy.HistoryCommand;
import dev.muster.cli.deploy.LogsCommand;
import dev.muster.cli.deploy.RestartCommand;
import dev.muster.cli.deploy.RollbackCommand;
import dev.muster.cli.deploy.UndeployCommand;
import dev.muster.cli.diagnosis.DebugCommand;
import dev.muster.cli.diagnosis.DoctorCommand;
import dev.muster.cli.diagnosis.VersionCommand;
import dev.muster.cli.drill.DrillCommand;
import dev.muster.cli.events.EventsCommand;
import dev.muster.cli.events.FailoversCommand;
import dev.muster.cli.files.ApplyCommand;
import dev.muster.cli.files.ExportCommand;
import dev.muster.cli.health.NotifyCommand;
import dev.muster.cli.health.ProblemsCommand;
import dev.muster.cli.health.PsCommand;
import dev.muster.cli.keeper.KeeperCommand;
import dev.muster.cli.mirror.MirrorCommand;
import dev.muster.cli.services.ExplainCommand;
import dev.muster.cli.services.HostsCommand;
import dev.muster.cli.services.LossesCommand;
import dev.muster.cli.services.MaintenanceCommand;
import dev.muster.cli.services.ServicesCommand;
import dev.muster.cli.setup.InternalCommands;
import dev.muster.cli.standby.StandbyCommand;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * The top-level command and the list of all its subcommands. The subcommands are added on demand, because picocli takes longer to read
 * the annotations of all of them than most commands take to run. Not thread-safe.
 */
final class Commands {
    private static final String COMPLETION = "completion";

    private final CommandLine top;

    /** The factories of all commands by name, in the order of the help. */
    private final Map<String, Supplier<Object>> all = new LinkedHashMap<>();

    private final Map<CommandTopic, List<String>> topics = new EnumMap<>(CommandTopic.class);

    Commands(MusterCommand muster, Context context) {
        top = new CommandLine(muster);
        Help.addOptions(top);
        Help.groupCommands(top, topics);
        define(CommandTopic.DEPLOYMENT, "deploy", () -> new DeployCommand(context));
        define(CommandTopic.DEPLOYMENT, "logs", () -> new LogsCommand(context));
        define(CommandTopic.DEPLOYMENT, "restart", () -> new RestartCommand(context));
        define(CommandTopic.DEPLOYMENT, "history", () -> new HistoryCommand(context));
        define(CommandTopic.DEPLOYMENT, "rollback", () -> new RollbackCommand(context));
        define(CommandTopic.DEPLOYMENT, "undeploy", () -> new UndeployCommand(context));
        define(CommandTopic.SERVICES, "services", () -> new ServicesCommand(context));
        define(CommandTopic.SERVICES, "explain", () -> new ExplainCommand(context));
        define(CommandTopic.SERVICES, "ps", () -> new PsCommand(context));
        define(CommandTopic.SERVICES, "problems", () -> new ProblemsCommand(context));
        define(CommandTopic.SERVICES, "hosts", () -> new HostsCommand(context));
        define(CommandTopic.SERVICES, "losses", () -> new LossesCommand(context));
        define(CommandTopic.SERVICES, "maintenance", () -> new MaintenanceCommand(context));
        define(CommandTopic.SERVICES, "events", () -> new EventsCommand(context));
        define(CommandTopic.SERVICES, "apply", () -> new ApplyCommand(context));
        define(CommandTopic.SERVICES, "export", () -> new ExportCommand(context));
        define(CommandTopic.SERVICES, "xds", () -> new XdsCommand(context));
        define(CommandTopic.COORDINATION, "lock", () -> new LockCommand(context));
        define(CommandTopic.COORDINATION, "locks", () -> new LocksCommand(context));
        define(CommandTopic.COORDINATION, "keys", () -> new KeysCommand(context));
        define(CommandTopic.CLUSTER, "status", () -> new StatusCommand(context));
        define(CommandTopic.CLUSTER, "members", () -> new MembersCommand(context));
        define(CommandTopic.CLUSTER, "leader", () -> new LeaderCommand(context));
        define(CommandTopic.CLUSTER, "upgrade", () -> new UpgradeCommand(context));
        define(CommandTopic.CLUSTER, "quota", () -> new QuotaCommand(context));
        define(CommandTopic.CLUSTER, "leases", () -> new LeasesCommand(context));
        define(CommandTopic.CLUSTER, "snapshot", () -> new SnapshotCommand(context));
        define(CommandTopic.SECURITY, "access", () -> new AccessCommand(context));
        define(CommandTopic.SECURITY, "tls", () -> new TlsCommand(context));
        define(CommandTopic.RECOVERY, "backup", () -> new BackupCommand(context));
        define(CommandTopic.RECOVERY, "standby", () -> new StandbyCommand(context));
        define(CommandTopic.RECOVERY, "recover", RecoverCommand::new);
        define(CommandTopic.DIAGNOSIS, "doctor", () -> new DoctorCommand(context));
        define(CommandTopic.DIAGNOSIS, "debug", () -> new DebugCommand(context));
        define(CommandTopic.DIAGNOSIS, "failovers", () -> new FailoversCommand(context));
        define(CommandTopic.DIAGNOSIS, "hash", () -> new HashCommand(context));
        define(CommandTopic.DIAGNOSIS, "bench", () -> new BenchCommand(context));
        define(CommandTopic.DIAGNOSIS, "drill", () -> new DrillCommand(context));
        define(CommandTopic.DAEMONS, "server", ServerCommand::new);
        define(CommandTopic.DAEMONS, "keeper", () -> new KeeperCommand(context));
        define(CommandTopic.DAEMONS, "notify", () -> new NotifyCommand(context));
        define(CommandTopic.DAEMONS, "checker", () -> new CheckerCommand(context));
        define(CommandTopic.DAEMONS, "mirror", () -> new MirrorCommand(context));
        define(CommandTopic.INSTALLATION, "archive", ArchiveCommand::new);
        define(CommandTopic.INSTALLATION, "version", () -> new VersionCommand(context));
        define(CommandTopic.INSTALLATION, "tour", () -> new InternalCommands(context));
        define(CommandTopic.INSTALLATION, COMPLETION, () -> new CompletionCommand(context, top));
    }

    private void define(CommandTopic topic, String name, Supplier<Object> command) {
        all.put(name, command);
        topics.computeIfAbsent(topic, _ -> new ArrayList<>()).add(name);
    }

    /** Returns the top-level command, with the commands that have been added. */
    CommandLine top() {
        return top;
    }

    /** Adds the command with this name. Adds all commands for {@code completion} and for an unknown name. */
    void addFor(String name) {
        Supplier<Object> command = all.get(name);
        if (command == null || name.equals(COMPLETION)) {
            addAll();
        } else {
            top.addSubcommand(name, command.get());
        }
    }

    void addAll() {
        all.forEach((name, command) -> top.addSubcommand(name, command.get()));
        top.getSubcommands().values().forEach(command -> addBelow(command, Optional.empty()));
    }

    /** Whether the command has subcommands, added or not. */
    static boolean hasSubcommands(CommandLine command) {
        Command definition = command.getCommand().getClass().getAnnotation(Command.class);
        return !command.getSubcommands().isEmpty() || (definition != null && !definition.addMethodSubcommands());
    }

    /**
     * Adds the named subcommand to a command with {@code addMethodSubcommands = false}. Adds all subcommands if the name is absent or
     * unknown. Does nothing if the command has its subcommands already.
     */
    static void addBelow(CommandLine command, Optional<String> name) {
        if (command.getSubcommands().isEmpty()) {
            List<Method> methods =
                    CommandLine.getCommandMethods(command.getCommand().getClass(), null);
            List<Method> named = methods.stream()
                    .filter(method -> name.equals(
                            Optional.of(method.getAnnotation(Command.class).name())))
                    .toList();
            (named.isEmpty() ? methods : named).forEach(command::addSubcommand);
        }
    }
}
