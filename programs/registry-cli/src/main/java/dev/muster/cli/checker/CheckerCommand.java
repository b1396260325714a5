// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.checker;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.Converters;
import dev.muster.cli.context.ExitCode;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.config.FileProblem;
import dev.muster.config.check.CheckerNames;
import dev.muster.config.check.ServicePatterns;
import dev.muster.host.HostName;
import dev.muster.host.StopSignal;
import dev.muster.sync.checker.CheckerOptions;
import dev.muster.sync.checker.RunningChecker;
import dev.muster.sync.probe.AllowList;
import dev.muster.tls.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code muster checker}: runs health checks until it is stopped. */
@Command(
        name = "checker",
        header = "Runs the health checks of instances that cannot register themselves.",
        description = "Probes by TCP, HTTP or gRPC, and sets the status of an instance when its result changes. "
                + "Checkers of a group share the work; run two or three, on different hosts. Runs until Ctrl-C.")
public final class CheckerCommand implements Callable<Integer> {
    private static final Pattern NAME = Pattern.compile("(?!.*\\.\\.)[a-z0-9]([a-z0-9._-]{0,61}[a-z0-9])?");
    private static final int MAX_HOST_CHARS = 56;
    private static final int SUFFIXES = 1 << 24;

    private final Context context;

    @Option(
            names = "--allow",
            required = true,
            paramLabel = "NETWORKS:PORTS",
            description = "Where probes may go, such as 10.1.0.0/16:5432,8000-8999 or '[fd00::/8]:*'. Can be repeated.")
    private List<String> allow = new ArrayList<>();

    @Option(names = "--group", paramLabel = "GROUP", description = "Runs the checks of this group. Default: default")
    private String group = CheckerNames.DEFAULT_GROUP;

    @Option(
            names = "--service",
            paramLabel = "PATTERN",
            description =
                    "Only these services, such as 'db-*' or 'shop/*'. Can be repeated. Default: all, in all namespaces")
    private List<String> services = new ArrayList<>();

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Its name in results, unique in the group. Default: the host with a random suffix")
    private @Nullable String name;

    @Option(
            names = "--target-ca",
            paramLabel = "FILE",
            description = "The CAs of targets with TLS, as PEM. Default: those of the JVM")
    private @Nullable Path targetCa;

    public CheckerCommand(Context context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        CheckerOptions options = options();
        List<X509Certificate> authorities = authorities();
        return context.withClient(client -> run(client, options, authorities)).number();
    }

    private ExitCode run(MusterClient client, CheckerOptions options, List<X509Certificate> authorities) {
        try (RunningChecker checker = RunningChecker.start(client, options, authorities, context::log)) {
            context.stop().await(checker.failure(), StopSignal.UNLIMITED);
            return ExitCode.OK;
        } catch (MusterException e) {
            if (e.reason() != MusterException.Reason.FENCED) {
                throw e;
            }
            throw new CliException(
                    ExitCode.REFUSED,
                    "another checker has taken the name " + options.name() + "; give each one its own --name [FENCED]",
                    e);
        }
    }

    private CheckerOptions options() {
        if (!CheckerNames.isGroup(group)) {
            throw CliException.invalid("--group: " + group, CheckerNames.GROUP_RULE);
        }
        if (name != null && !NAME.matcher(name).matches()) {
            throw CliException.invalid(
                    "--name: " + name, "1 to 63 of a-z, 0-9, '.', '_' and '-', with a letter or digit at both ends");
        }
        String host = HostName.orElse("localhost");
        String namespace = context.settings().namespaceOrDefault();
        return new CheckerOptions(
                name == null ? randomName(host) : name,
                host,
                group,
                Converters.parse("--service", () -> ServicePatterns.parse(services, namespace)),
                Converters.parse("--allow", () -> AllowList.parse(allow)));
    }

    private List<X509Certificate> authorities() {
        try {
            return targetCa == null ? List.of() : PemFile.readCertificates(targetCa);
        } catch (IOException e) {
            throw new CliException(ExitCode.INVALID, "--target-ca: " + FileProblem.text(e), e);
        }
    }

    /** Returns the short host name with a random suffix. A process id would not be unique across containers. */
    private static String randomName(String host) {
        String label = host.toLowerCase(Locale.ROOT).replaceFirst("\\..*", "").replaceAll("[^a-z0-9]+", "-");
        String suffix = String.format("-%06x", ThreadLocalRandom.current().nextInt(SUFFIXES));
        return (label.substring(0, Math.min(label.length(), MAX_HOST_CHARS)) + suffix).replaceFirst("^-+", "");
    }
}
