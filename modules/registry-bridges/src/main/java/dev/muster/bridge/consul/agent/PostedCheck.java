// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import com.google.common.collect.Comparators;
import dev.muster.bridge.consul.CheckStatus;
import dev.muster.bridge.consul.ConsulEntry;
import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which of the checks in a registration counts: the one with a TTL. This registry runs no checks itself. Immutable.
 *
 * @param check the check, still without its lease
 * @param removalMillis the time after the last heartbeat after which the instance is removed
 */
record PostedCheck(ConsulEntry.Check check, int removalMillis) {
    private static final String TTL = "TTL";
    /** The fields that make a check one that Consul runs. */
    private static final List<String> OTHER_KINDS = List.of(
            "HTTP", "TCP", "UDP", "GRPC", "H2PING", "Args", "ScriptArgs", "OSService", "AliasService", "AliasNode");

    private static final Duration MIN_TTL = Duration.ofMillis(Limits.MIN_TTL_MILLIS);
    private static final Duration MAX_TTL = Duration.ofMillis(Limits.MAX_TTL_MILLIS);
    /** As in Consul. */
    private static final Duration MIN_CRITICAL_TIME = Duration.ofMinutes(1);

    /** Reads the checks of the service with this id. */
    static PostedCheck of(Fields service, String serviceId) {
        Fields single = service.object("Check");
        List<Fields> checks = Stream.concat(
                        Stream.of(single)
                                .filter(check ->
                                        hasTtl(check) || !kinds(List.of(check)).isEmpty()),
                        service.objects("Checks").stream())
                .toList();
        Fields check = withTtl(checks);
        String defaultId = "service:" + serviceId + (checks.size() == 1 ? "" : ":" + (checks.indexOf(check) + 1));
        Duration ttl = ttl(check);
        Optional<Duration> criticalTime = check.duration("DeregisterCriticalServiceAfter");
        Duration removal = criticalTime
                .map(time -> ttl.plus(Comparators.max(time, MIN_CRITICAL_TIME)))
                .orElse(MAX_TTL);
        return new PostedCheck(
                new ConsulEntry.Check(
                        check.text("CheckID").orElse(defaultId),
                        (int) ttl.toMillis(),
                        0,
                        check.has("Status") ? status(check) : CheckStatus.CRITICAL,
                        criticalTime.isPresent(),
                        kinds(checks)),
                (int) Comparators.min(removal, MAX_TTL).toMillis());
    }

    /** Reads the status of a check or of a heartbeat. */
    static CheckStatus status(Fields check) {
        String text = check.text("Status").orElse("");
        return CheckStatus.parse(text)
                .orElseThrow(() -> Rejection.invalid(check.path() + "Status", text, "passing, warning or critical"));
    }

    private static Fields withTtl(List<Fields> checks) {
        List<Fields> found = checks.stream().filter(PostedCheck::hasTtl).toList();
        if (found.isEmpty()) {
            String kinds = kinds(checks);
            throw Rejection.of(
                    Reason.REASON_INVALID,
                    "the service has no check with a TTL"
                            + (kinds.isEmpty() ? "" : ", and this registry does not run checks (" + kinds + ")")
                            + "; add a check such as {\"TTL\":\"30s\"} and send heartbeats; with Spring Cloud Consul, set"
                            + " spring.cloud.consul.discovery.heartbeat.enabled=true");
        }
        if (found.size() > 1) {
            throw Rejection.invalid("checks with a TTL", found.size(), "one for each service");
        }
        return found.get(0);
    }

    private static boolean hasTtl(Fields check) {
        return check.duration(TTL).isPresent();
    }

    private static Duration ttl(Fields check) {
        Duration ttl = check.duration(TTL).orElseThrow();
        if (ttl.compareTo(MAX_TTL) > 0) {
            throw Rejection.invalid(check.path() + TTL, check.text(TTL).orElseThrow(), "at most 1h");
        }
        return Comparators.max(ttl, MIN_TTL);
    }

    /** Names the kinds of checks without a TTL. */
    private static String kinds(List<Fields> checks) {
        return OTHER_KINDS.stream()
                .filter(kind -> checks.stream().anyMatch(check -> check.has(kind)))
                .collect(Collectors.joining(", "));
    }
}
