// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.config.FileProblem;
import dev.muster.config.YamlDocument;
import dev.muster.files.DurableFile;
import dev.muster.files.MountPoints;
import dev.muster.host.control.Attribution;
import dev.muster.host.layout.HostFile;
import dev.muster.hosts.files.FileTree;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The releases of a deployed service on this host. The keeper changes the unit, and completes a change without this program. */
public record ServiceReleases(LocalHost host, DeployedService service) {
    /** Stands for the release of a host that has no unit of the service. */
    static final String NONE = "none";
    /**
     * The name of the state file that records an unfinished command on this host: the command, its target release and
     * the former release.
     */
    private static final String PENDING = "pending";
    /**
     * The name of the state file that records which releases this host has received together with which other hosts.
     */
    private static final String SHARED = "shared";

    /** The key of the manifest that names the variables of the service. */
    private static final String VARIABLES_KEY = "release.environment-file";

    private static final String DRAFT = ".draft.";
    /** The exit code of a dry run of the keeper that would change something. */
    private static final int WOULD_CHANGE = 10;

    Path directory() {
        return host.path(HostFile.RELEASES).resolve(service.name());
    }

    private Path directoryOf(String release) {
        if (!release.matches("[0-9a-f]{12}")) {
            throw new IllegalArgumentException(release + " (expected: the id of a release)");
        }
        return directory().resolve(release);
    }

    private Path manifest() {
        return ManifestOnHost.pathOf(host, service.name());
    }

    private Command keeper(String command, String... options) throws IOException {
        return host.muster().command("keeper", command, service.name()).and(List.of(options));
    }

    /**
     * Waits until the keeper runs no deployment of the service, and then reports the facts about the service.
     *
     * @param release the release that is to be deployed; empty for a rollback
     * @param checksum the checksum of that release's files
     */
    public void survey(String user, String release, String checksum) throws IOException {
        Reply reply = host.reply();
        for (String line : keeper("history", "--wait", "--write-out", "simple").lines()) {
            reply.fact("release", Stream.of(line.split("\t", -1)).limit(2).collect(Collectors.joining(" ")));
        }
        if (service.isForeignAccount(user)) {
            reply.fact("account", "foreign");
        }
        if (Files.exists(manifest(), LinkOption.NOFOLLOW_LINKS)) {
            String folder = ManifestOnHost.read(manifest()).document().value("folder");
            String id = folder.startsWith(directory() + "/")
                    ? folder.substring(directory().toString().length() + 1)
                    : "foreign";
            reply.fact("manifest", id);
            if (id.equals(release) && (service.variables().lacksSecrets(fileOfVariables()) || isOutdated())) {
                reply.output("outdated");
            }
        }
        OwnedFiles.list(directory(), "*").stream()
                .filter(Files::isDirectory)
                .forEach(kept -> reply.fact("kept", OwnedFiles.nameOf(kept)));
        if (!release.isEmpty() && hasChecksum(directoryOf(release), checksum)) {
            reply.output("intact");
        }
        if (Files.exists(service.ownFile(PemFiles.CERTIFICATE))) {
            reply.output("certificate");
        }
        for (String note : List.of(DeployedService.KEYSPACES, PENDING, SHARED)) {
            service.note(note).forEach(line -> reply.fact(note, line));
        }
        reply.fact("secrets", service.variables().digest());
        if (service.variables().isAccepted()) {
            reply.output("staged");
        }
        if (service.isInstalled()) {
            reply.output("installed");
        }
        if (service.hasHome()) {
            reply.output("home");
        }
        if (service.hasData()) {
            reply.output("data");
        }
        reply.fact("free", OwnedFiles.freeBytes(directory()) >> 10);
        reply.output("complete");
    }

    /** Whether the keeper would replace a process of the service, as after a change of its variables. Also true if that is unknown. */
    private boolean isOutdated() throws IOException {
        Command.Result changes = host.muster()
                .command("keeper", "apply", "--dry-run", "--write-out", "simple")
                .withoutErrors()
                .result();
        return (changes.code() != 0 && changes.code() != WOULD_CHANGE)
                || changes.lines().stream()
                        .anyMatch(Pattern.compile("^" + Pattern.quote(service.name()) + "(-[0-9]+)?\\s")
                                .asPredicate());
    }

    private static boolean hasChecksum(Path files, String checksum) {
        try {
            return FileTree.ofDirectory(files).checksum().equals(checksum);
        } catch (IOException missingOrDamaged) {
            return false;
        }
    }

