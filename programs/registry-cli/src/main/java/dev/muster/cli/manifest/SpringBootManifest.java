// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.manifest;

import static dev.muster.cli.manifest.ManifestDraft.HTTP;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides the arguments, endpoints and probes of a Spring Boot application. A probe that cannot pass would fail each deployment, so
 * Actuator is used only if the jar shows where it answers. Stateless.
 */
final class SpringBootManifest {
    private static final String MANAGEMENT = "management";
    private static final String MANAGEMENT_PORT = "management.server.port";
    private static final String SPRING_GRPC_PORT = "spring.grpc.server.port";
    private static final String SERVERS = "tomcat-embed-core|jetty-server|undertow-core|reactor-netty(-http)?";
    private static final Pattern PATH = Pattern.compile("(/[\\w.~-]+)*");

    /** The properties that can hide, move or disable the health endpoint. */
    private static final List<String> OBSTACLES = List.of(
            "server.address",
            "management.server.address",
            "management.server.ssl",
            "management.endpoint.health.enabled",
            "management.endpoint.health.access",
            "management.endpoints.enabled-by-default",
            "management.endpoints.access",
            "management.endpoints.web.exposure.exclude",
            "management.endpoints.web.path-mapping.health");

    private SpringBootManifest() {}

    static void complete(
            ManifestDraft draft,
            SpringBootJar jar,
            Optional<String> name,
            String namespace,
            Optional<Protocol> protocol) {
        SpringProperties properties = jar.properties();
        Optional<String> ownName =
                properties.value("spring.application.name", "").filter(text -> !text.isEmpty());
        Optional<String> ownNamespace = properties.value("muster.namespace", "");
        name.or(() -> ownName.map(ManifestDraft::nameFrom)).ifPresent(draft::service);
        draft.namespace(namespace.isEmpty() ? ownNamespace.orElse("") : namespace);
        boolean hasWebServer = protocol.equals(Optional.of(Protocol.HTTP))
                || (jar.has(SERVERS)
                        && jar.has("spring-web")
                        && !properties
                                .value("spring.main.web-application-type", "")
                                .orElse("")
                                .equalsIgnoreCase("none"));
        Optional<String> grpcPort = protocol.equals(Optional.of(Protocol.HTTP))
                ? Optional.empty()
                : grpcPortProperty(jar)
                        .or(() -> protocol.filter(Protocol.GRPC::equals).map(unknownLibrary -> SPRING_GRPC_PORT));
        if (protocol.equals(Optional.of(Protocol.NONE))) {
            return;
        }
        if (!hasWebServer && grpcPort.isEmpty()) {
            draft.comment(
                    "The jar has no known web server or gRPC server, so the unit has no port and no probe, and is not listed.");
            draft.comment("If it has another server, repeat the command with --protocol http.");
            return;
        }
        if (hasWebServer) {
            useWebServer(draft, jar);
        }
        grpcPort.ifPresent(property -> {
            draft.argument("--" + property + "=" + ManifestDraft.port(ManifestDraft.GRPC));
            draft.endpoint(ManifestDraft.GRPC, ManifestDraft.GRPC);
        });
        // Disables the registration by Muster's Spring Boot starter, unless the starter skips it by itself. It does so
        // if the keeper registers the same service.
        boolean isSameService =
                ownName.filter(draft.service()::equalsIgnoreCase).isPresent()
                        && ownNamespace.isPresent()
                        && (namespace.isEmpty() || namespace.equals(ownNamespace.get()));
        if (jar.has("muster-spring-boot-starter") && !isSameService) {
            draft.argument("--muster.discovery.register=false");
        }
    }

    /** Returns the property with the port of the gRPC server, which differs between libraries. A servlet has no port of its own. */
    private static Optional<String> grpcPortProperty(SpringBootJar jar) {
        Optional<String> property;
        if (jar.has("spring-boot-grpc-server|spring-grpc(-server)?-spring-boot-autoconfigure")) {
            property = Optional.of(SPRING_GRPC_PORT).filter(port -> !jar.has("grpc-servlet-jakarta"));
        } else if (jar.has("grpc-server-spring-boot-(starter|autoconfigure)")) {
            property = Optional.of("grpc.server.port");
        } else {
            property = Optional.of("grpc.port").filter(port -> jar.has("grpc-spring-boot-starter"));
        }
        return property.filter(port -> !jar.properties().value(port, "").equals(Optional.of("-1"))
                && !jar.properties()
                        .value(port.replace(".port", ".enabled"), "true")
                        .equals(Optional.of("false")));
    }

