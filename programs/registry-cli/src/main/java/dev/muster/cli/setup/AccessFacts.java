// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.setup;

import dev.muster.client.AccessAdmin;
import dev.muster.client.AccessList;
import dev.muster.client.AccessRule;
import dev.muster.client.Permission;
import dev.muster.client.Principal;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes for the planner of {@code hosts.sh} which certificates have access. Stateless.
 *
 * <p>The lines are {@code open} if every caller may do everything, {@code admitted CERTIFICATE} for each certificate whose principal
 * has a role, {@code numbers CERTIFICATE PATTERN} for its keyspaces, and {@code complete} at the end.
 */
final class AccessFacts {
    private AccessFacts() {}

    static List<String> read(AccessAdmin access) {
        return of(access.list());
    }

    private static List<String> of(AccessList list) {
        List<String> lines = new ArrayList<>(list.open() ? List.of("open") : List.of());
        for (Principal principal : list.principals()) {
            if (!principal.roles().isEmpty()) {
                principal.credentials().stream()
                        .flatMap(credential -> credential.certificate().stream())
                        .forEach(certificate -> {
                            lines.add("admitted " + certificate);
                            keyspaces(principal, list)
                                    .forEach(name -> lines.add("numbers " + certificate + " " + name));
                        });
            }
        }
        lines.add("complete");
        return lines;
    }

    private static List<String> keyspaces(Principal principal, AccessList list) {
        return list.roles().stream()
                .filter(role -> principal.roles().contains(role.name()))
                .flatMap(role -> role.rules().stream())
                .filter(rule -> rule.permissions().contains(Permission.NUMBERS))
                .map(AccessRule::name)
                .toList();
    }
}
