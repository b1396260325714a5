// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.TreeMap;

/**
 * One running copy of a service. The same type describes an instance to register and an instance that a lookup returns.
 *
 * <p>Immutable: each method that takes a value returns a modified copy. The registry, not this class, checks lengths
 * and characters of names and refuses an invalid instance.
 *
 * @param key identifies the instance
 * @param endpoints the endpoints in the order in which they were given
 * @param zone the zone; empty if not set
 * @param weight the share of the load relative to the other instances
 * @param version the version of the software that the instance runs; empty if not set
 * @param metadata further data for callers, ordered by key
 * @param status the status that the instance reports
 * @param listing the data that the registry added; {@link Listing#NONE} for an instance that was not read from a registry
 */
public record ServiceInstance(
        InstanceKey key,
        List<Endpoint> endpoints,
        String zone,
        int weight,
        String version,
        Map<String, String> metadata,
        InstanceStatus status,
        Listing listing) {
    /** The weight of an instance unless another one is set. */
    public static final int DEFAULT_WEIGHT = 100;

    private static final int HIGHEST_WEIGHT = 65_535;

    /**
     * Checks for nulls and checks the weight. Copies the endpoints and the metadata.
     *
     * @throws IllegalArgumentException if the weight is not between 0 and 65535
     */
    public ServiceInstance {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(endpoints, "endpoints")
                .forEach(each -> Objects.requireNonNull(each, "endpoints: one of them"));
        endpoints = List.copyOf(endpoints);
        Objects.requireNonNull(zone, "zone");
        checkWeight(weight);
        Objects.requireNonNull(version, "version");
        metadata = checkMetadata(metadata);
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(listing, "listing");
    }

    /**
     * Creates an instance in the client's default namespace, with status {@link InstanceStatus#UP} and without
     * endpoints.
     */
    public static ServiceInstance of(String service, String id) {
        return of(InstanceKey.of(service, id));
    }

    /** Creates an instance with the given key, status {@link InstanceStatus#UP} and no endpoints. */
    public static ServiceInstance of(InstanceKey key) {
        return new ServiceInstance(key, List.of(), "", DEFAULT_WEIGHT, "", Map.of(), InstanceStatus.UP, Listing.NONE);
    }

    /** Returns a copy in another namespace. */
    public ServiceInstance namespace(String namespace) {
        InstanceKey moved = new InstanceKey(namespace, key.service(), key.id());
        return new ServiceInstance(moved, endpoints, zone, weight, version, metadata, status, listing);
    }

    /**
     * Returns a copy with an additional endpoint whose protocol equals its name.
     *
     * @throws IllegalArgumentException if the port is not between 1 and 65535
     */
    public ServiceInstance endpoint(String name, String host, int port) {
        return endpoint(new Endpoint(name, name, host, port));
    }

    /** Returns a copy with an additional endpoint. */
    public ServiceInstance endpoint(Endpoint endpoint) {
        List<Endpoint> all = new ArrayList<>(endpoints);
        all.add(Objects.requireNonNull(endpoint, "endpoint"));
        return endpoints(all);
    }

    /** Returns a copy with exactly these endpoints. The registry accepts 1 to 16. */
    public ServiceInstance endpoints(List<Endpoint> all) {
        return new ServiceInstance(key, all, zone, weight, version, metadata, status, listing);
    }

    /** Returns a copy with another zone, which callers can use to prefer instances near them. Up to 128 characters. */
    public ServiceInstance zone(String newZone) {
        return new ServiceInstance(key, endpoints, newZone, weight, version, metadata, status, listing);
    }

    /**
     * Returns a copy with another weight, the share of the load relative to the other instances. A registration needs a
     * weight of 1 to 65535; {@link Change#update} also accepts 0.
     *
     * @throws IllegalArgumentException if the weight is not between 0 and 65535
     */
    public ServiceInstance weight(int newWeight) {
        return new ServiceInstance(key, endpoints, zone, newWeight, version, metadata, status, listing);
    }

    /** Returns a copy with another version of the software that the instance runs. Up to 128 characters. */
    public ServiceInstance version(String newVersion) {
        return new ServiceInstance(key, endpoints, zone, weight, newVersion, metadata, status, listing);
    }

    /** Returns a copy with an additional or changed metadata entry. */
    public ServiceInstance metadata(String name, String value) {
        Map<String, String> all = new TreeMap<>(metadata);
        putMetadata(all, name, value);
        return metadata(all);
    }

    /** Returns a copy with exactly this metadata, up to 64 entries and 4 KiB in total. */
    public ServiceInstance metadata(Map<String, String> all) {
        return new ServiceInstance(key, endpoints, zone, weight, version, all, status, listing);
    }

    /** Returns a copy with another status. */
    public ServiceInstance status(InstanceStatus newStatus) {
        return new ServiceInstance(key, endpoints, zone, weight, version, metadata, newStatus, listing);
    }

    /** Returns a copy with other registry data. Used by the client when it reads a list. */
    public ServiceInstance listing(Listing newListing) {
        return new ServiceInstance(key, endpoints, zone, weight, version, metadata, status, newListing);
    }

    /** Returns the namespace; empty for the client's default namespace. */
    public String namespace() {
        return key.namespace();
    }

    /** Returns the name of the service. */
    public String service() {
        return key.service();
    }

    /** Returns the id of the instance, unique within the service. */
    public String id() {
        return key.id();
    }

    /**
     * Returns whether the instance is {@link InstanceStatus#UP}, outside of maintenance, and has a weight above 0. Its lease may still be
     * held; {@link LookupResult#held} tells that.
     */
    public boolean takesCalls() {
        return status == InstanceStatus.UP && !listing.inMaintenance() && weight > 0;
    }

    /**
     * Returns the endpoint with this name.
     *
     * @throws NoSuchElementException if there is none; {@link #endpoints} returns all
     */
    public Endpoint endpoint(String name) {
        return endpoints.stream()
                .filter(endpoint -> endpoint.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new NoSuchElementException("endpoint " + name + " of " + key + " (it has: "
                        + endpoints.stream().map(Endpoint::name).toList() + ")"));
    }

    @Override
    public String toString() {
        return key + " " + status + " "
                + endpoints.stream().map(Endpoint::address).toList();
    }

    /** Returns the weight if it is in range. */
    static int checkWeight(int weight) {
        if (weight < 0 || weight > HIGHEST_WEIGHT) {
            throw new IllegalArgumentException("weight: " + weight + " (expected: 0 to " + HIGHEST_WEIGHT + ")");
        }
        return weight;
    }

    /** Returns an unmodifiable copy, ordered by key, after a check for nulls. */
    static Map<String, String> checkMetadata(Map<String, String> metadata) {
        if (Objects.requireNonNull(metadata, "metadata").isEmpty()) {
            return Map.of();
        }
        Map<String, String> all = new TreeMap<>();
        metadata.forEach((name, value) -> putMetadata(all, name, value));
        return Collections.unmodifiableMap(all);
    }

    private static void putMetadata(Map<String, String> all, String name, String value) {
        Objects.requireNonNull(name, "metadata key");
        all.put(name, Objects.requireNonNull(value, () -> "metadata " + name));
    }
}
