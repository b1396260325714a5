// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.client.Consistency;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceSummary;
import dev.muster.config.Spelling;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Suggests services for a name that has no instances. Stateless. */
final class SimilarServices {
    private static final int MAX_COMPARED = 10_000;
    private static final int MAX_SUGGESTED = 3;
    private static final int MIN_PART_CHARS = 3;

    private SimilarServices() {}

    /**
     * Returns a question with the same name in other namespaces, and with similar or longer names in this one. Works without a majority.
     * Empty if the service exists or has lost instances, if there is no such name, or if the services cannot be listed.
     */
    static Optional<String> suggest(MusterClient client, String namespace, String name) {
        List<ServiceSummary> services;
        try {
            services =
                    client.services("", Consistency.LOCAL).limit(MAX_COMPARED).toList();
        } catch (MusterException e) {
            return Optional.empty();
        }
        if (services.stream()
                .anyMatch(each ->
                        each.namespace().equals(namespace) && each.service().equals(name))) {
            return Optional.empty();
        }
        List<String> names = services.stream()
                .filter(each -> each.namespace().equals(namespace)
                        ? resembles(name, each.service())
                        : each.service().equals(name))
                .sorted(Comparator.comparingInt(each -> Spelling.distance(name, each.service())))
                .limit(MAX_SUGGESTED)
                .map(each ->
                        each.service() + (each.namespace().equals(namespace) ? "" : " --namespace " + each.namespace()))
                .toList();
        return names.isEmpty() || hasLosses(client, namespace, name)
                ? Optional.empty()
                : Optional.of("did you mean " + String.join(" or ", names) + "?");
    }

    /** A service that has just lost all its instances is an outage, and no slip of the finger. */
    private static boolean hasLosses(MusterClient client, String namespace, String name) {
        try {
            return client.fleet().services(namespace, Consistency.LOCAL).entries().stream()
                    .anyMatch(
                            each -> each.service().equals(name) && each.health().lost() > 0);
        } catch (MusterException e) {
            return false;
        }
    }

    private static boolean resembles(String name, String known) {
        return Spelling.similar(name, List.of(known)).isPresent()
                || (name.length() >= MIN_PART_CHARS && known.contains(name));
    }
}
