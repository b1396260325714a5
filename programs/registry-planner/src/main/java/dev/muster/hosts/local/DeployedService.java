// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.config.FileProblem;
import dev.muster.files.DurableFile;
import dev.muster.files.MountPoints;
import dev.muster.host.control.Attribution;
import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A service of {@code muster deploy} on this host: its user, its directories and its certificate. */
public record DeployedService(LocalHost host, String name) {
    /** The name of the state file that lists the keyspaces that the service may use. */
    static final String KEYSPACES = "keyspaces";

    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._-]*");

    /** Refuses a name that could lead into another directory. */
    public DeployedService {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(name + " (expected: the name of a service)");
        }
    }

    /** Returns the deployed services whose own directory contains a file with this name. */
    static List<DeployedService> withFile(LocalHost host, String file) throws IOException {
        return OwnedFiles.list(host.path(HostFile.DEPLOYED), "*").stream()
                .filter(directory -> Files.exists(directory.resolve(file)))
                .map(OwnedFiles::nameOf)
                .filter(NAME.asMatchPredicate())
                .map(host::service)
                .toList();
    }

    /** Rewrites the variables of all services after a change of the nodes. A service gets the new variables with its next process. */
    static void updateAllVariables(LocalHost host) throws IOException {
        for (DeployedService service : withFile(host, ServiceVariables.PLAIN)) {
            service.variables().write();
        }
    }

    public ServiceReleases releases() {
        return new ServiceReleases(host, this);
    }

    public ServiceUnit unit() {
        return new ServiceUnit(host, name);
    }

    ServiceVariables variables() {
        return new ServiceVariables(host, this);
    }

    private Path home() {
        return host.path(HostFile.HOMES).resolve(name);
    }

    private Path ownDirectory() {
        return host.path(HostFile.DEPLOYED).resolve(name);
    }

    Path ownFile(String file) {
        return ownDirectory().resolve(file);
    }

    /** Returns the comment field of the account, which marks it as created for this service. */
    private String comment() {
        return "Muster service " + name;
    }

    /** Whether a user or a group has this name, and was not created for the service. */
    boolean isForeignAccount(String user) throws IOException {
        Optional<Accounts.User> account = host.accounts().user(user);
        return account.isPresent()
                ? !account.get().comment().equals(comment())
                : host.accounts().group(user).isPresent();
    }

    private void requireOwnAccount(String user) throws IOException {
        if (isForeignAccount(user)) {
            throw new RequestFailure(
                    "there is a user or group " + user + " that hosts.sh has not created (expected: none)");
        }
    }

    /** Creates the user and the directories. Only that user can enter them, and it can write only to its home. */
    public void prepare(String user) throws IOException {
        requireOwnAccount(user);
        if (!isInstalled()) {
            host.accounts().setExpired(user, false);
        }
        Path home = home();
        host.accounts().create(user, home, "--comment", comment());
        for (HostFile directory : List.of(HostFile.RELEASES, HostFile.DEPLOYED, HostFile.HOMES)) {
            host.files().createDirectory(directory);
        }
        for (HostFile parent : List.of(HostFile.RELEASES, HostFile.DEPLOYED)) {
            host.files().createDirectory(host.path(parent).resolve(name), new Ownership(Ownership.ROOT, user, 0750));
        }
        host.files().createDirectory(home, Ownership.of(user, 0700));
        variables().write();
    }

    /** Whether this host has releases, variables or a certificate of the service. */
    boolean isInstalled() {
        return Files.exists(ownDirectory()) || Files.exists(releases().directory());
    }

    boolean hasHome() {
        return Files.exists(home());
    }

    boolean hasData() throws IOException {
        if (!Files.isDirectory(home())) {
            return false;
        }
        try (Stream<Path> files = Files.list(home())) {
            return files.findAny().isPresent();
        }
    }

    /**
     * Drains and removes the unit, and deletes its files. The user stays, because a later account could otherwise get
     * the same id, and own the files that the service has left anywhere on the host.
     *
     * @param hasConsent whether the operator has agreed to the loss of files in the home directory
     */
    public void remove(String user, boolean deletesHome, boolean hasConsent, Attribution by) throws IOException {
        requireOwnAccount(user);
        releases().returnTo(ServiceReleases.NONE, false, by);
        unit().deleteHeapDumps();
        DurableFile.deleteFolder(ownDirectory());
        DurableFile.deleteFolder(releases().directory());
        if (deletesHome) {
            host.accounts().setExpired(user, true);
            deleteHome(hasConsent);
        }
    }

    /** Without consent, deletes only an empty directory: the service may have written files since the survey, or while it stopped. */
    private void deleteHome(boolean hasConsent) throws IOException {
        try {
            MountPoints.requireNoneIn(home());
            if (hasConsent) {
                DurableFile.deleteFolder(home());
            } else {
                Files.deleteIfExists(home());
            }
        } catch (DirectoryNotEmptyException e) {
            throw new RequestFailure(name + " is stopped, and has left files in " + home()
                    + " (expected: --yes to delete them, or --keep-data)");
        } catch (IOException e) {
            throw new RequestFailure(FileProblem.text(e) + ", or use --keep-data");
        }
    }

    /** Installs the certificate and the key. Running processes use them for new connections. The certificate comes last, because it shows that the key is there. */
    public void installCertificate(PemFiles files) throws IOException {
        List<String> names = List.of(PemFiles.KEY, PemFiles.CERTIFICATE);
        List<Path> drafts = new ArrayList<>();
        for (String file : names) {
            Path draft = OwnedFiles.draft(
                    ownFile(file), Objects.requireNonNull(files.byName().get(file)));
            OwnedFiles.copyOwner(ownDirectory(), draft);
            OwnedFiles.setMode(draft, 0640);
            drafts.add(draft);
        }
        for (int i = 0; i < names.size(); i++) {
            DurableFile.move(drafts.get(i), ownFile(names.get(i)));
        }
    }

    /** Adds these keyspaces to the state file that lists those of the service. */
    public void noteKeyspaces(List<String> keyspaces) throws IOException {
        writeNote(
                KEYSPACES,
                Stream.concat(note(KEYSPACES).stream(), keyspaces.stream())
                        .distinct()
                        .sorted()
                        .toList());
    }

    List<String> note(String file) throws IOException {
        return OwnedFiles.read(ownFile(file))
                .lines()
                .filter(line -> !line.isBlank())
                .toList();
    }

    void writeNote(String file, List<String> lines) throws IOException {
        OwnedFiles.write(
                ownFile(file),
                OwnedFiles.PRIVATE,
                lines.stream().map(line -> line + "\n").collect(Collectors.joining()));
    }
}
