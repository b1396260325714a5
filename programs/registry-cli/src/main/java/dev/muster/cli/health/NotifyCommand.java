// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.health;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.client.MusterClient;
import dev.muster.config.SecretFile;
import dev.muster.config.WebhookUrl;
import dev.muster.host.Deadline;
import dev.muster.host.HostName;
import dev.muster.host.SteadyClock;
import dev.muster.sync.notify.CommandReceiver;
import dev.muster.sync.notify.DeliveryException;
import dev.muster.sync.notify.Message;
import dev.muster.sync.notify.Notifier;
import dev.muster.sync.notify.Receiver;
import dev.muster.sync.notify.Webhook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code muster notify}: sends messages about problems until it is stopped. */
@Command(
        name = "notify",
        header = "Sends a message when a problem lasts, and when it has ended.",
        description =
                "Reports a critical problem after 45 s and a warning after 10 minutes, also a registry that does not answer. "
                        + "Run two, on different hosts; only one of them sends each message. Runs until Ctrl-C.")
public final class NotifyCommand implements Callable<Integer> {
    private static final int MAX_HOST_CHARS = 100;

    private final Context context;

    @Option(
            names = "--url-file",
            paramLabel = "FILE",
            description = "Posts to the incoming webhook of Slack or Mattermost whose URL is in this file.")
    private @Nullable Path urlFile;

    @Option(
            names = "--command",
            paramLabel = "PROGRAM",
            description = "Runs this program with the message as its only argument, until it exits with 0.")
    private @Nullable Path command;

    @Option(names = "--test", description = "Sends one test message and exits. It does not call the registry.")
    private boolean test;

    public NotifyCommand(Context context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        Receiver receiver = receiver();
        String host = HostName.orElse("localhost");
        String name = host.substring(0, Math.min(host.length(), MAX_HOST_CHARS));
        if (!test) {
            // Adds the process id, so that two notifiers on the same host have different names.
            return context.withClient(client -> run(
                            client,
                            receiver,
                            name + "/" + ProcessHandle.current().pid()))
                    .number();
        }
        try {
            receiver.deliver(Message.test(name));
        } catch (DeliveryException e) {
            throw new CliException(ExitCode.ERROR, "the test message was not confirmed: " + e.getMessage(), e);
        }
        context.console().printMessage("sent a test message; the access to the registry was not tested");
        return ExitCode.OK.number();
    }

    private ExitCode run(MusterClient client, Receiver receiver, String name) {
        Notifier notifier = new Notifier(client.health(), receiver, name, new SteadyClock(), context::log);
        context.log("the notifier " + name + " has started");
        CompletableFuture<Void> never = new CompletableFuture<>();
        Deadline next = context.deadline(Duration.ZERO);
        while (!context.stop().await(never, next.remaining(Notifier.INTERVAL))) {
            next = context.deadline(Notifier.INTERVAL);
            notifier.poll();
        }
        return ExitCode.OK;
    }

    private Receiver receiver() {
        if (urlFile != null && command == null) {
            try {
                var _ = WebhookUrl.read(urlFile);
            } catch (IOException e) {
                throw new CliException(ExitCode.INVALID, "--url-file: " + e.getMessage(), e);
            }
            SecretFile.warning(urlFile).ifPresent(warning -> context.console().printMessage("warning: " + warning));
            return new Webhook(urlFile, InstantSource.system());
        }
        if (command == null || urlFile != null) {
            throw new CliException(
                    ExitCode.INVALID, "say where messages go (expected: either --url-file or --command)");
        }
        if (Files.isDirectory(command) || !Files.isExecutable(command)) {
            throw CliException.invalid("--command: " + command, "the path of a program that can be executed");
        }
        return new CommandReceiver(command);
    }
}
