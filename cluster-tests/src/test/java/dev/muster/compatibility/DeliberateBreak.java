// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import java.util.List;

/**
 * A name of the previous release that this release has removed or changed on purpose.
 *
 * @param file the file of a {@link NameList}
 * @param names a regular expression for the recorded lines
 * @param upgradeStep the heading in {@code CHANGELOG.md} below which users read what to do
 */
record DeliberateBreak(String file, String names, String upgradeStep) {
    private static final String UPGRADE = "Upgrade from 0.8.0";

    static final List<DeliberateBreak> ALL = List.of(
            new DeliberateBreak("hosts.txt", "hosts.sh (deploy|--keyspace) .*", UPGRADE),
            new DeliberateBreak("hosts.txt", "hosts.sh (rollback|--to) .*", UPGRADE),
            new DeliberateBreak("shapes.txt", "abstract .*\\.AccessAdmin: .*", UPGRADE),
            new DeliberateBreak("shapes.txt", "abstract .*\\.ClusterAdmin: .*", UPGRADE),
            new DeliberateBreak("shapes.txt", "abstract .*\\.Keyspace: .*", UPGRADE),
            new DeliberateBreak("shapes.txt", "abstract .*\\.Keyspaces: .*", UPGRADE),
            new DeliberateBreak("shapes.txt", "abstract .*\\.MaintenanceAdmin: .*", UPGRADE),
            new DeliberateBreak("shapes.txt", "abstract .*\\.MusterClient: .*", UPGRADE),
            new DeliberateBreak("shapes.txt", "abstract .*\\.Registration: .*", UPGRADE),
            new DeliberateBreak("api.txt", ".*\\.FleetAdmin\\$Health\\([^,]*(, int){7}\\)", UPGRADE),
            new DeliberateBreak("api.txt", ".*\\.LookupQuery\\(.*Optional\\)", UPGRADE),
            new DeliberateBreak("api.txt", ".*\\.NodeStatus\\(.*, int\\)", UPGRADE),
            new DeliberateBreak("libraries.txt", ".* musterClient\\(.*OwnInstance\\)", UPGRADE));

    boolean covers(NameList list, String name) {
        return list.file().equals(file) && name.matches(names);
    }
}
