// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import com.google.common.hash.Hashing;
import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.Listing;
import dev.muster.client.ServiceInstance;
import dev.muster.config.site.MirrorNames;
import dev.muster.core.Limits;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.reconcile.Owner;
import dev.muster.sync.reconcile.ReservedNameRules;
import dev.muster.sync.sites.Site;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Turns instances of another site into local ones. Stateless. */
final class InstanceCopier {
    /**
     * The owner in the metadata of the instances with which the mirror reports its state. Copies have a separate owner
     * for each site.
     */
    private static final String REPORTER = "mirror";

    /**
     * The placeholder owner of a mirror's instance whose owner entry was lost. No wanted instance has it, so a
     * comparison repairs or removes the instance.
     */
    private static final String UNKNOWN_SITE = MirrorNames.owner("");

    private static final int HASH_CHARS = 16;

    private InstanceCopier() {}

    /**
     * Returns the local copies of another site's instances. Instances that are themselves copies at that site are left out, so there
     * are no loops.
     */
    static List<ServiceInstance> of(Site site, List<ServiceInstance> originals) {
        return originals.stream()
                .filter(original -> !isCopy(original))
                .map(original -> copy(site, original))
                .toList();
    }

    private static ServiceInstance copy(Site site, ServiceInstance original) {
        ServiceName service = site.copyOf(new ServiceName(original.namespace(), original.service()));
        return ownedBy(site, original.namespace(service.namespace()));
    }

    /**
     * Returns the instance as the mirror writes it for this site: all reserved metadata entries are removed, and the
     * site's owner is set.
     */
    static ServiceInstance ownedBy(Site site, ServiceInstance instance) {
        Map<String, String> metadata = new TreeMap<>(instance.metadata());
        metadata.keySet().removeIf(ReservedNameRules::isMetadataKey);
        metadata.put(Owner.METADATA_KEY, MirrorNames.owner(site.name()));
        return registrable(instance.metadata(metadata));
    }

    /** Replaces the weight 0, which a registration cannot have, by the weight 1, and drains the instance if it is up. */
    private static ServiceInstance registrable(ServiceInstance instance) {
        if (instance.weight() > 0) {
            return instance;
        }
        return instance.weight(1)
                .status(instance.status() == InstanceStatus.UP ? InstanceStatus.DRAINING : instance.status());
    }

    /**
     * Returns the copy with the key that it has in a local service during a failover. Its id there begins with the name
     * of its site.
     */
    static ServiceInstance inService(ServiceName service, String site, ServiceInstance copy) {
        return withKey(copy, InstanceKey.of(service.namespace(), service.service(), id(site + "." + copy.id())));
    }

    /** Shortens the id if necessary: the name of a pod can be longer than an id may be. */
    static ServiceInstance withFittingId(ServiceInstance pod) {
        String id = id(pod.id());
        return id.equals(pod.id()) ? pod : withKey(pod, InstanceKey.of(pod.namespace(), pod.service(), id));
    }

    private static ServiceInstance withKey(ServiceInstance copy, InstanceKey key) {
        return new ServiceInstance(
                key,
                copy.endpoints(),
                copy.zone(),
                copy.weight(),
                copy.version(),
                copy.metadata(),
                copy.status(),
                Listing.NONE);
    }

    /**
     * Returns the site of a copy that {@link #inService} has created; empty for a local instance. It reads the id,
     * which unlike the owner cannot be changed.
     */
    static Optional<String> siteInService(ServiceInstance instance) {
        int dot = instance.id().indexOf('.');
        return isCopy(instance) && dot > 0 ? Optional.of(instance.id().substring(0, dot)) : Optional.empty();
    }

    /** Returns an instance with which the mirror reports something. It needs an endpoint, but the mirror has no port. */
    static ServiceInstance report(ServiceName service, String id, Map<String, String> metadata) {
        return ServiceInstance.of(InstanceKey.of(service.namespace(), service.service(), id(id)))
                .endpoint(new Endpoint("none", "none", "localhost", 1))
                .metadata(metadata)
                .metadata(Owner.METADATA_KEY, REPORTER);
    }

    private static String id(String wanted) {
        if (wanted.length() <= Limits.MAX_NAME_CHARS) {
            return wanted;
        }
        String hash =
                Hashing.sha256().hashString(wanted, StandardCharsets.UTF_8).toString();
        return wanted.substring(0, Limits.MAX_NAME_CHARS - HASH_CHARS - 1) + "-" + hash.substring(0, HASH_CHARS);
    }

    /** Given an instance with the lease of a mirror, restores an owner entry that marks it as the mirror's if that is missing. */
    static ServiceInstance marked(ServiceInstance written) {
        boolean isMarked = ReservedNameRules.isNamespace(written.namespace()) ? isMaintained(written) : isCopy(written);
        return isMarked ? written : written.metadata(Owner.METADATA_KEY, UNKNOWN_SITE);
    }

    /**
     * Whether the instance is a copy, according to the owner in its metadata. An update can delete that entry, so the
     * instance must have passed {@link MirrorLeases#mark}, which restores it. All instances from
     * {@link FollowedCluster#known} have.
     */
    static boolean isCopy(ServiceInstance instance) {
        return MirrorNames.origin(instance.metadata()).isPresent();
    }

    /** Whether a mirror may change or remove this instance. */
    static boolean isMaintained(ServiceInstance instance) {
        return isCopy(instance) || REPORTER.equals(instance.metadata().get(Owner.METADATA_KEY));
    }
}
