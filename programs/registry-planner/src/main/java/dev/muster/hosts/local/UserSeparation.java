// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import dev.muster.host.rights.ResolvedPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives keeper, node, backups and services separate users. Until then one user has run them all, so a service may have written whatever
 * that user could write. {@code muster keeper convert} examines and adapts the units.
 */
public record UserSeparation(LocalHost host) {
    private static final long HOME_SECONDS = 5;
    private static final long END_SECONDS = 60;

    /**
     * The files and directories that determine which programs root starts, and with which secrets. Services must not be
     * able to change them.
     */
    private static final List<HostFile> TRUSTED_BY_ROOT = List.of(
            HostFile.CONFIGURATION,
            HostFile.MANIFESTS,
            HostFile.TLS,
            HostFile.TLS_VARIABLES,
            HostFile.VARIABLES,
            HostFile.SETTINGS,
            HostFile.START_SCRIPT);

    /**
     * Reports each problem that prevents the conversion, and what the conversion would do with the units. Changes
     * nothing.
     */
    public void check() throws IOException {
        findings().lines().forEach(host.reply()::output);
    }

    private ConversionFindings findings() throws IOException {
        List<String> lines = new ArrayList<>();
        problems().forEach(problem -> lines.add("problem " + problem.replaceAll("\\p{Cntrl}", " ")));
        if (!(host.variables().get("MUSTER_TOKEN") + host.variables().get("MUSTER_TOKEN_FILE")).isEmpty()) {
            lines.add("keeper-token yes");
        }
        lines.addAll((host.system().hasOwnUsers()
                        ? host.muster().convert("check", "--resumed")
                        : host.muster().convert("check"))
                .lines());
        return new ConversionFindings(lines);
    }

    private List<String> problems() throws IOException {
        List<String> problems = new ArrayList<>();
        if (host.system().find(Prerequisite.SETPRIV.program()).isEmpty()) {
            problems.add(Prerequisite.problem(List.of(Prerequisite.SETPRIV.program())));
        }
        String data = NodeSettings.of(host).value("data");
        if (host.system().has(HostFile.SETTINGS)
                && !data.equals(host.path(HostFile.NODE_DATA).toString())) {
            problems.add("the node has its data in " + data + " (expected: " + host.path(HostFile.NODE_DATA)
                    + "); move or mount the data there");
        }
        int services = host.accounts().userId(Ownership.SERVICES);
        for (Path file : Stream.concat(
                        TRUSTED_BY_ROOT.stream().map(host::path),
                        Stream.of(host.system().path("opt")))
                .toList()) {
            if (Files.exists(file)) {
                ResolvedPath.withContent(file)
                        .controlBy(services)
                        .ifPresent(reason -> problems.add("services can change " + file + " (expected: only root): "
                                + reason + "; review it, and run: chown root " + file + "; chmod go-w " + file));
            }
        }
        for (Path file : host.certificates().filesOfNode()) {
            ResolvedPath.of(file)
                    .controlBy(services)
                    .ifPresent(reason -> problems.add(
                            "services can replace " + file + " (expected: only root): " + reason + "; move it to "
                                    + host.path(HostFile.TLS) + ", and correct " + host.path(HostFile.SETTINGS)));
        }
        host.keeperFiles().problemOfCommand().ifPresent(problems::add);
        return problems;
    }

    /**
     * Converts this host, or continues that. The services keep running and stay listed; the node and the backups restart.
     *
     * @param certificates those of the keeper and the backups; none in a cluster without TLS
     */
    public void separate(PemFiles certificates) throws IOException {
        ConversionFindings findings = findings();
        findings.requireNoProblem();
        if (hasUnits()) {
            host.files().createDirectory(HostFile.EXPOSED_TOKENS);
        }
        host.keeper().holdLease();
        host.notes().setLayout(HostStateFiles.CONVERTING);
        createUsers();
        host.installation().use();
        host.silent().keeperFiles().write();
        if (!certificates.isEmpty()) {
            replaceCredentials(findings, certificates);
        }
        if (hasUnits()) {
            host.silent().keeper().restart();
        } else {
            host.files().createDirectory(HostFile.KEEPER_DATA);
        }
        convertUnits(findings, !certificates.isEmpty());
        host.notes().setLayout(HostStateFiles.SEPARATE);
        host.reply().output("keeper, node, backups and services have separate users");
    }

    private boolean hasUnits() throws IOException {
        return !ManifestOnHost.paths(host).isEmpty()
                || Files.exists(host.path(HostFile.KEEPER_DATA).resolve("units"));
    }

    private void createUsers() throws IOException {
        for (HostFile directory : List.of(HostFile.SERVICES_HOME, HostFile.NGINX_DATA)) {
            if (!host.system().has(directory)) {
                host.files().createDirectory(directory);
            }
        }
        // Retries for a few seconds, because vipw detects an edit by the file's modification time in whole seconds, and
        // can miss one.
        host.require(
                HOME_SECONDS,
                this::moveHome,
                "cannot change the home of the user muster to " + host.path(HostFile.SERVICES_HOME));
        host.accounts().create(Ownership.NODE, host.path(HostFile.NODE_DATA));
        host.accounts().create(Ownership.BACKUPS, "/nonexistent");
        if (host.installation().isPackaged()) {
            // Keeps the package of release 0.6.0 from giving the directories back to the services.
            for (HostFile directory : List.of(HostFile.NODE_DATA, HostFile.KEEPER_DATA)) {
                Ownership owner = directory.ownership();
                if (!host.command("dpkg-statoverride", "--list", host.path(directory))
                        .succeeds()) {
                    host.command(
                                    "dpkg-statoverride",
                                    "--add",
                                    owner.user(),
                                    owner.group(),
                                    owner.octalMode(),
                                    host.path(directory))
                            .runSilently();
                }
            }
        }
    }

