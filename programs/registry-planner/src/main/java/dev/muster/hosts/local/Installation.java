// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.files.DurableFile;
import dev.muster.files.MountPoints;
import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import dev.muster.host.rights.ResolvedPath;
import dev.muster.hosts.files.Cksum;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Installs Muster's releases in {@code /opt}, and selects the one that the host uses. If a system package has installed
 * the programs, the user and the systemd units, this class changes none of them.
 */
public record Installation(LocalHost host) {
    private static final Pattern SERVER_JAR = Pattern.compile("registry-server-([0-9].*)\\.jar");
    private static final int MAX_DEPTH = 32;
    private static final Duration VERSION_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration CACHE_TIMEOUT = Duration.ofMinutes(5);

    /** Returns the link to the release that the host uses. */
    Path home() {
        return host.system().path("opt/muster");
    }

    boolean isPackaged() {
        return Files.exists(host.system().path("usr/lib/systemd/system/muster-keeper.service"));
    }

    /**
     * Returns the directory of the release that the command installs, even while the host still uses another one. If
     * the command installs none, or Muster comes from a package, returns the link to the release that the host uses.
     */
    Path programs() {
        return host.release().isEmpty() || isPackaged() ? home() : directory();
    }

    private Path directory() {
        return home().resolveSibling(host.release());
    }

    /** Whether the host has the release. A copy that others can change does not count, because they may have changed it. */
    boolean hasRelease() throws IOException {
        return !host.release().isEmpty()
                && Files.exists(directory())
                && foreignFileIn(directory()).isEmpty();
    }

    /** Returns the checksum that tells builds of the release apart. */
    String build() throws IOException {
        return Files.isDirectory(directory().resolve("lib")) ? Cksum.ofBuild(directory()) : "incomplete";
    }

    /** Returns the name of the release that the host uses; empty if it has none. */
    String usedRelease() throws IOException {
        if (Files.isSymbolicLink(home())) {
            return OwnedFiles.nameOf(Files.exists(home()) ? home().toRealPath() : Files.readSymbolicLink(home()));
        }
        return OwnedFiles.list(home().resolve("lib"), "registry-server-*.jar").stream()
                .map(jar -> SERVER_JAR.matcher(OwnedFiles.nameOf(jar)))
                .filter(Matcher::matches)
                .map(jar -> "muster-" + jar.group(1))
                .findFirst()
                .orElse("");
    }

    /** Returns the first file of an installation that a user besides the caller can change. */
    static Optional<String> foreignFileIn(Path installation) throws IOException {
        return foreignFileIn(installation, OwnedFiles.ownerOf(HostSystem.PROC.resolve("self")), MAX_DEPTH);
    }

    /**
     * Searches {@code file} recursively for an entry that a user other than {@code caller} owns or can write. Follows
     * symbolic links, and reports a loop of links as such an entry.
     */
    private static Optional<String> foreignFileIn(Path file, int caller, int depth) throws IOException {
        try {
            if (depth == 0 || OwnedFiles.ownerOf(file) != caller || (OwnedFiles.modeOf(file) & 022) != 0) {
                return Optional.of(file.toString());
            }
            for (Path entry : Files.isDirectory(file) ? DirectoryHandover.entriesOf(file) : List.<Path>of()) {
                Optional<String> foreign = foreignFileIn(entry, caller, depth - 1);
                if (foreign.isPresent()) {
                    return foreign;
                }
            }
            return Optional.empty();
        } catch (NoSuchFileException gone) {
            // The file is gone, for example because another command is creating or replacing an AOT cache.
            return Optional.empty();
        }
    }

    /** Returns the launcher of an installation, or fails if root must not run it. */
    Path launcherForRoot(Path installation) throws IOException {
        if (!Files.exists(installation)) {
            throw new RequestFailure(
                    "there is no " + installation + " (expected: an installation); \"hosts.sh restart\" installs it");
        }
        Optional<String> foreign = foreignFileIn(installation);
        if (foreign.isPresent()) {
            throw new RequestFailure(
                    "root does not run " + installation + ", because another user can change " + foreign.get()
                            + " (expected: only root); "
                            + (isPackaged()
                                    ? "delete " + home() + ", and reinstall the package"
                                    : "\"hosts.sh restart\" installs a fresh copy"));
        }
        Optional<Accounts.User> services = host.accounts().user(Ownership.SERVICES);
        Optional<String> control = services.isEmpty() || services.get().id() == OwnedFiles.ownerOf(installation)
                ? Optional.empty()
                : ResolvedPath.of(installation).controlBy(services.get().id());
        if (control.isPresent()) {
            throw new RequestFailure(
                    "root does not run " + installation + ", because services could replace it (expected: only root): "
                            + control.get() + "; review the installation, and correct that with chown and chmod");
        }
        return installation.resolve("bin/muster");
    }

