// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Decides which releases a host deletes. Stateless. */
final class Retention {
    static final int KEPT = 5;

    private Retention() {}

    /**
     * Returns the releases beyond the five most useful ones. Those that have served well come before the others, so that a series of
     * failures displaces none. A release stays in any case if a unit or the manifest has it, or if it is the target of the next
     * rollback of this host or of all hosts.
     */
    static List<String> surplus(ServiceState host, List<ServiceState> all) {
        Set<String> needed = new HashSet<>(host.inForce());
        needed.add(host.facts().text("manifest"));
        host.earlier().stream().limit(1).forEach(needed::add);
        RollbackTarget.choose(all.stream().map(Retention::withoutNote).toList()).ifPresent(needed::add);
        return Stream.of(host.inForce(), host.earlier(), host.history(), host.kept())
                .flatMap(List::stream)
                .distinct()
                .filter(host.kept()::contains)
                .skip(KEPT)
                .filter(release -> !needed.contains(release))
                .toList();
    }

    /** The notes are removed together with the releases. */
    private static ServiceState withoutNote(ServiceState host) {
        return new ServiceState(
                host.host(),
                new Facts(host.facts().lines().stream()
                        .filter(line -> !line.startsWith("pending"))
                        .toList()));
    }
}
