// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import com.google.common.collect.Comparators;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import dev.muster.config.ValueParsers;
import dev.muster.config.check.Check;
import dev.muster.config.check.InvalidCheckException;
import dev.muster.core.Rejection;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A check by HTTP, TCP or gRPC in a registration, converted for checkers. A check that they would run differently from Consul is
 * refused. Immutable.
 *
 * <p>If checkers ran a check without its headers or with another method, it would fail for a reason that nobody sees. The target of the
 * check has to be on the host of the service, so that the registry lists every address that is probed. {@code localhost} is not accepted
 * as a name for that host, because a port on localhost is often closed to other hosts.
 *
 * @param endpoint what is probed: the main endpoint of the instance, or a further one at the same host
 */
record PostedProbe(Check check, Endpoint endpoint) {
    private static final String FURTHER_ENDPOINT = "check";
    private static final Pattern URL = Pattern.compile("(?i)(https?)://([^/?#]*+)/?+([^#]*+)(?:#.*)?");
    /**
     * Matches credentials in a target, after an optional scheme: {@code USER@}, or {@code USER:PASSWORD@} even if the password has
     * characters that would end a host.
     */
    private static final Pattern CREDENTIALS =
            Pattern.compile("(?:[^/]*+//)?+(?:[^/?#@]*+@|[^/?#:\\[]*+:(?![0-9]*+[/?#])[^@]*+@)");

    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    /** The target of a probe. {@code keys} has the settings of the check that are specific to its kind, such as the path for HTTP. */
    private record Target(String protocol, String address, int defaultPort, Map<String, String> keys) {}

    /** Reads a check of this kind. {@code main} is the endpoint of the service. */
    static PostedProbe of(ConsulJsonReader posted, Check.Kind kind, Endpoint main) {
        refuseOtherRequests(posted);
        Target target = target(posted, kind);
        Endpoint further = main.toBuilder()
                .setName(FURTHER_ENDPOINT)
                .setProtocol(target.protocol())
                .setPort(ownPort(posted.path() + kind, target, main.getHost()))
                .build();
        Check check = check(posted, kind, target, main);
        return further.getPort() == main.getPort()
                        && check.usesTls(further.getProtocol()) == check.usesTls(main.getProtocol())
                ? new PostedProbe(check, main)
                : new PostedProbe(check(posted, kind, target, further), further);
    }

    /** Rejects check options that checkers do not support. The error does not repeat a value, because headers contain secrets. */
    private static void refuseOtherRequests(ConsulJsonReader posted) {
        if (!posted.text("Method").orElse("GET").equals("GET")
                || !posted.object("Header").object().isEmpty()
                || posted.has("Body")
                || posted.has("TLSServerName")
                || posted.isTrue("TCPUseTLS")) {
            throw Rejection.of(
                    Reason.REASON_INVALID,
                    "checks in a registration do not support Header, Body, TLSServerName, TCPUseTLS, or another Method than GET; remove that from the check, or use a check with a TTL");
        }
    }

    private static Target target(ConsulJsonReader posted, Check.Kind kind) {
        String text = posted.text(kind.name()).orElseThrow();
        if (CREDENTIALS.matcher(text).lookingAt()) {
            throw Rejection.of(
                    Reason.REASON_INVALID,
                    posted.path() + kind
                            + ": it has a user name or a password, which checkers do not send; use a target that"
                            + " needs none, or a check with a TTL");
        }
        String verify = Boolean.toString(!posted.isTrue("TLSSkipVerify"));
        return switch (kind) {
            case TCP -> new Target("tcp", text, 0, Map.of());
            case GRPC -> {
                String[] parts = text.split("/", 2);
                yield new Target(
                        posted.isTrue("GRPCUseTLS") ? "grpcs" : "grpc",
                        parts[0],
                        0,
                        Map.of("service", parts.length > 1 ? parts[1] : "", "verify", verify));
            }
            case HTTP -> {
                Matcher url = URL.matcher(text);
                if (!url.matches()) {
                    throw Rejection.invalid(posted.path() + kind, text, "a URL with http:// or https://");
                }
                String protocol = url.group(1).toLowerCase(Locale.ROOT);
                yield new Target(
                        protocol,
                        url.group(2),
                        protocol.equals("https") ? HTTPS_PORT : HTTP_PORT,
                        Map.of("path", "/" + url.group(3), "verify", verify));
            }
        };
    }

    /** Returns the port of the target, which has to be at this host. */
    private static int ownPort(String field, Target target, String host) {
        try {
            HostAndPort address = HostAndPort.fromString(target.address()).withDefaultPort(target.defaultPort());
            if (canonical(address.getHost()).equals(canonical(host)) && address.getPort() != 0) {
                return address.getPort();
            }
        } catch (IllegalArgumentException malformed) {
            // The error is the same as for another host.
        }
        throw Rejection.invalid(
                field,
                target.address(),
                "a port at the Address of the service, " + host + "; checkers run on other hosts");
    }

    private static String canonical(String host) {
        return InetAddresses.isInetAddress(host)
                ? InetAddresses.toAddrString(InetAddresses.forString(host))
                : host.toLowerCase(Locale.ROOT);
    }

    private static Check check(ConsulJsonReader posted, Check.Kind kind, Target target, Endpoint endpoint) {
        Map<String, String> keys = new HashMap<>(target.keys());
        keys.put(kind.key(), endpoint.getName());
        time(posted, "Interval", Check.MIN_EVERY, Check.MAX_EVERY).ifPresent(time -> keys.put("every", time));
        // The default timeout is the longest one that checkers allow, which equals Consul's default.
        keys.put(
                "timeout",
                time(posted, "Timeout", Check.MIN_TIMEOUT, Check.MAX_TIMEOUT)
                        .orElse(ValueParsers.text(Check.MAX_TIMEOUT)));
        time(posted, PostedCheck.CRITICAL_TIME, PostedCheck.MIN_CRITICAL_TIME, Check.MAX_REMOVE_AFTER)
                .ifPresent(time -> keys.put("remove-after", time));
        posted.number("FailuresBeforeCritical", Check.MAX_PROBES)
                .ifPresent(count -> keys.put("failures", count.toString()));
        keys.put(
                "passes",
                posted.number("SuccessBeforePassing", Check.MAX_PROBES)
                        .orElse(1)
                        .toString());
        try {
            return Check.of(keys);
        } catch (InvalidCheckException e) {
            throw Rejection.of(Reason.REASON_INVALID, posted.path() + kind + ": " + e.getMessage());
        }
    }

    /** Reads a duration up to {@code max}. As in Consul, one below the minimum counts as the minimum. */
    private static Optional<String> time(ConsulJsonReader posted, String name, Duration min, Duration max) {
        return posted.duration(name).map(time -> {
            if (time.compareTo(max) > 0) {
                throw Rejection.invalid(
                        posted.path() + name, posted.text(name).orElseThrow(), "at most " + ValueParsers.text(max));
            }
            return ValueParsers.text(Comparators.max(time, min));
        });
    }

    /** Gives the instance this check. */
    void addTo(Instance.Builder instance) {
        instance.putMetadata(Check.METADATA_KEY, check.toJson());
        if (!instance.getEndpointsList().contains(endpoint)) {
            instance.addEndpoints(endpoint);
        }
    }
}
