// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.sites;

import dev.muster.client.InstanceKey;
import dev.muster.config.check.ServicePatterns;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.reconcile.ReservedNameRules;
import dev.muster.tls.TlsFiles;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The settings of a remote site whose services a mirror copies. Immutable.
 *
 * @param name the name by which the local cluster knows the site
 * @param endpoints the client ports of its nodes; none for Kubernetes
 * @param token the token with which the mirror authenticates at the remote site
 * @param tls the certificate authority of the remote site, and the client certificate that the mirror presents there
 * @param services what is copied
 * @param kubernetes the settings of a Kubernetes site; empty if the site is a Muster cluster
 */
public record Site(
        String name,
        List<String> endpoints,
        Optional<Supplier<String>> token,
        Optional<TlsFiles> tls,
        ServicePatterns services,
        Optional<KubernetesSettings> kubernetes) {

    /** Copies the list. */
    public Site {
        endpoints = List.copyOf(endpoints);
    }

    /** Whether this service of the site is copied. */
    public boolean selects(ServiceName service) {
        return !ReservedNameRules.isNamespace(service.namespace())
                && services.matches(service.namespace(), service.service());
    }

    /**
     * Returns the local service with the copies of a service of the site. The site and the namespace are joined with a
     * hyphen, because DNS could not resolve a namespace with a dot.
     */
    public ServiceName copyOf(ServiceName original) {
        boolean isDefault = original.namespace().equals(ServiceName.DEFAULT_NAMESPACE);
        return new ServiceName(isDefault ? name : name + "-" + original.namespace(), original.service());
    }

    /**
     * Whether this local namespace is reserved for the copies of the site. If the argument is a pattern such as {@code east-*}, returns
     * whether all namespaces that match it are reserved.
     */
    boolean claims(String namespace) {
        return originalOf(new ServiceName(namespace, "any")).isPresent();
    }

    /** Returns the message for a local instance that is in a namespace reserved for the copies of this site, but is not a copy. */
    public String sharedNamespace(InstanceKey own) {
        return "the own instance " + own
                + " is in a namespace for the copies of this site, so its callers can get those, too,"
                + " and no failover rule applies (expected: no own instances in the namespaces " + name + " and " + name
                + "-*); give the site another name";
    }

    /** The reverse of {@link #copyOf}; empty for other local services. */
    public Optional<ServiceName> originalOf(ServiceName local) {
        String namespace = local.namespace().startsWith(name + "-")
                ? local.namespace().substring(name.length() + 1)
                : ServiceName.DEFAULT_NAMESPACE;
        return Optional.of(new ServiceName(namespace, local.service()))
                .filter(original -> copyOf(original).equals(local));
    }
}
