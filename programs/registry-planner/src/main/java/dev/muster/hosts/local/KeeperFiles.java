// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import dev.muster.hosts.files.Cksum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The files with which the host starts its keeper: a systemd unit with drop-ins, or else a script. What an operator has changed stays. */
record KeeperFiles(LocalHost host) {
    private static final String UNIT = "muster-keeper.service";
    /** The checksums of the unit in the releases 0.1.0 and 0.2.0. */
    private static final Set<String> EARLY_UNITS = Set.of("3295714025 690", "3415969061 1417");

    private static final Pattern SCRIPT_COMMAND = Pattern.compile("(?m)^[^#\\n]*keeper run.*$");
    private static final String AS_SERVICES = "runuser -u " + Ownership.SERVICES + " -- ";
    private static final String DEFAULT_USER = " --default-user " + Ownership.SERVICES;

    private Path unit() {
        return host.system().path("etc/systemd/system/" + UNIT);
    }

    private Path profile() {
        return host.system().path("etc/profile.d/muster.sh");
    }

    void write() throws IOException {
        Path home = host.installation().home();
        Path variables = host.path(HostFile.TLS_VARIABLES);
        if (!Files.exists(profile())) {
            host.files().put(profile(), OwnedFiles.PUBLIC, """
                    PATH=$PATH:%s/bin
                    if [ -r %2$s ]; then set -a; . %2$s; set +a; fi
                    """.formatted(home, variables));
        }
        if (host.systemd().runs()) {
            writeUnit();
        } else if (!host.system().has(HostFile.START_SCRIPT)) {
            host.files().put(HostFile.START_SCRIPT, """
                    #!/bin/sh
                    # Starts the keeper in the background. Configure the host to call this at boot.
                    cd /
                    if [ -e %1$s ]; then set -a; . %1$s; fi
                    exec %2$s%3$s/bin/muster keeper run --daemon
                    """.formatted(variables, AS_SERVICES, home));
        }
        if (host.system().hasOwnUsers()) {
            runAsRoot();
        }
        waitForDisks();
    }

    private void writeUnit() throws IOException {
        if (Files.exists(unit()) && !shippedUnits().contains(Cksum.of(List.of(unit())))) {
            host.reply()
                    .output(unit()
                            + " was edited and stays. To get the one of this release, move the changes to a drop-in file"
                            + " (systemctl edit muster-keeper), delete the file, and run: hosts.sh restart");
        } else if (host.installation().isPackaged()) {
            // This unit file predates the package, and would override the unit file that the package installs.
            Files.deleteIfExists(unit());
        } else {
            host.files()
                    .put(
                            unit(),
                            OwnedFiles.PUBLIC,
                            Files.readString(host.installation().programs().resolve("systemd/" + UNIT)));
        }
    }

    private Set<String> shippedUnits() throws IOException {
        Set<String> checksums = new HashSet<>(EARLY_UNITS);
        for (Path release : OwnedFiles.list(host.system().path("opt"), "muster*")) {
            if (Files.isRegularFile(release.resolve("systemd/" + UNIT))) {
                checksums.add(Cksum.of(List.of(release.resolve("systemd/" + UNIT))));
            }
        }
        return checksums;
    }

