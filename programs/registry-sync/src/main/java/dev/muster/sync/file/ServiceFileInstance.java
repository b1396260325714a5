// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.file;

import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckResult;
import dev.muster.config.check.InvalidCheckException;
import dev.muster.sync.reconcile.DeclaredInstance;
import dev.muster.sync.reconcile.PackedInstance;
import dev.muster.sync.reconcile.ReservedNameRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An instance as a file declares it. Files have no status, so what operators and checkers have set stays. Immutable.
 *
 * @param declared the declared values, with owner and check in the metadata
 * @param namesWeight whether the file sets the weight
 */
record ServiceFileInstance(PackedInstance declared, boolean namesWeight) implements DeclaredInstance {
    @Override
    public InstanceKey key() {
        return declared.key();
    }

    @Override
    public ServiceInstance fresh() {
        return declared.unpack();
    }

    @Override
    public ServiceInstance over(ServiceInstance listed) {
        ServiceInstance fresh = fresh();
        Map<String, String> metadata = ReservedNameRules.keep(listed, fresh.metadata());
        boolean checked = fresh.metadata().containsKey(Check.METADATA_KEY);
        if (!checked) {
            metadata.remove(Check.METADATA_KEY);
        } else if (check(listed).equals(check(fresh))) {
            // Keep the listed text: an equal check in another spelling is not a change.
            metadata.put(Check.METADATA_KEY, listed.metadata().get(Check.METADATA_KEY));
        }
        // Drop the check result if the address changes or the check is removed: no checker would ever revise it.
        boolean verdictEnds =
                checked ? hasMoved(listed, fresh) : listed.metadata().containsKey(Check.METADATA_KEY);
        if (verdictEnds) {
            metadata.remove(CheckResult.METADATA_KEY);
        }
        return fresh.metadata(metadata)
                .weight(namesWeight ? fresh.weight() : listed.weight())
                .status(verdictEnds && listed.status() != InstanceStatus.DRAINING ? fresh.status() : listed.status());
    }

    /** Returns the check of an instance; empty if it has none that a file could declare. */
    static Optional<Check> check(ServiceInstance instance) {
        try {
            return Optional.ofNullable(instance.metadata().get(Check.METADATA_KEY))
                    .map(Check::parse)
                    .map(check -> check.requireEndpoint(
                            instance.endpoints().stream().map(Endpoint::name).toList()));
        } catch (InvalidCheckException faulty) {
            return Optional.empty();
        }
    }

    /**
     * Whether some address was removed and another one added. Only adding or only removing addresses does not count,
     * because that is no reason to take an instance out of service.
     */
    private static boolean hasMoved(ServiceInstance listed, ServiceInstance fresh) {
        return !addresses(fresh).containsAll(addresses(listed))
                && !addresses(listed).containsAll(addresses(fresh));
    }

    private static List<String> addresses(ServiceInstance instance) {
        return instance.endpoints().stream().map(Endpoint::address).toList();
    }
}
