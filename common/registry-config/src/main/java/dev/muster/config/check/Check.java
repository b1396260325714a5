// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.check;

import dev.muster.config.ValueParsers;
import dev.muster.reserved.ReservedNames;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The health check of an instance without a lease, which checkers run. Only {@link #of} and {@link #parse} validate. Immutable.
 *
 * @param kind what the probe does
 * @param endpoint the name of an endpoint of the instance
 * @param path the target of an HTTP request
 * @param service the name for the health service of gRPC; empty for the whole server
 * @param serverName the name by which callers address the target, for TLS and in the request; empty for the host of the endpoint
 * @param verify whether the certificate of a target with TLS has to be valid
 * @param every the time from the start of one probe to that of the next
 * @param timeout how long a target may take
 * @param failures how many probes have to fail among the last {@code window} ones
 * @param window how many of the latest probes are considered for {@code failures}
 * @param passes how many probes in a row have to pass before an instance that is down returns
 * @param group the group of checkers that runs the check
 * @param removeAfter how long the instance may be down before a checker removes it; empty to never remove it
 */
public record Check(
        Kind kind,
        String endpoint,
        String path,
        String service,
        String serverName,
        boolean verify,
        Duration every,
        Duration timeout,
        int failures,
        int window,
        int passes,
        String group,
        Optional<Duration> removeAfter) {
    /** The metadata key whose value is the check as JSON. */
    public static final String METADATA_KEY = ReservedNames.CHECK;

    /** All keys of a declaration. */
    public static final List<String> KEYS = List.of(
            "tcp",
            "http",
            "grpc",
            "path",
            "service",
            "server-name",
            "verify",
            "every",
            "timeout",
            "failures",
            "passes",
            "group",
            "remove-after");

    public static final Duration MIN_EVERY = Duration.ofSeconds(1);
    public static final Duration MAX_EVERY = Duration.ofDays(1);
    public static final Duration MIN_TIMEOUT = Duration.ofMillis(100);
    public static final Duration MAX_TIMEOUT = Duration.ofSeconds(10);
    public static final Duration MAX_REMOVE_AFTER = Duration.ofDays(365);
    /** The highest number in {@code failures} and {@code passes}. */
    public static final int MAX_PROBES = 32;

    static final Map<String, String> DEFAULTS = Map.of(
            "path", "/",
            "service", "",
            "server-name", "",
            "verify", "true",
            "every", "10s",
            "timeout", "2s",
            "failures", FailureThreshold.DEFAULT.toString(),
            "passes", "2",
            "group", CheckerNames.DEFAULT_GROUP);

    /** What a probe does. */
    public enum Kind {
        /** Opens a connection. */
        TCP,
        /** Sends GET, and expects 2xx. */
        HTTP,
        /** Calls the standard health service, and expects SERVING. */
        GRPC;

        /** Returns the key of a declaration that names the endpoint. */
        public String key() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Reads a declaration with some of the {@link #KEYS}.
     *
     * @throws InvalidCheckException at the first faulty key
     */
    public static Check of(Map<String, String> fields) {
        return new CheckReader(fields).read();
    }

    /**
     * Parses the value of the metadata entry.
     *
     * @throws InvalidCheckException if it is faulty
     */
    public static Check parse(String json) {
        return of(FlatJson.read(json)
                .orElseThrow(() -> new InvalidCheckException(
                        "", json, "a JSON object such as {\"tcp\":\"sql\"}, with each key once")));
    }

    /**
     * Returns the checker group that is responsible for the check with this JSON declaration, even if the declaration is invalid. That is
     * the default group if the JSON names no valid one.
     */
    public static String groupOf(String json) {
        return FlatJson.read(json)
                .map(fields -> fields.get("group"))
                .filter(CheckerNames::isGroup)
                .orElse(CheckerNames.DEFAULT_GROUP);
    }

    /**
     * Returns this check if its endpoint is among those of the instance.
     *
     * @throws InvalidCheckException if it is not
     */
    public Check requireEndpoint(Collection<String> names) {
        if (!names.contains(endpoint)) {
            throw new InvalidCheckException(
                    kind.key(), endpoint, "the name of an endpoint of the instance: " + String.join(", ", names));
        }
        return this;
    }

    /** Returns the rule by which this check fails. */
    public FailureThreshold threshold() {
        return new FailureThreshold(failures, window);
    }

    /** Whether probes use TLS if the endpoint has this protocol. */
    public boolean usesTls(String protocol) {
        return kind != Kind.TCP && (protocol.equals("https") || protocol.equals("grpcs"));
    }

    /** Returns the declaration without its defaults, in the order of the {@link #KEYS}. */
    public Map<String, String> fields() {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put(kind.key(), endpoint);
        fields.put("path", path);
        fields.put("service", service);
        fields.put("server-name", serverName);
        fields.put("verify", String.valueOf(verify));
        fields.put("every", ValueParsers.text(every));
        fields.put("timeout", ValueParsers.text(timeout));
        fields.put("failures", threshold().toString());
        fields.put("passes", String.valueOf(passes));
        fields.put("group", group);
        removeAfter.ifPresent(time -> fields.put("remove-after", ValueParsers.text(time)));
        DEFAULTS.forEach(fields::remove);
        return fields;
    }

    /** Returns the value of the metadata entry. Equal checks have equal texts. */
    public String toJson() {
        return FlatJson.write(fields());
    }
}