    /**
     * Changes the systemd unit or the start script so that the keeper runs as root, with a default user for its units.
     * Keeps the keeper's existing options.
     */
    private void runAsRoot() throws IOException {
        if (!host.system().has(HostFile.VARIABLES)) {
            host.files().put(HostFile.VARIABLES, "# Variables of the keeper and the backups.");
        }
        String command = command();
        if (command.contains("--default-user")) {
            return;
        }
        if (host.systemd().runs()) {
            // The name of this drop-in sorts after the one that "systemctl edit" creates, so that no other file can
            // start the keeper as root without a default user.
            putDropIn("users.conf", """
                    # hosts.sh wrote this file. Add further options of the keeper to its last line.
                    [Service]
                    User=root
                    Group=root
                    # systemd would give the folders of node and nginx to root, and would make the keeper trust files of the services.
                    StateDirectory=
                    AmbientCapabilities=
                    ExecStart=
                    ExecStart=%s
                    """.formatted(command + DEFAULT_USER));
        } else {
            String variables = "set -a; . " + host.path(HostFile.VARIABLES) + "\n";
            host.files()
                    .put(
                            HostFile.START_SCRIPT,
                            SCRIPT_COMMAND
                                    .matcher(OwnedFiles.read(host.path(HostFile.START_SCRIPT)))
                                    .replaceAll(line -> Matcher.quoteReplacement(
                                            variables + line.group().replace(AS_SERVICES, "") + DEFAULT_USER)));
        }
    }

    /**
     * Makes systemd start the keeper only when the data directories are mounted. StateDirectory implies that, but the
     * drop-in that runs the keeper as root clears StateDirectory. The setting is in a separate drop-in, because
     * operators edit the other one.
     */
    void waitForDisks() throws IOException {
        String name = "mounts.conf";
        if (host.systemd().runs()
                && host.system().hasOwnUsers()
                && !Files.exists(OwnedFiles.sibling(unit(), ".d").resolve(name))) {
            putDropIn(name, """
                    # hosts.sh wrote this file. Add further disks that units need.
                    [Unit]
                    RequiresMountsFor=%s %s %s
                    """.formatted(
                    host.path(HostFile.NODE_DATA), host.path(HostFile.KEEPER_DATA), host.path(HostFile.NGINX_DATA)));
            host.systemd().reload();
        }
    }

    private void putDropIn(String name, String text) throws IOException {
        host.files()
                .put(Files.createDirectories(OwnedFiles.sibling(unit(), ".d")).resolve(name), OwnedFiles.PUBLIC, text);
    }

    /**
     * Adds MUSTER_ENDPOINTS to the shell profile, so that the commands that root runs on a host for services find the
     * nodes.
     */
    void addEndpointsToProfile() throws IOException {
        Path variables = host.path(HostFile.VARIABLES);
        if (!OwnedFiles.read(profile()).contains(variables.toString())) {
            Files.writeString(
                    profile(),
                    "if [ -r %1$s ]; then export \"$(grep '^MUSTER_ENDPOINTS=' %1$s || echo MUSTER_ENDPOINTS=)\"; fi\n"
                            .formatted(variables),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
    }

    /** Returns the command that starts the keeper; empty if there is none yet. */
    String command() throws IOException {
        if (host.systemd().runs()) {
            return host.systemd().control("cat", Systemd.KEEPER).withoutErrors().result().lines().stream()
                    .filter(line -> line.startsWith("ExecStart="))
                    .reduce("", (earlier, line) -> line.substring("ExecStart=".length()));
        }
        return SCRIPT_COMMAND
                .matcher(OwnedFiles.read(host.path(HostFile.START_SCRIPT)))
                .results()
                .map(line -> line.group().replaceFirst("^exec (" + AS_SERVICES + ")?", ""))
                .collect(Collectors.joining("\n"));
    }

    /** Returns why the keeper's start command cannot be changed to run as root; empty if it can. */
    Optional<String> problemOfCommand() throws IOException {
        String start = host.installation().home() + "/bin/muster keeper run";
        String command = command();
        String rest = command.replace(" --manifests " + host.path(HostFile.MANIFESTS), "")
                .replace(" --data " + host.path(HostFile.KEEPER_DATA), "");
        return command.isEmpty()
                        || (rest.startsWith(start)
                                && !Pattern.compile("--(manifests|data|cert|key|token-file)|[\\\\;#\\n]")
                                        .matcher(rest)
                                        .find())
                ? Optional.empty()
                : Optional.of("the keeper starts with: " + command + " (expected: one line with " + start
                        + ", the default directories, and credentials only in " + host.path(HostFile.VARIABLES) + ")");
    }
}
