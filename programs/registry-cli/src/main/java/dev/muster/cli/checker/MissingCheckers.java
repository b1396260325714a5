// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.checker;

import dev.muster.client.Consistency;
import dev.muster.client.InstanceKey;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckerNames;
import dev.muster.config.check.ServicePatterns;
import dev.muster.config.system.SystemNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the health checks that no running checker executes, because their checker group is misspelt or the group's checkers cover only
 * other services. Stateless.
 */
public final class MissingCheckers {
    private MissingCheckers() {}

    /**
     * Returns one warning for each group with checks that no checker runs. Ignores a failure to read the checkers, because no command
     * depends on this result.
     */
    public static List<String> of(MusterClient client, Stream<ServiceInstance> instances) {
        Map<String, List<InstanceKey>> byGroup = new TreeMap<>();
        instances.forEachOrdered(instance -> {
            String check = instance.metadata().get(Check.METADATA_KEY);
            if (check != null) {
                byGroup.computeIfAbsent(Check.groupOf(check), any -> new ArrayList<>())
                        .add(instance.key());
            }
        });
        List<String> warnings = new ArrayList<>();
        try {
            byGroup.forEach((group, keys) -> {
                List<InstanceKey> idle = withoutChecker(client, group, keys);
                if (!idle.isEmpty()) {
                    warnings.add(warning(group, idle));
                }
            });
        } catch (MusterException unreadable) {
            return warnings;
        }
        return warnings;
    }

    private static List<InstanceKey> withoutChecker(MusterClient client, String group, List<InstanceKey> keys) {
        LookupQuery query = LookupQuery.of(CheckerNames.service(group))
                .namespace(SystemNames.NAMESPACE)
                .consistency(Consistency.LOCAL);
        List<ServicePatterns> followed = client.lookup(query).instances().stream()
                .map(checker -> CheckerNames.services(checker.metadata()))
                .toList();
        return keys.stream()
                .filter(key -> followed.stream().noneMatch(each -> each.matches(key.namespace(), key.service())))
                .toList();
    }

    private static String warning(String group, List<InstanceKey> idle) {
        return "no checker of the group " + group + " runs the check of " + idle.get(0)
                + (idle.size() == 1 ? "" : " and " + (idle.size() - 1) + " more")
                + ", and a new instance stays starting until one does; correct the group, or start 'muster checker --group "
                + group + "' for this service";
    }
}
