// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Combines the copies of the {@link Inventory} on the hosts of nodes. One host may be compromised, and an entry decides where a command
 * connects and who gets a key. So a destination counts only if a second copy, the operator's TLS directory or the command line confirms it,
 * and a node only if a second copy or that host does. A removal needs no confirmation, because it only takes access away. If a command
 * names only one existing host, nothing can contradict that host, and it is believed. Immutable.
 */
final class InventoryCopies {
    private final Request request;
    private final TlsDirectorySnapshot folder;
    private final Survey survey;
    /** The entries of all copies, in the order of the hosts. A copy has each id at most once. */
    private final List<Inventory.Entry> reported;

    private final Map<String, List<Inventory.Entry>> reportedById;

    InventoryCopies(PlannerInput input, Survey survey) {
        this.request = input.request();
        this.folder = input.folder();
        this.survey = survey;
        this.reported = survey.members(request).stream()
                .flatMap(host -> Inventory.on(host).entries().stream())
                .toList();
        this.reportedById = reported.stream().collect(Collectors.groupingBy(Inventory.Entry::id));
    }

    /** Returns the inventory with which the command works. */
    Inventory confirmed() {
        if (survey.members(request).isEmpty()) {
            // A new cluster inherits no active hosts from a former one, which may still run. It keeps the removed
            // entries, because a backup may admit hosts that were removed later.
            return Inventory.merged(survey.hosts().stream().flatMap(host -> Inventory.on(host).removed().stream()));
        }
        if (request.hosts().stream().filter(host -> !request.adds(host)).count() == 1) {
            return all();
        }
        // A destination that two copies have takes precedence, because several destinations can have the same id.
        return Inventory.merged(reported.stream()
                .flatMap(entry -> confirmedPart(entry).stream())
                .sorted(Comparator.comparing(entry -> !hasDestinationOfTwoCopies(entry))));
    }

    /** Returns the union of the copies, including what nothing confirms. */
    Inventory all() {
        return Inventory.merged(reported.stream());
    }

    private Optional<Inventory.Entry> confirmedPart(Inventory.Entry entry) {
        if (entry.has(Inventory.REMOVED)) {
            return Optional.of(entry);
        }
        return Optional.of(entry)
                .filter(this::hasConfirmedDestination)
                .map(placed -> placed.withOnlyNodes(node -> hasConfirmedNode(placed, node)));
    }

    private boolean hasConfirmedDestination(Inventory.Entry entry) {
        boolean isNamed = request.namedHosts().stream().anyMatch(entry::isOn);
        return entry.isConfirmedBy(folder)
                || (isNamed && entry.hasIdOfItsDestination())
                || hasDestinationOfTwoCopies(entry);
    }

    private boolean hasDestinationOfTwoCopies(Inventory.Entry entry) {
        return isInTwoCopies(entry, copy -> copy.isOn(entry.destination()));
    }

    /** The names in the certificate of a node confirm nothing, because hosts have reported them. */
    private boolean hasConfirmedNode(Inventory.Entry entry, String node) {
        return isInTwoCopies(entry, copy -> copy.hasNode(node))
                || survey.hosts().stream()
                        .anyMatch(host ->
                                entry.isOn(host.destination()) && host.node().equals(node));
    }

    private boolean isInTwoCopies(Inventory.Entry entry, Predicate<Inventory.Entry> agrees) {
        return reportedById.getOrDefault(entry.id(), List.of()).stream()
                        .filter(agrees)
                        .count()
                > 1;
    }
}
