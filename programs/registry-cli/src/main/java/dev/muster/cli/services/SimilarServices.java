// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.client.Consistency;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.config.Spelling;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Suggests a next step for a name that has no instances. Stateless. */
final class SimilarServices {
    private static final int MAX_COMPARED = 100_000;
    private static final int MAX_SUGGESTED = 3;
    private static final int MIN_PART_CHARS = 3;

    private record Name(String namespace, String service) {}

    private SimilarServices() {}

    /**
     * Returns a "did you mean" hint that names the same service in other namespaces, and similar or longer service names in this
     * namespace. If the service has lost all its instances, that is an outage and not a typing error, so the hint says how to find the
     * cause instead. Works without a majority. Empty if the service exists, if no name is similar, or if the services cannot be
     * listed.
     */
    static Optional<String> suggest(MusterClient client, String namespace, String service) {
        Name typed = new Name(namespace, service);
        List<Name> listed;
        try {
            listed = client.services("", Consistency.LOCAL)
                    .limit(MAX_COMPARED)
                    .map(each -> new Name(each.namespace(), each.service()))
                    .toList();
        } catch (MusterException e) {
            return Optional.empty();
        }
        if (listed.contains(typed)) {
            return Optional.empty();
        }
        List<Name> lost = withLosses(client, namespace);
        if (lost.contains(typed)) {
            return Optional.of("instances of " + service + " were lost: see why with 'muster explain " + service + "'");
        }
        List<String> names = Stream.concat(listed.stream(), lost.stream())
                .filter(each -> each.namespace().equals(namespace)
                        ? resembles(service, each.service())
                        : each.service().equals(service))
                .distinct()
                .sorted(Comparator.comparingInt(each -> Spelling.distance(service, each.service())))
                .limit(MAX_SUGGESTED)
                .map(each ->
                        each.service() + (each.namespace().equals(namespace) ? "" : " --namespace " + each.namespace()))
                .toList();
        return names.isEmpty() ? Optional.empty() : Optional.of("did you mean " + String.join(" or ", names) + "?");
    }

    private static List<Name> withLosses(MusterClient client, String namespace) {
        try {
            return client.fleet().services(namespace, Consistency.LOCAL).entries().stream()
                    .filter(each -> each.health().lost() > 0)
                    .map(each -> new Name(namespace, each.service()))
                    .toList();
        } catch (MusterException e) {
            return List.of();
        }
    }

    private static boolean resembles(String name, String known) {
        return Spelling.similar(name, List.of(known)).isPresent()
                || (name.length() >= MIN_PART_CHARS && known.contains(name));
    }
}
