// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses one release to which all hosts roll back. It has to be valid on every host: in force there, or one that has
 * served there and has not failed since. Stateless.
 */
final class RollbackTarget {
    private RollbackTarget() {}

    /**
     * Returns the first of these releases that exists: (1) the one that ran before an interrupted deployment; (2) the
     * target of an interrupted rollback; (3) the present release, if an interrupted command has changed only its
     * secrets; (4) the newest release in the history that is not already in force on all hosts.
     *
     * <p>Interrupted commands are known from the records that they leave on the hosts. Without those, repeating a
     * rollback that was interrupted on its last host would go back by two releases. An interrupted rollback keeps its
     * target even if that release has failed meanwhile, because its hosts have yet to return to their former release.
     */
    static Optional<String> choose(List<ServiceState> hosts) {
        List<String> unfinished =
                notes(hosts, Command.DEPLOY).map(ServiceState.Pending::target).toList();
        Predicate<String> isEverywhere = release -> hosts.stream().allMatch(host -> host.has(release));
        Predicate<String> isAccepted = release -> hosts.stream().allMatch(host -> host.accepts(release));
        // Each host must accept the release or have it as the target of its own unfinished command, so that the record
        // of one host cannot choose the release for the others.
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
