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
 * @param endpoints client ports of nodes, each host:port. One reachable node is enough
 * @param tls the files for encrypted connections; plaintext without them
 * @param token the token that identifies the application; not needed in an open cluster
 * @param tokenFile a file with the token, in place of {@code token}. It is read again, so a new token needs no restart
 * @param sessionTtl how long the registry lists the application after its last sign of life, 1 s to 1 h
 * @param requestTimeout how long a call waits for the registry, 10 ms to 1 h
 * @param namespace the namespace of this application and of the services that it calls
 * @param cacheFolder a folder for the last known lists, so that the application can start while no node answers. Under a
 *     keeper, the default is the cache directory of the unit; an empty value switches the cache off
 * @param zone the zone of this application. It prefers instances of the same zone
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
     * @param ca the certificates of all trusted authorities
     * @param cert the certificate of the application, if it identifies itself with one
     * @param key the private key of the certificate
     */
    public record Tls(
            @DefaultValue("") String ca,
            @DefaultValue("") String cert,
            @DefaultValue("") String key) {}

    /**
     * How the application is registered.
     *
     * @param register whether the application is registered. Unless it is set, an application that its keeper lists in the same service
     *     is not
     * @param serviceName the name of the service; by default the name of the application
     * @param instanceId the id of this process within the service; by default host:port
     * @param hostname the host name or address for callers; by default the address from which this host reaches the registry
     * @param port the port for callers; by default the port of the web server or of the gRPC server
     * @param weight the share of the load relative to the other instances, for callers that use weights; 1 to 65535
     * @param version the version of the application, for callers
     * @param metadata further data for callers
     * @param health whether the health in Actuator decides if the application is listed as serving
     * @param failFast whether the application fails to start if the registry does not accept it in time
     * @param drain the time between the announcement that the application stops and the end of its registration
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
