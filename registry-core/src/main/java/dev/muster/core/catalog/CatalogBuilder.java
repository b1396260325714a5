// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.catalog;

import com.google.protobuf.ByteString;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds a catalog from instances that are added service by service, in the order of the service names. Not
 * thread-safe.
 */
public final class CatalogBuilder {
    private static final int MAX_COMMON_PARTS = 8;

    private final List<ServiceEntry> services = new ArrayList<>();
    private final List<InstanceRecord> serviceInstances = new ArrayList<>();
    /** Encoded versions and metadata of the last service, to be shared by its instances. */
    private final List<byte[]> commonParts = new ArrayList<>();

    private final SortedMap<Long, List<InstanceRecord>> byLease = new TreeMap<>();
    /** A scratch buffer, reused for each instance. */
    private byte[] buffer = {};

    private @Nullable ServiceName lastServiceName;
    private byte[] encodedServiceName = {};

    private @Nullable ServiceName service;
    private Suspects suspects = Suspects.NONE;
    private int instanceCount;
    private long instanceSum;

    /**
     * Reads a stored instance. It shares the service name, the version and the metadata with earlier instances where
     * possible.
     */
    public InstanceRecord read(ByteString encoded) throws IOException {
        if (buffer.length < encoded.size()) {
            buffer = new byte[2 * encoded.size()];
        }
        encoded.copyTo(buffer, 0);
        ScannedInstance fields = ScannedInstance.of(buffer, 0, encoded.size());
        ServiceName name = lastServiceName;
        if (name == null || !fields.belongsTo(encodedServiceName)) {
            name = fields.service();
            lastServiceName = name;
            encodedServiceName = fields.encodedService();
            commonParts.clear();
        }
        return new InstanceRecord(new InstanceName(name, fields.id()), fields, common(fields));
    }

    private byte[] common(ScannedInstance fields) {
        for (byte[] known : commonParts) {
            if (fields.hasCommon(known)) {
                return known;
            }
        }
        byte[] common = fields.common();
        if (commonParts.size() < MAX_COMMON_PARTS) {
            commonParts.add(common);
        }
        return common;
    }

    /**
     * Adds the instance.
     *
     * @throws IllegalStateException if an instance of the previous service was added twice
     */
    public void add(InstanceRecord instance) {
        if (!instance.service().equals(service)) {
            endService();
            service = instance.service();
        }
        serviceInstances.add(instance);
        if (instance.lease() != 0) {
            byLease.computeIfAbsent(instance.lease(), lease -> new ArrayList<>())
                    .add(instance);
        }
        suspects = suspects.with(instance);
        instanceCount++;
        instanceSum += instance.fingerprint();
    }

    /**
     * Builds the catalog.
     *
     * @throws IllegalStateException if the services were not added in order, or an instance was added twice
     */
    public Catalog build() {
        endService();
        return Catalog.of(services, LeaseIndex.of(byLease), suspects, instanceCount, instanceSum);
    }

    private void endService() {
        ServiceName name = service;
        if (name != null) {
            services.add(ServiceEntry.of(name, serviceInstances));
            serviceInstances.clear();
        }
        service = null;
    }
}
