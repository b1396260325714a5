// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.validation.Validation;
import dev.muster.reserved.FeatureLevels;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Maps the ids and hosts of Eureka, which can be any text, to valid ones of this registry. Stateless. */
final class EurekaNames {
    /**
     * The validation rules of a fixed feature level, not of the active one: an instance has to keep its id when the feature level rises.
     */
    private static final Validation RULES = Validation.forFeatureLevel(FeatureLevels.FLOOR);

    private static final int MAX_READABLE_CHARS = Limits.MAX_NAME_CHARS / 2;

    private EurekaNames() {}

    /** Returns the id itself if it is valid, and otherwise its first letters and digits with a hash of the whole. */
    static String id(String sent) {
        if (passes(() -> RULES.instanceId("id", sent))) {
            return sent;
        }
        String start = sent.substring(0, Math.min(sent.length(), MAX_READABLE_CHARS));
        UUID hash = UUID.nameUUIDFromBytes(sent.getBytes(StandardCharsets.UTF_8));
        return (start + "-" + hash).replaceAll("[^A-Za-z0-9]+", "-").replaceFirst("^-", "");
    }

    /** Returns the host name, or the IP address if only that is valid. An IPv6 address loses its brackets. */
    static String host(EurekaJsonReader posted) {
        List<String> hosts = Stream.of("hostName", "ipAddr")
                .flatMap(field -> posted.text(field).stream())
                .map(host -> host.replaceFirst("^\\[(.*)]$", "$1"))
                .toList();
        return hosts.stream()
                .filter(host -> passes(() -> RULES.host("host", host)))
                .findFirst()
                .orElse(hosts.isEmpty() ? "" : hosts.get(0));
    }

    private static boolean passes(Runnable check) {
        try {
            check.run();
            return true;
        } catch (Rejection invalid) {
            return false;
        }
    }
}
