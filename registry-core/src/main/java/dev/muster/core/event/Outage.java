// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.event;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.muster.core.collect.HeapBytes;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.name.InstanceName;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import java.util.ArrayList;
import java.util.List;

/**
 * The record that a service has no serving instance left, with the instance whose loss has caused that. Immutable.
 *
 * @param encoded a short form of the event about the loss
 */
public record Outage(InstanceName instance, long timeMillis, ByteString encoded) {
    /**
     * Estimated fixed heap bytes per outage: the record, its name, and its keys and entries in {@link Outages},
     * including those of its namespace.
     */
    private static final int FIXED_BYTES = 144 + 4 * HeapBytes.MAP_ENTRY;

    public static Outage of(Event loss) {
        return new Outage(
                InstanceName.of(loss.getKey()), loss.getTimeMillis(), ByteString.copyFrom(Fingerprint.encode(loss)));
    }

    /**
     * Parses the event about the loss. Of the lost instance it contains only the hosts, the zone, the version and, for a mirrored copy,
     * the mirror that owned it.
     */
    public Event toEvent() {
        try {
            return Event.parseFrom(encoded);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the loss of " + instance + " cannot be parsed", e);
        }
    }

    /**
     * Whether the outage was caused by a deregistration during maintenance, and not by a failure. This is recorded only if no operator
     * had confirmed that the maintenance may leave a service without a serving instance.
     */
    public boolean isDeparture() {
        Event event = toEvent();
        return event.getType() == EventType.EVENT_TYPE_INSTANCE_DEREGISTERED && !event.getCheckFailed();
    }

    public List<String> hosts() {
        List<String> hosts = new ArrayList<>();
        toEvent().getPast().getInstance().getEndpointsList().forEach(endpoint -> hosts.add(endpoint.getHost()));
        return hosts;
    }

    String namespace() {
        return instance.service().namespace();
    }

    int heapBytes() {
        return FIXED_BYTES
                + HeapBytes.name(namespace())
                + HeapBytes.name(instance.service().service())
                + HeapBytes.name(instance.id())
                + HeapBytes.bytes(encoded.size());
    }

    long fingerprint() {
        return Fingerprint.of(encoded.toByteArray());
    }
}
