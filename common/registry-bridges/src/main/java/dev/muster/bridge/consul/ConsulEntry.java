// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import com.google.common.collect.ImmutableSortedMap;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import dev.muster.core.Limits;
import dev.muster.reserved.ReservedNames;
import dev.muster.v1.Instance;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The Consul-specific data of an instance that a Consul client has registered, stored as JSON in its metadata. Immutable.
 *
 * <p>The names of the components are the names in the stored JSON, so they must not change.
 *
 * @param agent the address of the host that has registered the instance; it stands for the Consul agent that would run on that host
 * @param id the service id that the client has chosen, which is unique only among the instances of one agent
 * @param addresses the tagged addresses of the registration, by their tags
 */
public record ConsulEntry(String agent, String id, Check check, Map<String, Address> addresses) {
    /** The name of the metadata entry. */
    public static final String METADATA_NAME = ReservedNames.CONSUL;

    private static final Gson GSON = new GsonBuilder().disableHtmlEscaping().create();

    /**
     * The check of the registration.
     *
     * @param ttlMillis its time to live; 0 if checkers run it, and then there are neither leases nor heartbeats
     * @param lease a lease without instances, which each heartbeat renews: the check has missed its TTL if the lease has ended
     * @param reported what the last heartbeat said
     * @param removes whether the client wants the instance to be removed when the check has been critical for some time
     * @param ignored the kinds of the other checks of the registration, which nobody runs; empty if it had none
     */
    public record Check(String id, int ttlMillis, long lease, CheckStatus reported, boolean removes, String ignored) {
        /** Rejects null components and an invalid TTL. */
        public Check {
            Objects.requireNonNull(id);
            Objects.requireNonNull(reported);
            Objects.requireNonNull(ignored);
            if (ttlMillis != 0 && (ttlMillis < Limits.MIN_TTL_MILLIS || ttlMillis > Limits.MAX_TTL_MILLIS)) {
                throw new IllegalArgumentException("ttlMillis: " + ttlMillis + " (expected: the TTL of a lease)");
            }
        }

        /** Whether the client sends heartbeats. If not, checkers probe the instance. */
        public boolean hasTtl() {
            return ttlMillis != 0;
        }
    }

    /** A tagged address. Clients use it for what they like: Kratos puts a URL into {@code address}. */
    public record Address(String address, int port) {
        /** Rejects a null address. */
        public Address {
            Objects.requireNonNull(address);
        }
    }

    /** Copies the map, ordered by tag. */
    public ConsulEntry {
        Objects.requireNonNull(agent);
        Objects.requireNonNull(id);
        Objects.requireNonNull(check);
        addresses = ImmutableSortedMap.copyOf(addresses);
    }

    /** Returns the entry of an instance; empty if it has none. Any client can write metadata, so a damaged entry counts as none. */
    public static Optional<ConsulEntry> of(Instance instance) {
        String text = instance.getMetadataOrDefault(METADATA_NAME, "");
        try {
            return text.isEmpty() ? Optional.empty() : Optional.ofNullable(GSON.fromJson(text, ConsulEntry.class));
        } catch (RuntimeException damaged) {
            return Optional.empty();
        }
    }

    /** Returns the value of the metadata entry. */
    public String toMetadata() {
        return GSON.toJson(this);
    }

    /** Returns the entry after a heartbeat that has renewed this lease. */
    public ConsulEntry with(long lease, CheckStatus reported) {
        Check next = new Check(check.id, check.ttlMillis, lease, reported, check.removes, check.ignored);
        return new ConsulEntry(agent, id, next, addresses);
    }

    /**
     * The status that the check shows while the instance takes requests: WARNING if the last heartbeat reported that, and otherwise
     * PASSING. That includes a critical last heartbeat, because an operator can put the instance back into service after one.
     */
    public CheckStatus servingStatus() {
        return check.hasTtl() && check.reported == CheckStatus.WARNING ? CheckStatus.WARNING : CheckStatus.PASSING;
    }

    /** Adds the tagged addresses to a service in a response, if there are any. */
    public void addAddresses(JsonObject service, String field) {
        JsonObject all = new JsonObject();
        addresses.forEach((tag, address) -> {
            JsonObject one = new JsonObject();
            one.addProperty("Address", address.address());
            one.addProperty("Port", address.port());
            all.add(tag, one);
        });
        if (!all.isEmpty()) {
            service.add(field, all);
        }
    }
}