    private static void useWebServer(ManifestDraft draft, SpringBootJar jar) {
        SpringProperties properties = jar.properties();
        draft.argument("--server.port=" + ManifestDraft.port(HTTP));
        if (properties.mentions("server.address")) {
            draft.comment("The application sets server.address. Other hosts have to reach it there.");
        }
        if (!properties.mentions("server.shutdown")) {
            draft.argument("--server.shutdown=graceful");
        }
        boolean isEncrypted = properties.mentions("server.ssl")
                && !properties.value("server.ssl.enabled", "true").equals(Optional.of("false"));
        if (isEncrypted && properties.value("server.ssl.enabled", "true").isEmpty()) {
            draft.comment("A profile decides about server.ssl. Check the protocol of the endpoint.");
        }
        draft.endpoint(HTTP, isEncrypted ? "https" : HTTP);
        if (jar.has("spring-boot-actuator-autoconfigure")) {
            useActuator(draft, jar, isEncrypted);
        }
    }

    private static void useActuator(ManifestDraft draft, SpringBootJar jar, boolean isEncrypted) {
        SpringProperties properties = jar.properties();
        boolean isOff = properties.value(MANAGEMENT_PORT, "").equals(Optional.of("-1"));
        boolean hasOwnPort = properties.mentions(MANAGEMENT_PORT) && !isOff;
        if (hasOwnPort) {
            // Lets the keeper assign the management port, because two processes cannot share a fixed one.
            draft.argument("--" + MANAGEMENT_PORT + "=" + ManifestDraft.port(MANAGEMENT));
            draft.endpoint(MANAGEMENT, isEncrypted ? "https" : HTTP);
        }
        Optional<String> path = healthPath(jar, hasOwnPort);
        Optional<String> obstacle = isOff
                ? Optional.of("its port is switched off")
                : isEncrypted
                        ? Optional.of("it needs TLS")
                        : obstacle(jar)
                                .or(() -> path.isEmpty() ? Optional.of("its path is not known") : Optional.empty());
        if (obstacle.isPresent()) {
            draft.comment("The probes do not ask Actuator, because " + obstacle.get() + ".");
        } else {
            draft.argument("--management.endpoint.health.probes.enabled=true");
            draft.health("http://127.0.0.1:" + ManifestDraft.port(hasOwnPort ? MANAGEMENT : HTTP) + path.orElseThrow());
        }
    }

    private static Optional<String> obstacle(SpringBootJar jar) {
        SpringProperties properties = jar.properties();
        if (jar.has("spring-security-web")) {
            return Optional.of("Spring Security may protect it");
        }
        if (jar.has("spring-boot-actuator-autoconfigure", "2\\.[0-2]\\.") || !jar.has("spring-webmvc|spring-webflux")) {
            return Optional.of("it needs Spring Boot 2.3, and Spring MVC or WebFlux");
        }
        if (!properties.isComplete()) {
            return Optional.of("a file with properties cannot be read");
        }
        String exposure = "management.endpoints.web.exposure.include";
        boolean isExposed = Stream.of(
                        properties.value(exposure, "health").orElse("").split("\\s*,\\s*", -1))
                .anyMatch(List.of("health", "*")::contains);
        return Stream.concat(
                        isExposed ? Stream.empty() : Stream.of(exposure),
                        OBSTACLES.stream().filter(properties::mentions))
                .findFirst()
                .map(key -> "the application sets " + key);
    }

    private static Optional<String> healthPath(SpringBootJar jar, boolean hasOwnPort) {
        List<String> prefixes = hasOwnPort
                ? List.of("management.server.base-path", "management.server.servlet.context-path")
                : jar.has("spring-webmvc")
                        ? List.of("server.servlet.context-path", "spring.mvc.servlet.path")
                        : List.of("spring.webflux.base-path");
        List<Optional<String>> parts = Stream.concat(
                        prefixes.stream().map(key -> jar.properties().value(key, "")),
                        Stream.of(jar.properties().value("management.endpoints.web.base-path", "/actuator")))
                .toList();
        StringBuilder path = new StringBuilder();
        for (Optional<String> part : parts) {
            Optional<String> known =
                    part.map(text -> text.replaceFirst("/$", "")).filter(PATH.asMatchPredicate());
            if (known.isEmpty()) {
                return Optional.empty();
            }
            path.append(known.get());
        }
        return Optional.of(path + "/health");
    }
}
