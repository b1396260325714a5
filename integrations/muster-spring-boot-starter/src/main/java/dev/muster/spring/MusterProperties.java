// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The settings of an application. Only Spring calls the constructors of these records: each new property adds a parameter.
 * Immutable.
 *
 * @param enabled whether the application uses the registry
 * @param endpoints the client ports of nodes, each as host:port. One reachable node is enough
 * @param tls the files for encrypted connections; plaintext without them
 * @param token the token that identifies the application; not needed in an open cluster
 * @param tokenFile a file with the token, in place of {@code muster.token}. The client reloads the file when it changes
 * @param sessionTtl how long the registry lists the application after its last sign of life, 1 s to 1 h
 * @param requestTimeout how long a call waits for the registry, 10 ms to 1 h
 * @param namespace the namespace of this application and of the services that it calls
 * @param cacheFolder a directory for the last known lists, so that the application can start while no node answers.
 *     Under a keeper, the default is the cache directory of the unit; an empty value switches the cache off
 * @param zone the zone of this application, which prefers instances of the same zone
 * @param discovery how the application is registered
 */
@ConfigurationProperties("muster")
public record MusterProperties(
        @DefaultValue("true") boolean enabled,

        @DefaultValue({"127.0.0.1:7440", "127.0.0.1:7450", "127.0.0.1:7460"})
        List<String> endpoints,

        @DefaultValue Tls tls,
        @Nullable String token,
        @Nullable Path tokenFile,
        @DefaultValue("10s") Duration sessionTtl,
        @DefaultValue("10s") Duration requestTimeout,
        @DefaultValue("default") String namespace,
        @Nullable Path cacheFolder,
        @DefaultValue("") String zone,
        @DefaultValue Discovery discovery) {

    /**
     * The PEM files for encrypted connections.
     *
     * @param ca the PEM file with the certificates of all trusted CAs
     * @param cert the PEM file with the client certificate of the application, if it identifies itself with one
     * @param key the PEM file with the private key of the client certificate
     */
    public record Tls(
            @DefaultValue("") String ca,
            @DefaultValue("") String cert,
            @DefaultValue("") String key) {}

    /**
     * How the application is registered.
     *
     * @param register whether the application registers itself. Switch it off for an application that only calls
     *     others; {@code spring.cloud.service-registry.auto-registration.enabled} and
     *     {@code spring.cloud.discovery.enabled} do that, too. An application that its keeper lists in the same service
     *     registers only if this property is set
     * @param serviceName the name of the service; by default the name of the application
     * @param instanceId the id of this process, unique within the service; by default host:port
     * @param hostname the host name or address that callers connect to; by default the address from which this host
     *     reaches the registry. Set it if {@code muster.endpoints} names only a node on the same host
     * @param port the port that callers connect to; by default the port of the embedded web server or of the gRPC
     *     server. A WAR in an external server needs this property
     * @param weight the share of the load relative to the other instances, for callers that use weights; 1 to 65535
     * @param version the version of the application, for callers
     * @param metadata further data for callers
     * @param health whether callers stop finding the application while its Actuator health is {@code DOWN} or
     *     {@code OUT_OF_SERVICE}, even if an operator sets the status {@code UP}
     * @param failFast whether the application fails to start if the registry does not accept it in time
     * @param drain how long a shutdown waits, so that callers stop choosing the instance. Spring cuts the wait off
     *     after {@code spring.lifecycle.timeout-per-shutdown-phase}, 30 s by default; the starter warns at startup if
     *     that timeout is too short
     */
    public record Discovery(
            @DefaultValue("true") boolean register,
            @Nullable String serviceName,
            @Nullable String instanceId,
            @Nullable String hostname,
            @Nullable Integer port,
            @DefaultValue("100") int weight,
            @DefaultValue("") String version,
            @DefaultValue Map<String, String> metadata,
            @DefaultValue("false") boolean health,
            @DefaultValue("false") boolean failFast,
            @DefaultValue("2s") Duration drain) {}
}
