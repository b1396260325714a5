// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.client.Endpoint;
import dev.muster.client.ServiceInstance;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Describes this application as an instance, from its properties and from the ports that its servers have opened.
 * Thread-safe.
 */
public final class OwnInstance {
    /** The properties in which web and gRPC servers publish their ports. */
    private static final String WEB_PORT = "local.server.port";

    private static final String GRPC_PORT = "local.grpc.server.port";
    private static final String OLDER_GRPC_PORT = "local.grpc.port";
    private static final String MANAGEMENT_PORT = "local.management.port";

    /** The default base path of Actuator, which tools assume unless the metadata names another. */
    private static final String ACTUATOR_PATH = "/actuator";

    /** The variable in which a keeper names the service that it registers for this process, as NAMESPACE/SERVICE. */
    private static final String LISTED_AS = "MUSTER_LISTED_AS";

    private final MusterProperties properties;
    private final Environment environment;
    private final AdvertisedAddressFinder address;
    /** The port of a gRPC server that announces it by an event instead of a property; 0 if there is no such server. */
    private volatile int grpcPort;

    OwnInstance(MusterProperties properties, Environment environment) {
        this.properties = properties;
        this.environment = environment;
        this.address = new AdvertisedAddressFinder(properties.endpoints());
    }

    /** The name of the service. */
    public String service() {
        return first(
                properties.discovery().serviceName(),
                () -> environment.getProperty("spring.application.name", "application"));
    }

    /** Whether the keeper that has started this process registers it in the same service. */
    boolean isListedByKeeper() {
        return (properties.namespace() + "/" + service()).equalsIgnoreCase(environment.getProperty(LISTED_AS));
    }

    /** Whether the starter registers the application when it is ready. */
    boolean isRegistered() {
        return isRegistrationOn() && !isLeftToKeeper();
    }

    /**
     * Whether the starter skips its own registration because a keeper registers this process in the same service. The user can ask for
     * both registrations by setting {@code muster.discovery.register=true}.
     */
    boolean isLeftToKeeper() {
        return isRegistrationOn()
                && isListedByKeeper()
                && !Binder.get(environment)
                        .bind("muster.discovery.register", Boolean.class)
                        .isBound();
    }

    /** Whether registration is enabled, both by the starter's property and by those of Spring Cloud. */
    private boolean isRegistrationOn() {
        return properties.discovery().register()
                && isOn("spring.cloud.discovery.enabled")
                && isOn("spring.cloud.service-registry.auto-registration.enabled");
    }

    private boolean isOn(String property) {
        return environment.getProperty(property, Boolean.class, true);
    }

    /** Returns the instance with its endpoints; empty if no server has opened a port and none is configured. */
    public Optional<ServiceInstance> find() {
        MusterProperties.Discovery discovery = properties.discovery();
        Integer web = port(WEB_PORT);
        Integer grpc = grpcPort();
        Integer main = discovery.port() != null ? discovery.port() : web != null ? web : grpc;
        if (main == null) {
            return Optional.empty();
        }
        String host = first(discovery.hostname(), address::find);
        ServiceInstance instance = ServiceInstance.of(service(), first(discovery.instanceId(), () -> host + ":" + main))
                .namespace(properties.namespace())
                .zone(properties.zone())
                .weight(discovery.weight())
                .version(discovery.version())
                .metadata(metadata(web));
        if (web != null || grpc == null) {
            instance = instance.endpoint(new Endpoint("http", isEncrypted() ? "https" : "http", host, main));
        }
        if (grpc != null) {
            instance = instance.endpoint("grpc", host, web == null ? main : grpc);
        }
        return Optional.of(instance);
    }

    /**
     * Returns the configured metadata, plus the port and the path of Actuator if they are not the defaults. Tools such as Spring
     * Boot Admin look for them there.
     */
    private Map<String, String> metadata(@Nullable Integer web) {
        Map<String, String> metadata = new TreeMap<>();
        Integer management = port(MANAGEMENT_PORT);
        Integer ownPort = management == null || management.equals(web) ? null : management;
        if (ownPort != null) {
            metadata.put("management.port", ownPort.toString());
        }
        String path = (ownPort == null ? webPath() : path("management.server.base-path"))
                + environment.getProperty("management.endpoints.web.base-path", ACTUATOR_PATH);
        if (!path.equals(ACTUATOR_PATH)) {
            metadata.put("management.context-path", path);
        }
        metadata.putAll(properties.discovery().metadata());
        return metadata;
    }

    /** Returns the base path of the web application. Servlet and WebFlux applications have different properties for it. */
    private String webPath() {
        String servlets = path("server.servlet.context-path") + path("spring.mvc.servlet.path");
        return servlets.isEmpty() ? path("spring.webflux.base-path") : servlets;
    }

    private String path(String property) {
        String path = environment.getProperty(property, "");
        return path.equals("/") ? "" : path;
    }

    /**
     * Whether the web server uses HTTPS. Spring Boot enables it if any property of {@code server.ssl} is set, unless it is switched
     * off.
     */
    private boolean isEncrypted() {
        return isOn("server.ssl.enabled")
                && Binder.get(environment)
                        .bind("server.ssl", Bindable.mapOf(String.class, String.class))
                        .isBound();
    }

    /** Records the port of a gRPC server that has started. An in-process server has none, and reports -1. */
    void grpcServerStarted(int port) {
        grpcPort = port;
    }

    private @Nullable Integer grpcPort() {
        if (grpcPort > 0) {
            return grpcPort;
        }
        Integer port = port(GRPC_PORT);
        return port == null ? port(OLDER_GRPC_PORT) : port;
    }

    private @Nullable Integer port(String property) {
        Integer port = environment.getProperty(property, Integer.class);
        return port == null || port <= 0 ? null : port;
    }

    private static String first(@Nullable String configured, Supplier<String> otherwise) {
        return configured == null || configured.isBlank() ? otherwise.get() : configured;
    }
}
