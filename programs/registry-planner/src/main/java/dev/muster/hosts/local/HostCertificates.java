// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.files.DurableFile;
import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import dev.muster.hosts.files.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Manages the certificates on this host: those of the CAs, the node, the keeper, the backups and the notifier. Only
 * root can change them, and each key is readable only by the user that needs it.
 */
public record HostCertificates(LocalHost host) {
    private static final Ownership SHARED_DIRECTORY = new Ownership(Ownership.ROOT, Ownership.SERVICES, 0750);
    private static final Ownership SHARED_FILE = new Ownership(Ownership.ROOT, Ownership.SERVICES, 0640);

    /** Installs these certificates and keys in place of older ones. Running processes use the new ones for new connections. */
    public void install(PemFiles files) throws IOException {
        Path directory = host.path(HostFile.TLS);
        boolean hasOwnUsers = host.system().hasOwnUsers();
        if (files.byName().containsKey(OwnedFiles.nameOf(host.path(HostFile.NOTIFIER_KEY)))) {
            host.notifier().createUser();
        }
        Path staging = OwnedFiles.sibling(directory, ".new");
        DurableFile.deleteFolder(staging);
        OwnedFiles.createPrivateDirectory(staging);
        for (Map.Entry<String, String> file : files.byName().entrySet()) {
            OwnedFiles.write(staging.resolve(file.getKey()), OwnedFiles.PRIVATE, file.getValue());
            host.files()
                    .apply(
                            staging.resolve(file.getKey()),
                            hasOwnUsers ? ownershipOf(file.getKey(), file.getValue()) : SHARED_FILE);
        }
        host.files().createDirectory(directory, hasOwnUsers ? HostFile.TLS.ownership() : SHARED_DIRECTORY);
        for (String name : files.byName().keySet()) {
            Files.move(staging.resolve(name), directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        }
        Files.delete(staging);
        OwnedFiles.write(
                host.path(HostFile.TLS_VARIABLES),
                hasOwnUsers ? HostFile.TLS_VARIABLES.ownership().mode() : OwnedFiles.PUBLIC,
                "MUSTER_CACERT=%s\nMUSTER_CERT=%s\nMUSTER_KEY=%s\n"
                        .formatted(
                                host.path(HostFile.AUTHORITIES),
                                host.path(HostFile.KEEPER_CERTIFICATE),
                                host.path(HostFile.KEEPER_KEY)));
    }

    /**
     * Returns the owner and mode for a file in the TLS directory. A file that {@link HostFile} does not list belongs to
     * the node, whose files are named after it.
     */
    private Ownership ownershipOf(String name, String content) {
        return HostFile.at(host.path(HostFile.TLS).resolve(name), host.system().root())
                .map(HostFile::ownership)
                .orElse(content.contains("PRIVATE KEY") ? Ownership.NODE_KEY : HostFile.AUTHORITIES.ownership());
    }

    /**
     * Restricts each world-readable file in the TLS directory to the group of the services. Call this before the
     * directory is opened to all users, because until then only the mode of the directory has protected these files.
     */
    void restrictToServices() throws IOException {
        Path directory = host.path(HostFile.TLS);
        if (!Files.isDirectory(directory) || (OwnedFiles.modeOf(directory) & 01) != 0) {
            return;
        }
        for (Path file : DirectoryHandover.entriesOf(directory)) {
            int mode = Files.isSymbolicLink(file) ? 0 : OwnedFiles.modeOf(file);
            if ((mode & 07) != 0) {
                OwnedFiles.setMode(file, mode & 0707);
                Files.setAttribute(file, "unix:gid", host.accounts().groupId(Ownership.SERVICES));
                OwnedFiles.setMode(file, (mode & 0700) | (mode & 05) << 3);
            }
        }
    }

    /**
     * Makes the keys of the node, of former nodes and of the backups unreadable for services.
     *
     * @param secrets the files that the backups have used
     */
    void protectFormerKeys(List<String> secrets) throws IOException {
        Ownership rootOnly = Ownership.of(Ownership.ROOT, OwnedFiles.PRIVATE);
        for (Path file : OwnedFiles.list(host.path(HostFile.TLS), "*")) {
            if (HostFile.isNodeKey(OwnedFiles.nameOf(file)) && Files.exists(file)) {
                host.files().apply(file, rootOnly);
            }
        }
        for (Path file : filesOfNode()) {
            host.files()
                    .apply(
                            file,
                            ownershipOf(OwnedFiles.nameOf(file), Files.readString(file, StandardCharsets.ISO_8859_1)));
        }
        Set<Path> ours = Set.of(host.path(HostFile.CONFIGURATION), host.path(HostFile.TLS));
        for (Path file : secrets.stream().map(Path::of).toList()) {
            if (ours.stream().anyMatch(directory -> directory.equals(file.getParent()))
                    && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                host.files().apply(file, rootOnly);
            }
        }
    }

    /** Returns the certificate and the key that the settings of the node name; none without such settings. */
    List<Path> filesOfNode() {
        NodeSettings settings = NodeSettings.of(host);
        return Stream.of("tls.cert", "tls.key")
                .map(settings::value)
                .filter(name -> !name.isEmpty())
                .map(name -> host.path(HostFile.CONFIGURATION).resolve(name))
                .toList();
    }

    /** Whether the node uses the certificates of {@code hosts.sh}. */
    boolean areUsed() {
        return NodeSettings.of(host)
                .value("tls.ca")
                .equals(host.path(HostFile.AUTHORITIES).toString());
    }

    /** Returns the certificates in a file, which may be missing. */
    List<String> in(HostFile file) throws IOException {
        return Pem.certificatesIn(OwnedFiles.read(host.path(file)));
    }
}
