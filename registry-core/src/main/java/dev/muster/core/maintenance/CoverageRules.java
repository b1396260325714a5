// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.maintenance;

import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.catalog.SystemMetadata;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.reserved.ReservedNames;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;

/**
 * Determines which instances a maintenance scope covers. The catalog has no index of hosts, so the scope of a host
 * requires a scan of all instances. Stateless.
 */
public final class CoverageRules {
    /** The position before the first instance. */
    public static final InstanceName START = new InstanceName(new ServiceName("", ""), "");

    private static final byte[] OWNER = ReservedNames.OWNER.getBytes(StandardCharsets.UTF_8);

    private static final byte[] WORKER_OF = ReservedNames.WORKER_OF.getBytes(StandardCharsets.UTF_8);

    private CoverageRules() {}

    /**
     * Returns the instance id of the server to which this instance belongs as a worker process, according to its metadata. Returns the
     * instance's own id if it is not a worker.
     */
    public static String serverId(InstanceRecord instance) {
        String named = instance.mentions(WORKER_OF)
                ? instance.toInstance().getMetadataOrDefault(ReservedNames.WORKER_OF, "")
                : "";
        return named.isEmpty() ? instance.id() : named;
    }

    /** Whether the namespace is exempt from maintenance. Keepers, checkers and locks have to work during maintenance. */
    public static boolean isExempt(String namespace) {
        return namespace.equals(ServiceName.SYSTEM_NAMESPACE) || namespace.equals(ServiceName.LOCKS_NAMESPACE);
    }

    /**
     * Whether the instance is exempt from maintenance, by its namespace or as a mirrored copy. A copy has the status of
     * its original, and has to serve when maintenance makes its service fail over.
     */
    public static boolean isExempt(InstanceRecord instance) {
        return isExempt(instance.service().namespace())
                || (instance.mentions(OWNER) && SystemMetadata.isCopy(instance.toInstance()));
    }

    /**
     * Passes the instances that the scope might cover to the visitor, service by service and in the same order on all nodes.
     *
     * @param after the last instance of an earlier visit, which need not exist any more, or {@link #START}
     * @param visitor returns whether it wants the next one
     * @return false if the visitor has stopped
     */
    public static boolean visit(Catalog catalog, Scope scope, InstanceName after, Predicate<InstanceRecord> visitor) {
        ServiceEntry first = catalog.service(scope.isHost() ? after.service() : scope.service());
        if (first != null && !visit(candidates(first, scope, after), visitor)) {
            return false;
        }
        if (scope.isHost()) {
            ServiceName visited = after.service();
            for (ServiceEntry service : catalog.servicesAfter(visited.namespace(), visited.service())) {
                if (!visit(service.unordered(), visitor)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static Iterable<InstanceRecord> candidates(ServiceEntry service, Scope scope, InstanceName after) {
        boolean isFirst = after.id().isEmpty();
        if (scope.id().isEmpty()) {
            return isFirst ? service.unordered() : service.unorderedAfter(after.id());
        }
        InstanceRecord only = service.instance(scope.id());
        return only == null || !isFirst ? List.of() : List.of(only);
    }

    private static boolean visit(Iterable<InstanceRecord> instances, Predicate<InstanceRecord> visitor) {
        for (InstanceRecord instance : instances) {
            if (!visitor.test(instance)) {
                return false;
            }
        }
        return true;
    }
}
