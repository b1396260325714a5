// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.core.RegistryState;
import dev.muster.core.maintenance.CoverageRules;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.MaintenanceRecord;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Tells whether an operator has confirmed that maintenance may leave a service without a serving instance. If several
 * maintenances cover its instances, the one that began last decides, because that one took the last instance out of service.
 * Immutable.
 */
final class UnconfirmedOutageDetector {
    private static final Comparator<MaintenanceRecord> ORDER =
            Comparator.comparingLong(MaintenanceRecord::getStartMillis).thenComparing(MaintenanceRecord::getConfirmed);

    private final RegistryState state;
    /** For each service, the last maintenance that covers an instance which is no longer registered. */
    private final Map<ServiceName, MaintenanceRecord> ofAbsent = new HashMap<>();

    UnconfirmedOutageDetector(RegistryState state, Stream<Loss> losses, Timeline timeline) {
        this.state = state;
        if (!state.maintenance().isEmpty()) {
            losses.filter(Loss::isOpen).forEach(loss -> addAbsent(loss.name(), loss.profile()));
            timeline.oldestFirst()
                    .filter(each -> each.isPlanned() && each.after() == Transition.ABSENT)
                    .forEach(each -> addAbsent(each.name(), each.profile()));
        }
    }

    private void addAbsent(InstanceName name, InstancePlacement profile) {
        MaintenanceRecord covering = state.maintenance().covering(name, profile.hosts());
        if (covering != null) {
            ofAbsent.merge(name.service(), covering, BinaryOperator.maxBy(ORDER));
        }
    }

    /** The services of which an instance is missing during maintenance that still lasts. */
    Stream<ServiceName> withAbsentInstances() {
        return ofAbsent.keySet().stream();
    }

    /** Whether all instances of the service are in maintenance without a confirmation. */
    boolean isUnconfirmed(ServiceName name, List<DecodedInstanceCache.Item> items) {
        if (state.maintenance().isEmpty()
                || CoverageRules.isExempt(name.namespace())
                || !items.stream().allMatch(item -> item.instance().inMaintenance())) {
            return false;
        }
        return Stream.concat(
                        Stream.ofNullable(ofAbsent.get(name)),
                        items.stream()
                                .flatMap(item ->
                                        Stream.ofNullable(state.maintenance().covering(item.instance()))))
                .max(ORDER)
                .filter(last -> !last.getConfirmed())
                .isPresent();
    }
}
