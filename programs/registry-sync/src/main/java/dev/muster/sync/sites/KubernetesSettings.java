// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.sites;

import dev.muster.config.ValueParsers;
import dev.muster.config.document.Section;
import dev.muster.core.Limits;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Map;

/**
 * The settings that only a Kubernetes site has. Immutable.
 *
 * @param address the URL of the API server, without a trailing slash
 * @param labels a label selector for Services; empty for all
 * @param family which address of a pod is copied
 * @param stale how long the copies of pods stay listed while the mirror cannot reach the API server
 */
public record KubernetesSettings(String address, String labels, Family family, Duration stale) {
    static final String KEY = "kubernetes";
    static final String IN_CLUSTER = "in-cluster";

    /** The default of {@code stale}. It is long because pods keep running while their control plane is down. */
    private static final Duration DEFAULT_STALE = Duration.ofHours(1);

    private static final Duration MAX_STALE = Duration.ofDays(1);
    private static final String FORMS = "https://HOST:PORT of the API server, or " + IN_CLUSTER;

    /** The IP address family. */
    public enum Family {
        IPV4,
        IPV6
    }

    /**
     * Reads the settings of a site. If the configured address is missing or invalid, the problem is recorded in the section, and the
     * result has an empty address.
     */
    static KubernetesSettings read(Section site, Duration minStale, Map<String, String> environment) {
        return new KubernetesSettings(
                site.required(KEY, text -> address(text.equals(IN_CLUSTER) ? ownCluster(environment) : text)),
                site.get("labels", "", text -> text),
                site.get("family", Family.IPV4, ValueParsers.oneOf(Family.class)),
                site.get("stale", DEFAULT_STALE, ValueParsers.duration(minStale, MAX_STALE)));
    }

    private static String ownCluster(Map<String, String> environment) {
        String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
        String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "");
        if (host.isEmpty() || port.isEmpty()) {
            throw new IllegalArgumentException(
                    "the variables KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT of a pod;"
                            + " elsewhere, write https://HOST:PORT of the API server");
        }
        return "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    private static String address(String text) {
        try {
            URI url = new URI(text);
            boolean isPlain = url.getUserInfo() == null && url.getQuery() == null && url.getFragment() == null;
            if (!"https".equals(url.getScheme())
                    || url.getHost() == null
                    || url.getPort() > Limits.MAX_PORT
                    || !isPlain) {
                throw new IllegalArgumentException(FORMS);
            }
            return text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(FORMS, e);
        }
    }
}
