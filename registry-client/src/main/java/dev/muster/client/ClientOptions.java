// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import dev.muster.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The validated settings of a client. Immutable. Programs normally use {@link MusterClient#builder}.
 *
 * @param endpoints client ports of nodes, each {@code host:port}, with an IPv6 address in brackets
 * @param clientName the name of the program, up to 128 characters
 * @param namespace the default namespace, which applies wherever a call names none
 * @param sessionTtl how long the session lives without a keep-alive, 1 s to 1 h
 * @param requestTimeout how long a call waits for its answer, 10 ms to 1 h
 * @param diskCache the directory for the last known lists of views; empty to store none
 * @param discovery whether the client also uses members of the cluster that are not among the endpoints
 * @param token returns the token that identifies the client; empty for a client without one
 * @param tls the certificates for encrypted connections; empty for plaintext
 */
public record ClientOptions(
        List<String> endpoints,
        String clientName,
        String namespace,
        Duration sessionTtl,
        Duration requestTimeout,
        Optional<Path> diskCache,
        boolean discovery,
        Optional<Supplier<String>> token,
        Optional<TlsFiles> tls) {
    static final String DEFAULT_CLIENT_NAME = "java";
    static final String DEFAULT_NAMESPACE = "default";
    static final Duration DEFAULT_SESSION_TTL = Duration.ofSeconds(10);
    static final Duration DEFAULT_REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration LONGEST = Duration.ofHours(1);
    private static final int LONGEST_NAME = 128;
    /** An IPv6 address in brackets, or any text that can be a host name or an IPv4 address. */
    private static final Pattern HOST = Pattern.compile("\\[[^\\[\\]]*:[^\\[\\]]*]|[^\\s:/?#@\\[\\]]+");

    /**
     * Validates all settings.
     *
     * @throws IllegalArgumentException if a setting is invalid
     */
    public ClientOptions {
        endpoints = endpoints.stream().map(String::strip).toList();
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("endpoints: none (expected: host:port of at least one node)");
        }
        endpoints.forEach(ClientOptions::checkEndpoint);
        if (clientName.length() > LONGEST_NAME) {
            throw new IllegalArgumentException(
                    "clientName: " + clientName.length() + " characters (expected: up to " + LONGEST_NAME + ")");
        }
        checkBetween("sessionTtl", sessionTtl, Duration.ofSeconds(1));
        checkBetween("requestTimeout", requestTimeout, Duration.ofMillis(10));
    }

    /** Creates settings in which {@code discovery} is switched on. */
    public ClientOptions(
            List<String> endpoints,
            String clientName,
            String namespace,
            Duration sessionTtl,
            Duration requestTimeout,
            Optional<Path> diskCache) {
        this(endpoints, clientName, namespace, sessionTtl, requestTimeout, diskCache, true);
    }

    /** Creates settings without a token, for plaintext connections. */
    public ClientOptions(
            List<String> endpoints,
            String clientName,
            String namespace,
            Duration sessionTtl,
            Duration requestTimeout,
            Optional<Path> diskCache,
            boolean discovery) {
        this(
                endpoints,
                clientName,
                namespace,
                sessionTtl,
                requestTimeout,
                diskCache,
                discovery,
                Optional.empty(),
                Optional.empty());
    }

    private static void checkEndpoint(String endpoint) {
        if (endpoint.indexOf(',') >= 0) {
            throw new IllegalArgumentException("endpoint: " + endpoint
                    + " (expected: one host:port; pass the address of each node as a separate string)");
        }
        // Parsed here, because the parser of registry-config would add a YAML library to every program.
        int colon = endpoint.lastIndexOf(':');
        if (colon <= 0
                || !HOST.matcher(endpoint.substring(0, colon)).matches()
                || !isPort(endpoint.substring(colon + 1))) {
            throw new IllegalArgumentException(
                    "endpoint: " + endpoint + " (expected: host:port, for instance 127.0.0.1:7440 or [::1]:7440)");
        }
    }

    private static boolean isPort(String text) {
        try {
            int port = Integer.parseInt(text);
            return port >= 1 && port <= Endpoint.HIGHEST_PORT;
        } catch (NumberFormatException e) {
            return false;
        }
    }

    private static void checkBetween(String name, Duration value, Duration shortest) {
        if (value.compareTo(shortest) < 0 || value.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(name + ": " + value.toMillis() + " ms (expected: " + shortest.toMillis()
                    + " to " + LONGEST.toMillis() + " ms)");
        }
    }
}
