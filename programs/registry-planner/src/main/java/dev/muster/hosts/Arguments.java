// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.hosts.local.Prerequisite;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A valid command line of {@code hosts.sh}, or of a command of {@code muster} for one service. Immutable.
 *
 * @param command the first word
 * @param operands the manifest and the artifact of {@code deploy}, the service of another such command, or the file of {@code backup}
 * @param hosts the hosts of the cluster after the command; a new one is the last
 * @param lost the host that leaves
 * @param added the host that joins
 * @param options the values of each option that was given; none for a flag
 * @param service the options that only the commands of {@code muster} have
 */
record Arguments(
        String command,
        List<String> operands,
        List<String> hosts,
        Optional<String> lost,
        Optional<String> added,
        Map<Option, List<String>> options,
        ServiceSettings service) {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);

    enum Option {
        AT_ONCE,
        AUTHORITY,
        BACKUPS,
        CLUSTER,
        DROP_OLD,
        DRY_RUN,
        INSECURE,
        KEYSPACE,
        NOTIFY,
        RESTORE,
        SERVICES,
        START_EMPTY,
        TIMEOUT,
        TLS,
        TO;

        /** Returns the name without its dashes, such as {@code dry-run}. */
        String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    boolean has(Option option) {
        return options.containsKey(option);
    }

    List<String> all(Option option) {
        return options.getOrDefault(option, List.of());
    }

    /** Returns the last value of an option. */
    Optional<String> find(Option option) {
        return all(option).stream().reduce((first, second) -> second);
    }

    /** Returns the programs that each host needs for this command. */
    List<String> prerequisites() {
        return Prerequisite.programs(command.equals("setup"));
    }

    /** Returns how long nodes may take to start and to catch up. */
    Duration timeout() {
        return find(Option.TIMEOUT)
                .map(Long::parseLong)
                .map(Duration::ofSeconds)
                .orElse(DEFAULT_TIMEOUT);
    }

    /** Returns whether the command concerns one service, and not the cluster. */
    boolean concernsService() {
        return !operands.isEmpty() && !command.equals("backup");
    }

    /** Returns the facts of the request that the planner takes from the command line. */
    List<String> facts() {
        String planned = Stream.of(Option.AUTHORITY, Option.DROP_OLD)
                .filter(this::has)
                .map(Option::word)
                .findAny()
                .orElse(command);
        Stream<String> flags = Stream.of(
                        Option.INSECURE, Option.AT_ONCE, Option.DRY_RUN, Option.START_EMPTY, Option.NOTIFY)
                .filter(this::has)
                .map(flag -> flag.word() + " yes");
        return Stream.concat(
                        Stream.concat(flags, service.facts().stream()),
                        Stream.of(
                                "command " + planned,
                                "hosts " + String.join(" ", hosts),
                                "lost " + lost.orElse(""),
                                "new " + added.orElse(""),
                                "cluster " + find(Option.CLUSTER).orElse(""),
                                "services " + String.join(" ", all(Option.SERVICES)),
                                "backups " + String.join(" ", all(Option.BACKUPS)),
                                "keyspaces " + String.join(" ", all(Option.KEYSPACE)),
                                "to " + find(Option.TO).orElse("")))
                .toList();
    }

    /** Returns the name of a host without its user. */
    static String nameOf(String destination) {
        return destination.substring(destination.lastIndexOf('@') + 1);
    }
}
