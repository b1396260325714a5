// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import dev.muster.bridge.BridgeRequest;
import dev.muster.config.DurationText;
import dev.muster.core.Rejection;
import dev.muster.core.name.ServiceName;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The parameters of a request. Unknown parameters are ignored, because they select read modes of Consul that make no difference in this
 * registry. Immutable.
 *
 * @param index the index of the last answer that the client knows; 0 for none
 * @param maxWait how long to wait for an answer with another index
 * @param passing whether the client wants only instances that take requests
 * @param tags the tags that an instance must have
 * @param consistent whether the client prefers an error to the list of a node that is cut off
 */
record ConsulQuery(
        String datacenter,
        String namespace,
        long index,
        Duration maxWait,
        boolean passing,
        List<String> tags,
        boolean consistent) {
    private static final Duration DEFAULT_WAIT = Duration.ofMinutes(5);
    private static final Duration MAX_WAIT = Duration.ofMinutes(10);

    /** The parameters that are refused. Ignoring them would return instances that the client does not want. */
    private static final Set<String> UNSUPPORTED = Set.of("filter", "node-meta", "peer", "partition", "sg");

    /** Copies the list. */
    ConsulQuery {
        tags = List.copyOf(tags);
    }

    /** Reads the parameters. {@code datacenter} is the only one that the client may ask for. */
    static ConsulQuery of(BridgeRequest request, String datacenter) {
        for (String name : UNSUPPORTED) {
            request.parameter(name).filter(value -> !value.isEmpty()).ifPresent(value -> {
                throw Rejection.invalid(name, value, "a request without this parameter, which is not supported");
            });
        }
        request.parameter("dc")
                .filter(name -> !name.isEmpty() && !name.equals(datacenter))
                .ifPresent(name -> {
                    throw Rejection.invalid(
                            "dc", name, datacenter + ", the only data center; the setting consul.datacenter names it");
                });
        return new ConsulQuery(
                datacenter,
                request.parameter("ns").filter(name -> !name.isEmpty()).orElse(ServiceName.DEFAULT_NAMESPACE),
                request.parameter("index").map(ConsulQuery::index).orElse(0L),
                request.parameter("wait").map(ConsulQuery::duration).orElse(DEFAULT_WAIT),
                request.parameter("passing").map(ConsulQuery::passing).orElse(false),
                request.parameters().getOrDefault("tag", List.of()),
                request.parameter("consistent").isPresent());
    }

    /** Returns the query without its blocking and consistency parameters, as a cache key. The answer depends only on the rest. */
    ConsulQuery withoutPosition() {
        return new ConsulQuery(datacenter, namespace, 0, Duration.ZERO, passing, tags, false);
    }

    /** Parses a Go-style boolean. A parameter without a value is true. */
    private static boolean passing(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "", "1", "t", "true" -> true;
            case "0", "f", "false" -> false;
            default -> throw Rejection.invalid("passing", text, "true or false");
        };
    }

    private static long index(String text) {
        try {
            return text.isEmpty() ? 0 : Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            throw Rejection.invalid("index", text, "the header X-Consul-Index of the last response");
        }
    }

    /**
     * Parses a duration in Go's format, which may have a sign, and needs no unit if it is 0. As in Consul, a duration that is not
     * positive means the default, and one above the maximum is reduced to the maximum.
     */
    static Duration duration(String text) {
        String unsigned = text.replaceFirst("^[+-]", "");
        if (text.isEmpty() || unsigned.equals("0")) {
            return DEFAULT_WAIT;
        }
        Duration wait = DurationText.parse(unsigned)
                .orElseThrow(() -> Rejection.invalid("wait", text, "a duration, such as 30s or 5m"));
        if (wait.isZero() || text.startsWith("-")) {
            return DEFAULT_WAIT;
        }
        return wait.compareTo(MAX_WAIT) > 0 ? MAX_WAIT : wait;
    }
}
