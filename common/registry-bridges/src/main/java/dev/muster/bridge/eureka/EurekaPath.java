// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A path below the base of the bridge. It can begin with {@code v2}, as in the documentation of Eureka, and with
 * {@code namespaces/NAMESPACE}. Immutable.
 *
 * @param segments the decoded segments after that
 */
record EurekaPath(String namespace, List<String> segments) {
    private static final String DELTA = "delta";

    /** Copies the list. */
    EurekaPath {
        segments = List.copyOf(segments);
    }

    static EurekaPath of(String path) {
        List<String> segments = new ArrayList<>();
        for (String segment : path.split("/", -1)) {
            if (!segment.isEmpty()) {
                segments.add(URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8));
            }
        }
        if (!segments.isEmpty() && segments.get(0).equals("v2")) {
            segments.remove(0);
        }
        if (segments.size() > 1 && segments.get(0).equals("namespaces")) {
            return new EurekaPath(segments.get(1), segments.subList(2, segments.size()));
        }
        return new EurekaPath(ServiceName.DEFAULT_NAMESPACE, segments);
    }

    /** The path with placeholders instead of names. */
    String form() {
        List<String> form = new ArrayList<>(segments);
        if (form.size() > 1 && !isDelta()) {
            form.set(1, "APP");
        }
        if (form.size() > 2) {
            form.set(2, "ID");
        }
        return String.join("/", form);
    }

    boolean isDelta() {
        return segments.size() == 2 && segments.get(1).equals(DELTA);
    }

    /** The service of the application. Eureka writes the names of applications in capitals. */
    ServiceName service() {
        return ServiceName.of(namespace, segments.get(1));
    }

    InstanceName instance() {
        return new InstanceName(service(), EurekaNames.id(segments.get(2)));
    }
}