    /**
     * Installs the release unless it is there, creates the user of services, and tests that keeper and node can run it. Prints warnings.
     * Only {@link #use} changes the release of a host that has one.
     *
     * @param forOneUser whether that user also gets the data directories, unless the host has separate users
     */
    public void install(InputStream archive, boolean forOneUser) throws IOException {
        if (!isPackaged()) {
            if (!hasRelease()) {
                unpack(archive);
            }
            host.accounts().create(Ownership.SERVICES, host.path(HostFile.NODE_DATA));
            if (!Files.exists(home())) {
                use();
            }
            warnOfForeignReleases();
        }
        Files.createDirectories(host.path(HostFile.MANIFESTS));
        // Skips the check for the package of another release, which may lack the command for it.
        if (!isPackaged() || usedRelease().equals(host.release())) {
            checkStart();
        }
        // Tests that the user of the services can run Muster. Skipped with separate users: no program of Muster runs as
        // that user then, and a service could stop or kill the test process.
        if (!host.notes().isSeparate() && (forOneUser || host.system().has(HostFile.SETTINGS))) {
            host.muster()
                    .asUser(Ownership.SERVICES, "version")
                    .within(VERSION_TIMEOUT)
                    .runSilently();
        }
        if (forOneUser && !isPackaged() && !host.system().hasOwnUsers()) {
            for (HostFile directory : List.of(HostFile.NODE_DATA, HostFile.KEEPER_DATA)) {
                host.files().createDirectory(host.path(directory), Ownership.of(Ownership.SERVICES, 0700));
            }
        }
    }

    /**
     * Unpacks the release and moves it into place. The files of the operator's copy can have any modes, so their modes
     * are corrected first, in a directory that only root can enter.
     */
    private void unpack(InputStream archive) throws IOException {
        Path work = home().resolveSibling("." + host.release() + ".new");
        DurableFile.deleteFolder(work);
        Files.createDirectories(host.system().path("opt"));
        Path fresh = OwnedFiles.createPrivateDirectory(work).resolve("new");
        try {
            host.files().unpack(archive, fresh);
            host.command("chmod", "-R", "a+rX,go-w,ug-s", "--", fresh).runSilently();
            if (!Files.exists(fresh.resolve("bin/muster"))) {
                throw new RequestFailure(directory() + " has changed since the command began; run it again");
            }
            host.command("sync", "-f", "--", fresh).runSilently();
            if (Files.exists(directory(), LinkOption.NOFOLLOW_LINKS)) {
                MountPoints.requireNoneIn(directory());
                DurableFile.move(directory(), work.resolve("old"));
                host.reply()
                        .output("warning: other users could change " + directory()
                                + ", so it is replaced by a fresh copy. Programs that"
                                + " were started from it run on until \"hosts.sh restart\"");
            }
            DurableFile.move(fresh, directory());
        } finally {
            DurableFile.deleteFolder(work);
        }
    }

    /** Warns of each release that other users can change. It is not replaced, because programs may run from it, and this program has no copy. */
    private void warnOfForeignReleases() throws IOException {
        for (Path release : OwnedFiles.list(host.system().path("opt"), "muster-[0-9]*")) {
            if (Files.exists(release.resolve("bin/muster"))
                    && foreignFileIn(release).isPresent()) {
                host.reply()
                        .output("warning: other users can change " + release
                                + " (expected: only root); do not return to it, and delete"
                                + " it after \"hosts.sh restart\"");
            }
        }
    }

    /** Fails if keeper, node or backups would find no JDK. */
    private void checkStart() throws IOException {
        ConversionFindings findings = host.muster().convert("start");
        findings.all("note").forEach(host.reply()::output);
        findings.requireNoProblem();
    }

    /**
     * Points {@code /opt/muster} to the release of the command. If that path is a directory that was installed by hand,
     * the directory is renamed after its release and not deleted, because programs may still run from it.
     */
    void use() throws IOException {
        if (isPackaged()) {
            return;
        }
        Path link = OwnedFiles.sibling(home(), ".new");
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, Path.of(host.release()));
        if (Files.isDirectory(home(), LinkOption.NOFOLLOW_LINKS)) {
            Path former = home().resolveSibling(usedRelease());
            while (Files.exists(former)) {
                former = OwnedFiles.sibling(former, ".old");
            }
            DurableFile.move(home(), former);
            host.reply().output(home() + " was a folder and is now " + former);
        }
        DurableFile.move(link, home());
    }

    /** Whether the host uses the release that the command installs. */
    boolean usesRelease() throws IOException {
        return OwnedFiles.isSame(home(), programs());
    }

    /**
     * Fails unless the JDK of this host actually loads classes from an AOT cache. A cache that came with the
     * distribution may exist but be for another JDK.
     */
    public void requireAotCache() throws IOException {
        if (host.muster().command("version").with(Map.of("MUSTER_JAVA_OPTS", "-Xlog:class+load")).lines().stream()
                .noneMatch(line -> line.contains("dev.muster.cli.Main source: shared objects file"))) {
            throw new RequestFailure("there is no AOT cache");
        }
    }

    /** Creates the AOT cache. A node may run meanwhile, so this has the lowest CPU priority, and is the first choice of the OOM killer. */
    public void createAotCache() throws IOException {
        Path launcher = launcherForRoot(programs());
        // The shell sets its own OOM score, because only then is the score certain to be set before it starts children.
        String script = "echo 1000 >/proc/self/oom_score_adj; exec nice \"$0\" archive";
        if (host.command("sh", "-c", script, launcher).within(CACHE_TIMEOUT).exitCode(line -> {}) != 0) {
            throw new RequestFailure("'" + launcher + " archive' has failed or taken more than "
                    + CACHE_TIMEOUT.toSeconds() + " s; run it as root to see why");
        }
    }
}