    /**
     * Moves the home of the services' user away from the node's data directory, and returns whether that has succeeded.
     * Falls back to vipw, because usermod refuses a user that has running processes.
     */
    private boolean moveHome() throws IOException {
        Path home = host.path(HostFile.SERVICES_HOME);
        if (hasFormerHome()
                && !host.command("usermod", "--home", home, Ownership.SERVICES).succeeds()) {
            String editor =
                    "sed -i '/^%s:/s|:%s:|:%s:|'".formatted(Ownership.SERVICES, host.path(HostFile.NODE_DATA), home);
            var _ = host.command("vipw", "--quiet")
                    .with(Map.of("VISUAL", editor))
                    .succeeds();
        }
        return !hasFormerHome();
    }

    private boolean hasFormerHome() throws IOException {
        return host.accounts()
                .user(Ownership.SERVICES)
                .filter(user -> user.home().equals(host.path(HostFile.NODE_DATA).toString()))
                .isPresent();
    }

    /** Installs the certificates in place of the shared one and of tokens. */
    private void replaceCredentials(ConversionFindings findings, PemFiles certificates) throws IOException {
        for (String file : findings.all("token")) {
            host.exposedTokens().noteFile(file);
        }
        host.exposedTokens().noteFile(host.variables().get("MUSTER_TOKEN_FILE"));
        host.exposedTokens().note(host.variables().get("MUSTER_TOKEN"));
        host.variables().removeCredentials();
        host.certificates().restrictToServices();
        host.certificates().install(certificates);
    }

    /** Restarts the node and the backups as their own users. */
    private void convertUnits(ConversionFindings findings, boolean hasTls) throws IOException {
        // Each line has the unit, its command and its directory.
        List<List<String>> backups = findings.all("backup").stream()
                .map(line -> List.of(line.split(" ", 3)))
                .toList();
        List<String> units =
                new ArrayList<>(backups.stream().map(backup -> backup.get(0)).toList());
        ManifestOnHost node = host.nodeFiles().manifest();
        for (String unit : Stream.concat(
                        units.stream(),
                        Stream.of(node).filter(ManifestOnHost::exists).map(ManifestOnHost::unit))
                .toList()) {
            host.muster().command("keeper", "stop", unit).runSilently();
        }
        endNode();
        if (hasTls) {
            host.certificates().protectFormerKeys(findings.all("secret"));
        }
        handOverData(findings.all("home"));
        for (List<String> backup : backups) {
            new DirectoryHandover(host).give(Path.of(backup.get(2)), Ownership.BACKUPS);
        }
        if (host.system().has(HostFile.SETTINGS)) {
            units.add(0, node.unit());
        }
        if (!units.isEmpty() || node.exists()) {
            adaptAndStart(units, hasTls);
        }
    }

    /** Stops the node if it still runs. The keeper may not have done so, because a service could have changed the process id in the keeper's state. */
    private void endNode() throws IOException {
        if (host.systemd().has(Systemd.SERVER)) {
            host.systemd().disable(Systemd.SERVER);
        }
        Optional<Long> pid = host.nodeProcess().find();
        if (pid.isPresent()) {
            var _ = host.accounts().terminateAs(Ownership.SERVICES, pid.get()).succeeds();
            host.require(
                    END_SECONDS,
                    () -> host.nodeProcess().find().isEmpty(),
                    "a node still runs as process " + pid.get() + "; stop it by hand");
        }
    }

    /**
     * Makes the node's user the owner of the data directory. First moves the entries {@code filesOfServices}, which
     * belong to the former home of the services, to their new home.
     */
    private void handOverData(List<String> filesOfServices) throws IOException {
        Path data = host.path(HostFile.NODE_DATA);
        for (String name : filesOfServices) {
            if (host.accounts().owns(Ownership.SERVICES, data)) {
                host.accounts()
                        .as(
                                Ownership.SERVICES,
                                "mv",
                                "-n",
                                "-T",
                                "--",
                                data.resolve(name),
                                host.path(HostFile.SERVICES_HOME).resolve(name))
                        .runSilently();
            }
        }
        new DirectoryHandover(host).give(data, Ownership.NODE);
        if (host.system().has(HostFile.SETTINGS)) {
            new DirectoryHandover(host).replaceFiles(data, Ownership.NODE);
        }
    }

    private void adaptAndStart(List<String> units, boolean hasTls) throws IOException {
        (hasTls ? host.muster().convert("adapt") : host.muster().convert("adapt", "--insecure")).requireNoProblem();
        if (host.system().has(HostFile.SETTINGS)) {
            host.silent().nodeFiles().writeManifest(List.of());
        }
        if (host.keeper().runs()) {
            host.muster().command("keeper", "apply").runSilently();
        } else {
            host.silent().keeper().restart();
        }
        host.keeper().noteRead();
        for (String unit : units) {
            host.muster().command("keeper", "start", "--no-wait", unit).runSilently();
        }
    }
}
