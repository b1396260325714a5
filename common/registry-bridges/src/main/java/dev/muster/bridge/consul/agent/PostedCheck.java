// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import com.google.common.collect.Comparators;
import dev.muster.bridge.consul.CheckStatus;
import dev.muster.bridge.consul.ConsulEntry;
import dev.muster.config.check.Check;
import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the one check of a Consul registration that takes effect: the check with a TTL, or else the only check, which checkers then
 * run. Immutable.
 *
 * <p>A TTL of less than a second counts as a second. All other checks are ignored, and the response to {@code agent/checks} says so.
 * Names, notes and the output of heartbeats are not stored, but count towards the size of a request.
 *
 * @param check the check, still without its lease
 * @param removalMillis the time after the last heartbeat after which the instance is removed; 0 without a TTL
 * @param probe what checkers do; empty with a TTL
 */
record PostedCheck(ConsulEntry.Check check, int removalMillis, Optional<PostedProbe> probe) {
    /** The advice for a client whose check nobody can run. */
    static final String USE_TTL =
            "add a check such as {\"TTL\":\"30s\"} and send heartbeats; with Spring Cloud Consul, set"
                    + " spring.cloud.consul.discovery.heartbeat.enabled=true";

    static final String CRITICAL_TIME = "DeregisterCriticalServiceAfter";

    /** The advice for a client that sends no heartbeats. */
    private static final String USE_CHECKER = "start muster checker and add one check by HTTP, TCP or GRPC; with Stork,"
            + " set health-check-url to an absolute URL";

    private static final String TTL = "TTL";
    /** The fields that declare a check which the Consul agent would run itself, as opposed to a TTL check. */
    private static final List<String> OTHER_KINDS = List.of(
            "HTTP", "TCP", "UDP", "GRPC", "H2PING", "Args", "ScriptArgs", "OSService", "AliasService", "AliasNode");

    static final List<String> FIELDS = Stream.concat(
                    OTHER_KINDS.stream(),
                    Stream.of(
                            TTL,
                            CRITICAL_TIME,
                            "CheckID",
                            "Name",
                            "Status",
                            "Notes",
                            "Interval",
                            "Timeout",
                            "Header",
                            "Method",
                            "Body",
                            "DisableRedirects",
                            "TCPUseTLS",
                            "GRPCUseTLS",
                            "H2PingUseTLS",
                            "TLSServerName",
                            "TLSSkipVerify",
                            "SuccessBeforePassing",
                            "FailuresBeforeWarning",
                            "FailuresBeforeCritical",
                            "DockerContainerID",
                            "Shell",
                            "ProxyHTTP",
                            "ProxyGRPC",
                            "OutputMaxSize"))
            .toList();

    private static final Duration MIN_TTL = Duration.ofMillis(Limits.MIN_TTL_MILLIS);
    private static final Duration MAX_TTL = Duration.ofMillis(Limits.MAX_TTL_MILLIS);
    /** The minimum of {@code DeregisterCriticalServiceAfter}, as in Consul. */
    static final Duration MIN_CRITICAL_TIME = Duration.ofMinutes(1);

    /** Reads the checks of the service with this id and this endpoint. */
    static PostedCheck of(ConsulJsonReader service, String serviceId, Endpoint main) {
        ConsulJsonReader single = service.object("Check");
        List<ConsulJsonReader> checks = Stream.concat(
                        Stream.of(single)
                                .filter(check ->
                                        hasTtl(check) || !kinds(List.of(check)).isEmpty()),
                        service.objects("Checks").stream())
                .toList();
        if (checks.stream().noneMatch(PostedCheck::hasTtl)) {
            return probed(checks, serviceId, main);
        }
        ConsulJsonReader check = withTtl(checks);
        String defaultId = "service:" + serviceId + (checks.size() == 1 ? "" : ":" + (checks.indexOf(check) + 1));
        Duration ttl = ttl(check);
        Optional<Duration> criticalTime = check.duration(CRITICAL_TIME);
        Duration removal = criticalTime
                .map(time -> ttl.plus(Comparators.max(time, MIN_CRITICAL_TIME)))
                .orElse(MAX_TTL);
        return new PostedCheck(
                new ConsulEntry.Check(
                        check.text("CheckID").orElse(defaultId),
                        (int) ttl.toMillis(),
                        0,
                        firstStatus(check),
                        criticalTime.isPresent(),
                        kinds(checks)),
                (int) Comparators.min(removal, MAX_TTL).toMillis(),
                Optional.empty());
    }

    private static PostedCheck probed(List<ConsulJsonReader> checks, String serviceId, Endpoint main) {
        String kinds = kinds(checks);
        Check.Kind kind = Stream.of(Check.Kind.values())
                .filter(each -> checks.size() == 1 && each.name().equals(kinds))
                .findFirst()
                .orElseThrow(() -> Rejection.of(
                        Reason.REASON_INVALID,
                        "the service has no check with a TTL"
                                + (kinds.isEmpty()
                                        ? ""
                                        : ", and checkers run only a single check by HTTP, TCP or GRPC (it has "
                                                + checks.size() + ": " + kinds + ")")
                                + "; " + USE_TTL + "; or " + USE_CHECKER));
        ConsulJsonReader check = checks.get(0);
        String id = check.text("CheckID").orElse("service:" + serviceId);
        return new PostedCheck(
                new ConsulEntry.Check(id, 0, 0, firstStatus(check), false, ""),
                0,
                Optional.of(PostedProbe.of(check, kind, main)));
    }

    private static CheckStatus firstStatus(ConsulJsonReader check) {
        return check.has("Status") ? status(check) : CheckStatus.CRITICAL;
    }

    /** Reads the status of a check or of a heartbeat. */
    static CheckStatus status(ConsulJsonReader check) {
        String text = check.text("Status").orElse("");
        return CheckStatus.parse(text)
                .orElseThrow(() -> Rejection.invalid(check.path() + "Status", text, "passing, warning or critical"));
    }

    private static ConsulJsonReader withTtl(List<ConsulJsonReader> checks) {
        List<ConsulJsonReader> found =
                checks.stream().filter(PostedCheck::hasTtl).toList();
        if (found.size() > 1) {
            throw Rejection.invalid("checks with a TTL", found.size(), "one for each service");
        }
        return found.get(0);
    }

    private static boolean hasTtl(ConsulJsonReader check) {
        return check.duration(TTL).isPresent();
    }

    private static Duration ttl(ConsulJsonReader check) {
        Duration ttl = check.duration(TTL).orElseThrow();
        if (ttl.compareTo(MAX_TTL) > 0) {
            throw Rejection.invalid(check.path() + TTL, check.text(TTL).orElseThrow(), "at most 1h");
        }
        return Comparators.max(ttl, MIN_TTL);
    }

    /** Returns the kinds of those checks that Consul would run itself, such as HTTP and TCP, separated by commas. */
    private static String kinds(List<ConsulJsonReader> checks) {
        return OTHER_KINDS.stream()
                .filter(kind -> checks.stream().anyMatch(check -> check.has(kind)))
                .collect(Collectors.joining(", "));
    }
}
