// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.host.layout.HostFile;
import dev.muster.host.rights.UntrustedFiles;
import dev.muster.hosts.wire.BoundedLineReader;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Starts and stops the keeper. Its units run on meanwhile. */
public record KeeperControl(LocalHost host) {
    private static final long START_SECONDS = 180;
    private static final long END_SECONDS = 30;
    private static final Duration HOLD_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofMinutes(5);
    private static final int MAX_PID_BYTES = 64;

    private static final Pattern HOST_OPTION = Pattern.compile("--host[ =](\\S+)");
    private static final Pattern ARCHIVE_OPTION = Pattern.compile("--archive[ =](?:([\"'])(.+?)\\1|(\\S+))");
    private static final Pattern VALID_NAME = Pattern.compile("[a-z0-9](([a-z0-9_-]|\\.[a-z0-9_-])*\\.?[a-z0-9])?");

    /**
     * Returns the keeper's pid file. The keeper writes it after reading its other files, so its modification time shows
     * whether the keeper has seen a change of those.
     */
    private Path pidFile() {
        return host.path(HostFile.KEEPER_DATA).resolve("keeper.pid");
    }

    /** Whether a keeper listens for commands. Any user could forge a line in the kernel's list of sockets, so this connects. */
    boolean runs() throws IOException {
        Path socket = host.path(HostFile.KEEPER_DATA).resolve("control");
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.configureBlocking(false);
            channel.connect(UnixDomainSocketAddress.of(socket));
            return true;
        } catch (ConnectException refused) {
            return false;
        } catch (SocketException missingOrBusy) {
            return Files.exists(socket);
        }
    }

    /** Starts or restarts the keeper. With separate users, its units stay listed. */
    void start() throws IOException {
        if (host.system().hasOwnUsers()) {
            holdLease();
        }
        restart();
    }

    /** Does nothing if the keeper runs, and has started after the last change of these files. */
    void startUnlessItHasRead(Path... files) throws IOException {
        boolean isCurrent = runs();
        for (Path file : files) {
            isCurrent &= !OwnedFiles.isNewer(file, pidFile());
        }
        if (!isCurrent) {
            start();
        }
    }

    /**
     * Asks the running keeper to start the unit of a new manifest, which is faster than restarting the keeper. On
     * success, the manifest gets the modification time of the pid file, so that {@link #startUnlessItHasRead} does not
     * restart the keeper for it.
     */
    void offer(Path manifest) throws IOException {
        if (runs()
                && host.muster()
                        .command(
                                "keeper",
                                "replace",
                                ManifestOnHost.read(manifest).unit())
                        .succeeds()
                && Files.exists(pidFile())) {
            Files.setLastModifiedTime(manifest, Files.getLastModifiedTime(pidFile()));
        }
    }

    /** Records that the keeper has read the current manifests, by updating the modification time of its pid file. */
    void noteRead() throws IOException {
        if (Files.isRegularFile(pidFile(), LinkOption.NOFOLLOW_LINKS)) {
            Files.setLastModifiedTime(pidFile(), FileTime.from(Instant.now()));
        }
    }

    /**
     * Starts or restarts the keeper without extending its lease. To keep the units listed, call {@link #holdLease}
     * first.
     */
    void restart() throws IOException {
        if (host.systemd().runs()) {
            host.systemd().reload();
            host.systemd().control("enable", "--quiet", Systemd.KEEPER).run();
            host.systemd().control("restart", Systemd.KEEPER).run();
        } else {
            end();
            runStartScript();
        }
        host.require(
                START_SECONDS, this::runs, "the keeper accepts no commands after " + START_SECONDS + " s; see its log");
        host.reply().output("the keeper is started");
    }

    /** Runs the start script without pipes, because the keeper would inherit them and keep them open. */
    private void runStartScript() throws IOException {
        Path script = host.path(HostFile.START_SCRIPT);
        int code = host.command(script)
                .builder()
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .onExit()
                .join()
                .exitValue();
        if (code != 0) {
            throw new RequestFailure(script + " has ended with " + code + " (expected: 0); run it as root to see why");
        }
    }

    /**
     * Starts a background command that extends the keeper's lease, so that its units stay listed until the next keeper
     * has taken them over. That command exits by itself.
     */
    void holdLease() throws IOException {
        if (!runs()) {
            return;
        }
        Process holder = host.muster()
                .asKeeper("tour", "hold", "--host", name())
                .builder()
                .redirectInput(new File("/dev/null"))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        CompletableFuture<String> answer = new CompletableFuture<>();
        var _ = Command.background(() -> {
            BoundedLineReader.read(holder.getInputStream(), answer::complete);
            answer.complete("");
        });
        if (!answer.completeOnTimeout("", HOLD_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join()
                .equals("holding")) {
            host.reply()
                    .output(
                            "the registry does not extend the lease of the keeper; its units may be unlisted for a moment");
        }
    }

    /** Stops the keeper. Systemd then does not start it at boot either. */
    void end() throws IOException {
        if (host.systemd().runs()) {
            if (host.systemd().has(Systemd.KEEPER)) {
                host.systemd().disable(Systemd.KEEPER);
            }
        } else if (runs()) {
            // Sends the signal as the owner of the data directory, because that user can write any process id into the
            // pid file.
            String owner = Files.getOwner(host.path(HostFile.KEEPER_DATA)).getName();
            String text = new String(UntrustedFiles.HOST.read(pidFile(), MAX_PID_BYTES), StandardCharsets.UTF_8)
                    .lines()
                    .findFirst()
                    .orElse("");
            if (!text.matches("[1-9]\\d{0,9}")) {
                throw new RequestFailure(
                        pidFile() + " is damaged (expected: the process id of the keeper); stop the keeper by hand");
            }
            long pid = Long.parseLong(text);
            host.accounts().terminateAs(owner, pid).runSilently();
            host.require(
                    END_SECONDS,
                    () -> NodeProcess.hasEnded(pid),
                    "the keeper, process " + pid + ", has not ended after " + END_SECONDS + " s");
        }
    }

    void stopUnitIfItRuns(String unit) throws IOException {
        if (runs()) {
            host.muster().command("keeper", "stop", unit).runSilently();
        }
    }

    /**
     * Runs the keeper of a host for services, with the nodes at these endpoints.
     *
     * @param restarts whether the host changes to the release, and restarts a keeper that runs
     */
    public void keepServices(String endpoints, boolean restarts) throws IOException {
        host.variables().useEndpoints(endpoints);
        DeployedService.updateAllVariables(host);
        host.keeperFiles().waitForDisks();
        if (restarts) {
            host.installation().use();
            host.keeperFiles().write();
        }
        host.keeperFiles().addEndpointsToProfile();
        if (restarts || !runs() || usesFormerCertificate()) {
            start();
        }
    }

    /** Whether the keeper is still connected with a revoked certificate. That happens on a host that was removed while it did not answer. */
    private boolean usesFormerCertificate() throws IOException {
        return OwnedFiles.isNewer(host.path(HostFile.KEEPER_CERTIFICATE), pidFile()) && !isListed();
    }

    /** Returns the name under which the keeper is listed. A keeper replaces a host name that the registry would reject. */
    String name() throws IOException {
        Matcher option = HOST_OPTION.matcher(host.keeperFiles().command());
        String hostname = host.system().hostname().toLowerCase(Locale.ROOT);
        return option.find() ? option.group(1) : VALID_NAME.matcher(hostname).matches() ? hostname : "host";
    }

    /** Returns the directory in which the keeper stores the bundles of incidents. */
    Path archive() throws IOException {
        Matcher option = ARCHIVE_OPTION.matcher(host.keeperFiles().command());
        return option.find()
                ? Path.of(Objects.requireNonNullElse(option.group(2), option.group(3)))
                : host.path(HostFile.KEEPER_DATA).resolve("bundles");
    }

    boolean isListed() throws IOException {
        String name = name();
        return host.muster().instancesOf("keeper").stream()
                .anyMatch(cells -> cells.get(0).equals(name));
    }

    /** Waits until the registry lists the keeper. */
    public void awaitListing(long seconds) throws IOException {
        if (!host.await(seconds, this::isListed)) {
            var _ = host.muster().command("keeper", "ps").exitCode(host.reply()::error);
            throw new RequestFailure("the registry does not list the keeper " + name() + " after " + seconds + " s");
        }
    }

    /** Drains and stops all units, and ends the keeper. The host may not have the release of the command. */
    public void shutDown() throws IOException {
        if (runs()) {
            Path launcher =
                    host.installation().launcherForRoot(host.installation().home());
            host.command(launcher, "keeper", "shutdown")
                    .within(SHUTDOWN_TIMEOUT)
                    .runSilently();
        }
        end();
    }
}
