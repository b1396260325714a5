// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Combines the copies of the {@link Inventory} on the hosts of nodes. One of these hosts may be compromised, and an
 * entry decides to which machine a command connects and who gets a key. So the destination and the node of an entry
 * count only if a second copy, the operator's TLS directory or the command line confirms them. A removal needs no
 * confirmation, because it only takes access away. Immutable.
 */
final class InventoryCopies {
    private final Request request;
    private final TlsDirectorySnapshot folder;
    private final Survey survey;
    private final List<Inventory> copies;

    InventoryCopies(PlannerInput input, Survey survey) {
        this.request = input.request();
        this.folder = input.folder();
        this.survey = survey;
        this.copies = survey.members(request).stream().map(Inventory::on).toList();
    }

    /** Returns the inventory with which the command works. */
    Inventory confirmed() {
        if (copies.isEmpty()) {
            // A new cluster inherits no active hosts from a former one, which may still run. It keeps the removed
            // entries, because a backup may admit hosts that were removed later.
            return Inventory.merged(survey.hosts().stream().flatMap(host -> Inventory.on(host).removed().stream()));
        }
        boolean hasOneNode =
                request.hosts().stream().filter(host -> !request.adds(host)).count() == 1;
        return Inventory.merged(hasOneNode ? reported() : reported().flatMap(entry -> confirmedPart(entry).stream()));
    }

    /** Returns the union of the copies, including what nothing confirms. */
    Inventory all() {
        return Inventory.merged(reported());
    }

    private Stream<Inventory.Entry> reported() {
        return copies.stream().flatMap(copy -> copy.entries().stream());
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
                || isInTwoCopies(entry, copy -> copy.isOn(entry.destination()));
    }

    private boolean hasConfirmedNode(Inventory.Entry entry, String node) {
        return folder.certifies(node, Host.nameOf(entry.destination()))
                || survey.hosts().stream()
                        .anyMatch(host ->
                                entry.isOn(host.destination()) && host.node().equals(node))
                || isInTwoCopies(entry, copy -> copy.hasNode(node));
    }

    private boolean isInTwoCopies(Inventory.Entry entry, Predicate<Inventory.Entry> agrees) {
        Predicate<Inventory.Entry> isSame = copy -> copy.id().equals(entry.id()) && agrees.test(copy);
        return copies.stream()
                        .filter(copy -> copy.entries().stream().anyMatch(isSame))
                        .count()
                > 1;
    }
}
