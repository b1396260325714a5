// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.maintenance;

import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.HostNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The instances that one request to start maintenance covers: those of its scope, extended by the aliases of a host or the worker
 * processes of an instance. Immutable.
 *
 * @param hosts all names of the host in canonical form; empty for other scopes
 * @param withWorkers whether the scope of an instance includes its workers
 */
public record MaintenanceCoverage(Scope scope, List<String> hosts, boolean withWorkers) {

    public static MaintenanceCoverage of(Scope scope, Collection<String> aliases, boolean withWorkers) {
        Set<String> hosts = new TreeSet<>();
        if (scope.isHost()) {
            hosts.add(scope.host());
            aliases.forEach(alias -> hosts.add(HostNames.canonical(alias)));
        }
        return new MaintenanceCoverage(
                scope, List.copyOf(hosts), withWorkers && !scope.id().isEmpty());
    }

    /** Returns the scope of each maintenance record: the requested one, and one for each alias of its host. */
    public List<Scope> scopes() {
        List<Scope> scopes = new ArrayList<>(List.of(scope));
        aliasesOf(scope).forEach(alias -> scopes.add(Scope.ofHost(alias)));
        return scopes;
    }

    public boolean isWholeService() {
        return !scope.isHost() && scope.id().isEmpty();
    }

    public List<String> aliasesOf(Scope one) {
        List<String> others = new ArrayList<>(hosts);
        others.remove(one.host());
        return others;
    }

    /** Returns the services that may have covered instances. */
    public Iterable<ServiceEntry> services(Catalog catalog) {
        if (scope.isHost()) {
            return catalog.services();
        }
        ServiceEntry only = catalog.service(scope.service());
        return only == null ? List.of() : List.of(only);
    }

    /** Whether this maintenance covers the instance, which must belong to one of its {@link #services}. */
    public boolean covers(InstanceRecord instance) {
        return (scope.isHost() ? isAtHost(instance) : hasId(instance)) && !CoverageRules.isExempt(instance);
    }

    private boolean isAtHost(InstanceRecord instance) {
        for (String own : instance.hosts()) {
            if (hosts.contains(HostNames.canonical(own))) {
                return true;
            }
        }
        return false;
    }

    private boolean hasId(InstanceRecord instance) {
        return scope.id().isEmpty()
                || scope.id().equals(instance.id())
                || (withWorkers && scope.id().equals(CoverageRules.serverId(instance)));
    }
}
