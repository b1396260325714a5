// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import dev.muster.config.check.CheckerNames;
import dev.muster.config.check.ServicePatterns;
import dev.muster.config.system.SystemNames;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.lease.Lease;
import dev.muster.core.name.ServiceName;
import java.util.Optional;

/**
 * The health checkers that are running in one state of the registry. A checker whose lease has expired does not count, even if it is
 * still listed. Immutable.
 */
public final class RunningCheckers {
    /** For each checker group, the patterns of the services that each of its checkers probes. */
    private final ListMultimap<String, ServicePatterns> groups = ArrayListMultimap.create();

    /** Finds the checkers. */
    public RunningCheckers(RegistryState state) {
        for (ServiceEntry service : state.catalog().servicesAfter(SystemNames.NAMESPACE, CheckerNames.service(""))) {
            Optional<String> group = CheckerNames.group(service.namespace(), service.service());
            if (group.isEmpty()) {
                break;
            }
            for (InstanceRecord checker : service.unordered()) {
                Lease lease = state.leases().get(checker.lease());
                if (checker.serving() && (lease == null || !lease.held())) {
                    groups.put(
                            group.get(),
                            CheckerNames.services(checker.toInstance().getMetadataMap()));
                }
            }
        }
    }

    /** The number of checkers in all groups. */
    public int count() {
        return groups.size();
    }

    /** Whether a checker of the group runs the checks of the service. */
    public boolean cover(String group, ServiceName service) {
        return groups.get(group).stream()
                .anyMatch(services -> services.matches(service.namespace(), service.service()));
    }
}
