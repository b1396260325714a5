// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.gson.JsonObject;
import dev.muster.v1.Endpoint;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Adds the URLs of the home page, the status page and the health check to an instance that no Eureka client has registered, as Spring's
 * Eureka client would have sent them. Spring Boot Admin fails for an instance without these URLs. The port and the path of Spring Boot
 * Actuator come from the metadata, into which the Spring Boot starter writes them if they are not the defaults. Stateless.
 */
final class ActuatorUrls {
    private static final Pattern PORT = Pattern.compile("\\d{1,5}");
    private static final Pattern PATH = Pattern.compile("[\\w.~/-]*");
    private static final Pattern SLASHES = Pattern.compile("/+");

    private ActuatorUrls() {}

    static void addTo(JsonObject written, Endpoint main, Map<String, String> metadata) {
        String scheme = main.getProtocol().equals("https") ? "https" : "http";
        String host = main.getHost().contains(":") ? "[" + main.getHost() + "]" : main.getHost();
        String server = scheme + "://" + host + ":";
        String port = valid(metadata, "management.port", PORT).orElse(Integer.toString(main.getPort()));
        String path = valid(metadata, "management.context-path", PATH).orElse("actuator");
        String actuator = server + port + SLASHES.matcher("/" + path + "/").replaceAll("/");
        written.addProperty("homePageUrl", server + main.getPort() + "/");
        written.addProperty("statusPageUrl", actuator + "info");
        written.addProperty("healthCheckUrl", actuator + "health");
    }

    private static Optional<String> valid(Map<String, String> metadata, String name, Pattern form) {
        return Optional.ofNullable(metadata.get(name)).filter(form.asMatchPredicate());
    }
}
