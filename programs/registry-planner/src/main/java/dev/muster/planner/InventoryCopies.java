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
 * connects and who gets a key. So each part of an entry counts only if a second copy has it, or if something else confirms it:
 *
 * <ul>
 *   <li>the destination: the operator's TLS directory, or the command line;
 *   <li>a role for backups or messages: its certificate in the TLS directory;
 *   <li>a node: the host of the entry.
 * </ul>
 *
 * <p>A removal needs no confirmation, because it only takes access away. If a command names only one existing host, nothing can
 * contradict that host, and it is believed. Immutable.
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
        // A destination that two copies have takes precedence, because copies can differ in its login user or spelling.
        return Inventory.merged(reported.stream()
                .flatMap(entry -> confirmedPart(entry).stream())
                .sorted(Comparator.comparing(entry ->
                        !isInTwoCopies(entry, copy -> copy.destination().equals(entry.destination())))));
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
                .map(placed -> placed.withOnly(
                        flag -> isInTwoCopies(placed, copy -> copy.has(flag)) || needsNoSecondCopy(placed, flag)));
    }

    private boolean hasConfirmedDestination(Inventory.Entry entry) {
        boolean isNamed = request.namedHosts().stream().anyMatch(entry::isOn);
        return (entry.isConfirmedBy(folder) && entry.hasWholeNameAsId())
                || (isNamed && entry.hasIdOfItsDestination())
                || isInTwoCopies(entry, copy -> copy.isOn(entry.destination()));
    }

    private boolean needsNoSecondCopy(Inventory.Entry entry, String flag) {
        return switch (flag) {
            case Inventory.BACKUPS -> folder.hasCertificate(entry.backup());
            case Inventory.NOTIFIER -> folder.hasCertificate(entry.notifier());
            default -> !flag.startsWith(Inventory.NODE) || isNodeOfItsHost(entry, flag);
        };
    }

    /** The names in the certificate of a node confirm nothing, because hosts have reported them. */
    private boolean isNodeOfItsHost(Inventory.Entry entry, String flag) {
        return survey.hosts().stream()
                .anyMatch(host -> entry.isOn(host.destination()) && flag.equals(Inventory.NODE + host.node()));
    }

    private boolean isInTwoCopies(Inventory.Entry entry, Predicate<Inventory.Entry> agrees) {
        return reportedById.getOrDefault(entry.id(), List.of()).stream()
                        .filter(agrees)
                        .count()
                > 1;
    }
}
