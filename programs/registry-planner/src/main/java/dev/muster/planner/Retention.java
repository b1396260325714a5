// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Decides which releases a host deletes. Stateless. */
final class Retention {
    static final int KEPT = 5;

    /** The maximum number of {@link Shared} notes. It limits the releases kept for hosts that have long left the service. */
    private static final int MAX_SHARED = 3;

    private Retention() {}

    /**
     * The last release that one command has deployed to this group of hosts. Each of the hosts records it, because a
     * later command may name only some of them.
     */
    record Shared(String release, List<String> hosts) {
        @Override
        public String toString() {
            return release + " " + String.join(" ", hosts);
        }
    }

    /**
     * Returns the {@link Shared} records that a host stores after a command has deployed {@code release} to the
     * {@code named} hosts, the newest first. The new record replaces each earlier one whose hosts are all among the
     * named hosts. Records that include other hosts are kept.
     *
     * @param known all hosts of the service according to the operator's TLS directory. If the host has no records yet,
     *     it is assumed to share its former release with these
     */
    static List<Shared> shared(ServiceState before, String release, List<String> named, List<String> known) {
        List<Shared> earlier =
                before.shared().isEmpty() ? List.of(new Shared(before.former(release), known)) : before.shared();
        return Stream.concat(
                        Stream.of(new Shared(release, named)),
                        earlier.stream()
                                .filter(note -> !named.containsAll(note.hosts())
                                        && !note.release().equals(ServiceState.NONE)))
                .limit(MAX_SHARED)
                .toList();
    }

    /**
     * Returns the releases that a host deletes. It keeps five, and prefers those that have served successfully, so that
     * a series of failed deployments displaces none of them. A release stays in any case if a unit or the manifest has
     * it, or if it is the target of the next rollback of this host or of all hosts, or if hosts that the command does
     * not name may share it.
     */
    static List<String> surplus(ServiceState host, List<ServiceState> all, List<Shared> shared) {
        Set<String> needed = new HashSet<>(host.inForce());
        needed.add(host.facts().text("manifest"));
        shared.forEach(note -> needed.add(note.release()));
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

    /** Returns the state without the note of the pending command, which is removed together with the surplus releases. */
    private static ServiceState withoutNote(ServiceState host) {
        return new ServiceState(
                host.host(),
                new Facts(host.facts().lines().stream()
                        .filter(line -> !line.startsWith("pending"))
                        .toList()));
    }
}
