// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.context;

import dev.muster.cli.output.Format;
import dev.muster.config.node.Endpoints;
import dev.muster.tls.TlsFiles;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The settings of a command. An option takes precedence over an environment variable, and a variable over the default.
 * Immutable.
 *
 * @param endpoints the client addresses of the nodes, and their source
 * @param discovery whether the client may also connect to members that are not in {@code endpoints}
 * @param namespace the namespace, or an empty string if none is set
 * @param format the format of the standard output
 * @param timeout the timeout of each call to the registry
 * @param token the token that identifies the user; empty for none
 * @param tls the certificates for encrypted connections; empty for plaintext
 * @param clientName the name under which the command's session appears in events
 */
public record CommandSettings(
        Endpoints endpoints,
        boolean discovery,
        String namespace,
        Format format,
        Duration timeout,
        Optional<Supplier<String>> token,
        Optional<TlsFiles> tls,
        String clientName,
        boolean crashDetection) {
    static final String DEFAULT_NAMESPACE = "default";

    /** Creates the settings of a command whose session needs no name of its own. */
    public CommandSettings(
            Endpoints endpoints,
            boolean discovery,
            String namespace,
            Format format,
            Duration timeout,
            Optional<Supplier<String>> token,
            Optional<TlsFiles> tls) {
        this(endpoints, discovery, namespace, format, timeout, token, tls, "muster-cli", false);
    }

    /** Returns the namespace, or the default namespace if none is set. */
    public String namespaceOrDefault() {
        return namespace.isEmpty() ? DEFAULT_NAMESPACE : namespace;
    }

    /** Returns the same settings for other endpoints. */
    public CommandSettings with(Endpoints newEndpoints, boolean newDiscovery) {
        return new CommandSettings(
                newEndpoints, newDiscovery, namespace, format, timeout, token, tls, clientName, crashDetection);
    }

    /** Returns the same settings with other certificates. */
    public CommandSettings with(Optional<TlsFiles> newTls) {
        return new CommandSettings(
                endpoints, discovery, namespace, format, timeout, token, newTls, clientName, crashDetection);
    }

    /** Returns the same settings with another name for the session. */
    CommandSettings named(String newName) {
        return new CommandSettings(
                endpoints, discovery, namespace, format, timeout, token, tls, newName, crashDetection);
    }

    /** Returns these settings for a session with or without crash detection. */
    public CommandSettings withCrashDetection(boolean enabled) {
        return new CommandSettings(endpoints, discovery, namespace, format, timeout, token, tls, clientName, enabled);
    }
}