    /** Unpacks a release. Its directory appears only when it is complete. */
    public void copy(String release, String checksum, InputStream archive) throws IOException {
        deleteDrafts();
        Path draft = Files.createTempDirectory(directory(), DRAFT);
        try {
            Path fresh = draft.resolve("new");
            host.files().unpack(archive, fresh);
            if (!hasChecksum(fresh, checksum)) {
                throw new RequestFailure(
                        "the copy has another checksum than the original (expected: files that do not change during the command)");
            }
            host.command("sync", "-f", "--", draft).runSilently();
            if (Files.exists(directoryOf(release), LinkOption.NOFOLLOW_LINKS)) {
                discard(release);
            }
            DurableFile.move(fresh, directoryOf(release));
        } finally {
            deleteDrafts();
        }
    }

    /**
     * Turns a release into a draft, so that an interrupted deletion leaves no partial release under its id. Fails if it
     * contains a mount, which would move with it.
     */
    private void discard(String release) throws IOException {
        MountPoints.requireNoneIn(directoryOf(release));
        DurableFile.move(directoryOf(release), directory().resolve(DRAFT + UUID.randomUUID()));
    }

    /** Deletes the temporary release directories. One that cannot be deleted hinders no deployment, and is only reported. */
    private void deleteDrafts() throws IOException {
        for (Path draft : OwnedFiles.list(directory(), DRAFT + "*")) {
            try {
                DurableFile.deleteFolder(draft);
            } catch (IOException e) {
                reportKept(e);
            }
        }
    }

    private void reportKept(IOException cause) {
        host.reply().error("an old release stays until a later deployment can delete it: " + FileProblem.text(cause));
    }

    /** Validates a manifest, and prints its warnings. */
    public void checkManifest(String text) throws IOException {
        Path draft = TemporaryDirectories.create(host);
        try {
            Path file = TemporaryDirectories.write(draft, OwnedFiles.nameOf(manifest()), text);
            host.muster().command("keeper", "validate", file).runSilently();
        } finally {
            DurableFile.deleteFolder(draft);
        }
    }

    /** Deploys a manifest, and no other unit. Without {@code secrets}, those of this host stay. */
    public void deploy(String release, String former, String text, Optional<String> secrets, Attribution by)
            throws IOException {
        ServiceVariables variables = service.variables();
        service.writeNote(PENDING, List.of("deploy " + release + " " + former));
        if (secrets.isEmpty()) {
            replace(text, variables.keep(), by);
            return;
        }
        try {
            replace(text, variables.stage(secrets.get(), fileOfVariables()), by);
        } catch (IOException e) {
            variables.discard();
            throw e;
        }
        variables.accept();
    }

    private String fileOfVariables() {
        return ManifestOnHost.read(manifest()).document().value(VARIABLES_KEY);
    }

    private void replace(String text, Path variables, Attribution by) throws IOException {
        OwnedFiles.write(
                manifest(),
                OwnedFiles.PRIVATE,
                YamlDocument.parse(text)
                        .withValue(VARIABLES_KEY, 0, variables.toString())
                        .text());
        service.unit().restart(by);
    }

    /** Fails unless the keeper can return to a release. */
    public void checkRollback(String release) throws IOException {
        int code = keeper("rollback", "--to=" + release, "--dry-run").exitCode(line -> {});
        if (code != 0 && code != WOULD_CHANGE) {
            throw new RequestFailure(code, "");
        }
        host.reply().output("complete");
    }

    /**
     * Rolls back to a release. It gets the secrets of the last completed command, so the secrets of an unfinished
     * deployment are discarded.
     */
    public void rollBack(String release, String former, Attribution by) throws IOException {
        service.writeNote(PENDING, List.of("rollback " + release + " " + former));
        returnTo(release, true, by);
    }

    /** Takes a change back, and with {@code discardsSecrets} also the secrets that have come with it. */
    public void returnTo(String release, boolean discardsSecrets, Attribution by) throws IOException {
        if (discardsSecrets) {
            service.variables().discard();
        }
        keeper("rollback", release.equals(NONE) ? "--remove" : "--to=" + release)
                .with(by.variables())
                .run();
    }

    /** Records the end of a command, and deletes the surplus releases as far as it can. */
    public void finish(List<String> surplus, List<String> shared) throws IOException {
        if (Files.isDirectory(directory()) && !shared.equals(service.note(SHARED))) {
            service.writeNote(SHARED, shared);
        }
        service.variables().settle();
        Files.deleteIfExists(service.ownFile(PENDING));
        for (String release : surplus) {
            try {
                discard(release);
            } catch (IOException e) {
                reportKept(e);
            }
        }
        deleteDrafts();
    }
}
