// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import dev.muster.config.FileProblem;
import dev.muster.config.ValueParsers;
import dev.muster.host.rights.UserIds;
import dev.muster.keeper.convert.Conversion;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The main class of {@code muster keeper run} and {@code muster keeper validate}. The other keeper commands belong to
 * the command line client, which uses the control socket.
 */
public final class Main {
    private static final Logger LOG = LoggerFactory.getLogger(Main.class);

    private static final Pattern WRITE_OUT = Pattern.compile("(?:-w|--write-out)(?:=(.*))?");
    private static final Pattern DEFAULT_USER = Pattern.compile(DefaultUser.OPTION + "(?:=(.*))?");
    private static final Set<String> FORMATS = Set.of("table", "wide", "simple", "json");

    private static final String SHUTDOWN_OPTION = "--shutdown-at-exit";
    private static final Set<String> FLAGS = Set.of(Daemon.DAEMON_OPTION, Daemon.WATCHED_OPTION, SHUTDOWN_OPTION);

    private Main() {}

    /** Runs a keeper until the process receives a signal, or validates manifests. */
    public static void main(String[] arguments) throws InterruptedException {
        List<String> words = Arrays.asList(arguments);
        if (words.contains("--help")) {
            System.out.println(Options.HELP);
        } else if (!words.isEmpty() && words.get(0).equals("run")) {
            run(words.subList(1, words.size()));
        } else if (!words.isEmpty() && words.get(0).equals("validate")) {
            exit(validate(words.subList(1, words.size())));
        } else if (!words.isEmpty() && words.get(0).equals("convert")) {
            exit(convert(words.subList(1, words.size())));
        } else {
            System.err.println(Options.HELP);
            exit(ExitCode.INVALID);
        }
    }

    private static void run(List<String> arguments) throws InterruptedException {
        boolean daemon = arguments.contains(Daemon.DAEMON_OPTION);
        boolean watched = arguments.contains(Daemon.WATCHED_OPTION);
        // As PID 1 of a container, shut the units down in order, because the exit of that process kills all others.
        boolean shutsDown =
                arguments.contains(SHUTDOWN_OPTION) || ProcessHandle.current().pid() == 1;
        KeeperConfig config;
        try {
            config = Options.read(
                    arguments.stream().filter(word -> !FLAGS.contains(word)).toList(),
                    System.getenv(),
                    System.err::println);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            exit(ExitCode.INVALID);
            return;
        }
        try {
            if (daemon) {
                // Secure the data directory first, because the log of the background process is in it.
                Keeper.secureData(config);
                Daemon.start(config.data());
                exit(ExitCode.OK);
                return;
            }
            Keeper keeper = Keeper.start(config);
            Path pidFile = config.data().resolve(Daemon.PID_FILE);
            Optional<String> problem = writePid(pidFile);
            problem.ifPresent(reason -> LOG.error("cannot write {}, and will try again: {}", pidFile, reason));
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(keeper, config, shutsDown), "muster-stop"));
            LOG.info("supervising the units in {}; the state is in {}", config.manifests(), config.data());
            waitForever(
                    watched ? Optional.of(Daemon.ofCurrentProcess(config.data())) : Optional.empty(),
                    pidFile,
                    problem.isEmpty());
        } catch (KeeperException e) {
            LOG.error("{}", e.getMessage());
            exit(ExitCode.DATA_IN_USE);
        } catch (IllegalArgumentException e) {
            // The client rejected the syntax of an endpoint.
            LOG.error("{}", e.getMessage());
            exit(ExitCode.INVALID);
        } catch (IOException e) {
            LOG.error("the keeper cannot start: {}", e.toString());
            exit(ExitCode.ERROR);
        }
    }

    /**
     * Writes the pid file. Returns a problem instead of throwing, because the units need their keeper even if its disk
     * is full.
     */
    private static Optional<String> writePid(Path file) {
        try {
            Files.writeString(file, ProcessHandle.current().pid() + "\n");
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(FileProblem.reason(e));
        }
    }

    /** Keeps the main thread alive until the process ends. */
    private static void waitForever(Optional<Daemon> background, Path pidFile, boolean hasPidFile)
            throws InterruptedException {
        boolean isWritten = hasPidFile;
        CountDownLatch never = new CountDownLatch(1);
        do {
            background.ifPresent(Daemon::replaceEndedShell);
            if (!isWritten) {
                isWritten = writePid(pidFile).isEmpty();
            }
        } while (!never.await(1, TimeUnit.SECONDS));
    }

    private static void stop(Keeper keeper, KeeperConfig config, boolean shutsDown) {
        if (shutsDown) {
            LOG.info("draining and stopping all units");
            keeper.shutDownUnits();
        } else if (config.endpoints().isEmpty()) {
            LOG.info("the keeper exits; any running units continue without supervision");
        } else {
            LOG.warn(
                    "the keeper exits; any running units continue, but stay listed for only about {} (--lease)"
                            + " unless a keeper starts again",
                    ValueParsers.text(config.lease()));
        }
        try {
            Files.deleteIfExists(config.data().resolve(Daemon.PID_FILE));
            keeper.close();
        } catch (IOException e) {
            LOG.warn("the shutdown failed: {}", e.toString());
        }
        Runtime.getRuntime().halt(ExitCode.OK.number());
    }

    private static ExitCode validate(List<String> arguments) {
        List<String> words = new ArrayList<>(arguments);
        String format = take(WRITE_OUT, words).orElse("table");
        Optional<String> defaultUser;
        try {
            defaultUser = take(DEFAULT_USER, words)
                    .map(DefaultUser::parse)
                    .or(() -> DefaultUser.ofKeeper(
                            Path.of(System.getenv().getOrDefault("MUSTER_KEEPER_DATA", Options.DEFAULT_DATA))));
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            return ExitCode.INVALID;
        }
        if (words.size() != 1 || !FORMATS.contains(format)) {
            System.err.println(Options.HELP);
            return ExitCode.INVALID;
        }
        return new ManifestCheck(
                        utf8(FileDescriptor.out), utf8(FileDescriptor.err), Boolean.getBoolean("muster.terminal"))
                .check(Path.of(words.get(0)), format, defaultUser);
    }

    /** Removes the first use of an option, and returns its value. */
    private static Optional<String> take(Pattern name, List<String> words) {
        for (int i = 0; i < words.size(); i++) {
            Matcher option = name.matcher(words.get(i));
            if (option.matches()) {
                words.remove(i);
                return Optional.of(option.group(1) != null ? option.group(1) : i < words.size() ? words.remove(i) : "");
            }
        }
        return Optional.empty();
    }

    private static ExitCode convert(List<String> arguments) {
        if (!UserIds.keeperIsRoot()) {
            System.err.println("muster keeper convert cannot examine this host (expected: a call by root)");
            return ExitCode.ERROR;
        }
        try {
            Conversion.run(arguments, Options.hostName()).forEach(utf8(FileDescriptor.out)::println);
            return ExitCode.OK;
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            return ExitCode.INVALID;
        }
    }

    private static PrintStream utf8(FileDescriptor stream) {
        return new PrintStream(new FileOutputStream(stream), true, StandardCharsets.UTF_8);
    }

    private static void exit(ExitCode code) {
        Runtime.getRuntime().halt(code.number());
    }
}
