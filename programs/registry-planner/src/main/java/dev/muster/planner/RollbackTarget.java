// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses one release for all hosts of a rollback. Each host has to accept it, so it has served everywhere and failed nowhere.
 * Stateless.
 */
final class RollbackTarget {
    private RollbackTarget() {}

    /**
     * Returns the first of: what ran before an interrupted deployment; the target of an interrupted rollback; the present release, if an interrupted command has changed only its secrets; the newest release that
     * is not the one of all hosts. Without the notes of the hosts, a rollback that was interrupted on its last host would go back twice.
     * An interrupted rollback keeps a target that has failed meanwhile, because its hosts have yet to return.
     */
    static Optional<String> choose(List<ServiceState> hosts) {
        List<String> unfinished =
                notes(hosts, Command.DEPLOY).map(ServiceState.Pending::target).toList();
        Predicate<String> isEverywhere = release -> hosts.stream().allMatch(host -> host.has(release));
        Predicate<String> isAccepted = release -> hosts.stream().allMatch(host -> host.accepts(release));
        // Requires each host to accept or have noted the release, so that one host's note cannot choose it for the
        // others.
        Predicate<String> isAcceptedOrNoted = release -> hosts.stream()
                .allMatch(host -> host.accepts(release)
                        || host.pending()
                                .filter(note -> note.target().equals(release))
                                .isPresent());
        return Stream.of(
                        notes(hosts, Command.DEPLOY)
                                .map(ServiceState.Pending::former)
                                .filter(isAccepted),
                        notes(hosts, Command.ROLLBACK)
                                .map(ServiceState.Pending::target)
                                .filter(isAcceptedOrNoted),
                        hosts.stream()
                                .filter(RollbackTarget::hasUnfinishedSecrets)
                                .flatMap(host -> host.inForce().stream())
                                .filter(isEverywhere),
                        hosts.get(0).history().stream().filter(isAccepted.and(isEverywhere.negate())))
                .flatMap(releases -> releases)
                .filter(release -> Service.RELEASE.matcher(release).matches() && !unfinished.contains(release))
                .findFirst();
    }

    /** Whether a deployment of new secrets for the present release is unfinished, or the rollback that takes them back. */
    private static boolean hasUnfinishedSecrets(ServiceState host) {
        return host.pending()
                .filter(note -> note.former().equals(note.target())
                        && (note.command() == Command.ROLLBACK
                                || host.hasStagedSecrets()
                                || !host.secrets().isEmpty()))
                .isPresent();
    }

    private static Stream<ServiceState.Pending> notes(List<ServiceState> hosts, Command command) {
        return hosts.stream()
                .flatMap(host -> host.pending().stream())
                .filter(note -> note.command() == command && !note.former().equals(note.target()));
    }
}
