// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A command line, which the script has validated. Immutable.
 *
 * @param hosts the hosts of the cluster after the command, as destinations for ssh; a new one is the last
 * @param lost the host that leaves
 * @param added the host that joins
 * @param backup the checksum of the backup to restore
 * @param clusterName the name for a new cluster
 * @param release the name of the distribution, such as {@code muster-0.4.0}
 * @param build the checksum of the distribution
 * @param surveySeconds the time within which the hosts have read their clocks
 */
record Request(
        Command command,
        List<String> hosts,
        Optional<String> lost,
        Optional<String> added,
        Optional<String> backup,
        Optional<String> clusterName,
        boolean insecure,
        boolean atOnce,
        boolean dryRun,
        String release,
        String build,
        long surveySeconds) {

    static Request of(Facts facts) {
        return new Request(
                Command.valueOf(facts.text("command").toUpperCase(Locale.ROOT).replace('-', '_')),
                facts.words("hosts"),
                facts.find("lost"),
                facts.find("new"),
                facts.find("backup"),
                facts.find("cluster"),
                facts.find("insecure").isPresent(),
                facts.find("at-once").isPresent(),
                facts.find("dry-run").isPresent(),
                facts.text("release"),
                facts.text("build"),
                facts.find("seconds").map(Long::parseLong).orElse(0L));
    }

    boolean adds(String destination) {
        return added.equals(Optional.of(destination));
    }
}
