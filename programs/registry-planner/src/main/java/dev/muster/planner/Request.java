// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A command line, which the script has validated. Immutable.
 *
 * @param hosts the hosts of the cluster after the command, as destinations for ssh; a new one is the last
 * @param lost the host that leaves
 * @param added the host that joins
 * @param services hosts that run only services, besides those in the cluster's inventory
 * @param backups hosts for the daily backups
 * @param backup the checksum of the backup to restore
 * @param clusterName the name for a new cluster
 * @param notifies whether the command has the URL of a webhook
 * @param release the name of the distribution, such as {@code muster-0.9.0}
 * @param build the checksum of the distribution
 * @param surveySeconds the duration of the survey, during which each host has read its clock
 * @param service the service, if the command concerns one; the hosts of such a command need not have a node
 * @param serviceOptions the options of such a command
 */
record Request(
        Command command,
        List<String> hosts,
        Optional<String> lost,
        Optional<String> added,
        List<String> services,
        List<String> backups,
        Optional<String> backup,
        Optional<String> clusterName,
        boolean insecure,
        boolean atOnce,
        boolean startEmpty,
        boolean dryRun,
        boolean notifies,
        String release,
        String build,
        long surveySeconds,
        Service service,
        ServiceOptions serviceOptions) {

    static Request of(Facts facts) {
        Command command =
                Command.valueOf(facts.text("command").toUpperCase(Locale.ROOT).replace('-', '_'));
        return new Request(
                command == Command.ADD && facts.find("services").isPresent() ? Command.SERVICES : command,
                facts.words("hosts"),
                facts.find("lost"),
                facts.find("new"),
                facts.words("services"),
                facts.words("backups"),
                facts.find("backup"),
                facts.find("cluster"),
                facts.find("insecure").isPresent(),
                facts.find("at-once").isPresent(),
                facts.find("start-empty").isPresent(),
                facts.find("dry-run").isPresent(),
                facts.find("notify").isPresent(),
                facts.text("release"),
                facts.text("build"),
                facts.find("seconds").map(Long::parseLong).orElse(0L),
                Service.of(facts),
                ServiceOptions.of(facts));
    }

    /** Returns this removal or replacement as one of a host for services. */
    Request ofServiceHost() {
        return new Request(
                Command.SERVICES,
                hosts.stream().filter(host -> !adds(host)).toList(),
                lost,
                Optional.empty(),
                added.stream().toList(),
                backups,
                backup,
                clusterName,
                insecure,
                atOnce,
                startEmpty,
                dryRun,
                notifies,
                release,
                build,
                surveySeconds,
                service,
                serviceOptions);
    }

    /** Returns all hosts on the command line. */
    List<String> namedHosts() {
        return Stream.of(hosts, services, lost.stream().toList())
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the hosts that have a node before the command. */
    String presentHosts() {
        return Stream.concat(
                        hosts.stream().filter(host -> !adds(host)),
                        lost.stream().filter(host -> command != Command.SERVICES))
                .collect(Collectors.joining(" "));
    }

    /** Returns the command line of {@code hosts.sh setup} with the cluster's present hosts, for advice in messages. */
    String setup() {
        return "hosts.sh setup " + presentHosts();
    }

    boolean adds(String destination) {
        return added.equals(Optional.of(destination));
    }
}
