// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.layout;

import static dev.muster.host.layout.Ownership.ROOT;

import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files and directories of Muster on a host, each with the owner and the mode that it has when the node, the backups and the services
 * run as separate system users.
 */
public enum HostFile {
    CONFIGURATION("etc/muster", Ownership.of(ROOT, 0755)),
    SETTINGS("etc/muster/muster.yaml", Ownership.of(ROOT, 0644)),
    MANIFESTS("etc/muster/keeper", Ownership.of(ROOT, 0755)),
    /** The environment variables of the keeper and the backups. */
    VARIABLES("etc/muster/environment", Ownership.of(ROOT, 0600)),
    /** Starts the keeper on a host without systemd. */
    START_SCRIPT("etc/muster/start-keeper", Ownership.of(ROOT, 0755)),
    /**
     * Exists if the host runs Muster's programs as separate system users. Contains "converting" until all programs have their own user,
     * and then "separate".
     */
    LAYOUT("etc/muster/layout", Ownership.of(ROOT, 0644)),
    /** On the host of a node: all present and removed hosts, with the names of their certificates. */
    INVENTORY("etc/muster/inventory", Ownership.of(ROOT, 0644)),
    /** Records an unfinished command that has begun to put data on this host, so that it can be repeated after an interruption. */
    UNFINISHED("etc/muster/unfinished", Ownership.of(ROOT, 0644)),
    /**
     * Copies of the tokens that services could read before the host was converted to separate system users. They are kept until the
     * tokens are revoked.
     */
    EXPOSED_TOKENS("etc/muster/exposed-tokens", Ownership.of(ROOT, 0700)),

    TLS("etc/muster/tls", Ownership.of(ROOT, 0755)),
    AUTHORITIES("etc/muster/tls/ca.pem", Ownership.of(ROOT, 0644)),
    KEEPER_CERTIFICATE("etc/muster/tls/keeper.pem", Ownership.of(ROOT, 0644)),
    KEEPER_KEY("etc/muster/tls/keeper-key.pem", Ownership.of(ROOT, 0600)),
    /** The environment variables that name the certificate and the key of the keeper. */
    TLS_VARIABLES("etc/muster/tls/environment", Ownership.of(ROOT, 0600)),
    BACKUP_CERTIFICATE("etc/muster/tls/backup.pem", Ownership.of(ROOT, 0644)),
    BACKUP_KEY("etc/muster/tls/backup-key.pem", new Ownership(ROOT, Ownership.BACKUPS, 0640)),
    NOTIFIER_CERTIFICATE("etc/muster/tls/notifier.pem", Ownership.of(ROOT, 0644)),
    NOTIFIER_KEY("etc/muster/tls/notifier-key.pem", new Ownership(ROOT, Ownership.NOTIFIER, 0640)),
    /** The URL of the webhook to which the notifier posts. */
    NOTIFIER_URL("etc/muster/notifier-url", new Ownership(ROOT, Ownership.NOTIFIER, 0640)),

    NODE_DATA("var/lib/muster", Ownership.of(Ownership.NODE, 0700)),
    KEEPER_DATA("var/lib/muster-keeper", Ownership.of(ROOT, 0700)),
    BACKUPS("var/backups/muster", Ownership.of(Ownership.BACKUPS, 0700)),
    SERVICES_HOME("var/lib/muster-services", Ownership.of(Ownership.SERVICES, 0700)),
    NGINX_DATA("var/lib/muster-nginx", Ownership.of(Ownership.SERVICES, 0700)),

    /**
     * Has a directory for each deployed service, with its certificate, its variables and the files that record the state of its
     * deployments.
     */
    DEPLOYED("etc/muster/deployed", Ownership.of(ROOT, 0755)),
    /** Has a directory for each deployed service, with its releases. */
    RELEASES("opt/muster-releases", Ownership.of(ROOT, 0755)),
    /** Has the home directory of each deployed service. */
    HOMES("var/lib/muster-homes", Ownership.of(ROOT, 0755));

    private static final Pattern NODE_KEY = Pattern.compile("n[0-9]+-key\\.pem");

    private final String path;

    @SuppressWarnings("ImmutableEnumChecker") // Justification: a record of texts and a number.
    private final Ownership ownership;

    HostFile(String path, Ownership ownership) {
        this.path = path;
        this.ownership = ownership;
    }

    /** Whether a file in {@link #TLS} with this name is the key of a present or former node. */
    public static boolean isNodeKey(String name) {
        return NODE_KEY.matcher(name).matches();
    }

    /** Returns the entry for a file of the host with this root directory. */
    public static Optional<HostFile> at(Path file, Path root) {
        return Stream.of(values()).filter(each -> each.below(root).equals(file)).findFirst();
    }

    /** Returns the path on a host with this root directory. */
    public Path below(Path root) {
        return root.resolve(path);
    }

    /** Returns the absolute path on a host. */
    public String path() {
        return "/" + path;
    }

    public Ownership ownership() {
        return ownership;
    }
}
