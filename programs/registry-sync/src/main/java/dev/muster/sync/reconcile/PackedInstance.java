// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.Listing;
import dev.muster.client.ServiceInstance;
import dev.muster.config.PackedText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A compact encoding of a {@link ServiceInstance}, for commands that keep all instances of a registry in memory. Immutable. */
public final class PackedInstance {
    private static final List<InstanceStatus> STATUSES = List.of(InstanceStatus.values());

    private final InstanceKey key;
    private final String values;

    public PackedInstance(ServiceInstance instance) {
        PackedText.Writer out =
                new PackedText.Writer().number(instance.endpoints().size());
        for (Endpoint each : instance.endpoints()) {
            out.text(each.name()).text(each.protocol()).text(each.host()).number(each.port());
        }
        out.number(instance.metadata().size());
        instance.metadata().forEach((name, value) -> out.text(name).text(value));
        Listing listing = instance.listing();
        Instant registered = listing.registeredAt();
        InstanceStatus hidden = listing.statusWithoutMaintenance();
        this.key = instance.key();
        this.values = out.text(instance.zone())
                .number(instance.weight())
                .text(instance.version())
                .number(STATUSES.indexOf(instance.status()))
                .number(listing.lease())
                .number(listing.incarnation())
                .number(listing.createRevision())
                .number(listing.modifyRevision())
                .number(registered.getEpochSecond())
                .number(registered.getNano())
                .number(hidden == null ? 0 : 1 + STATUSES.indexOf(hidden))
                .packed();
    }

    public InstanceKey key() {
        return key;
    }

    /** Returns a new instance that is equal to the original. */
    public ServiceInstance unpack() {
        PackedText.Reader in = new PackedText.Reader(values);
        List<Endpoint> endpoints = new ArrayList<>();
        for (int left = in.integer(); left > 0; left--) {
            endpoints.add(new Endpoint(in.text(), in.text(), in.text(), in.integer()));
        }
        Map<String, String> metadata = new HashMap<>();
        for (int left = in.integer(); left > 0; left--) {
            metadata.put(in.text(), in.text());
        }
        return new ServiceInstance(
                key,
                endpoints,
                in.text(),
                in.integer(),
                in.text(),
                metadata,
                STATUSES.get(in.integer()),
                new Listing(
                        in.number(),
                        in.number(),
                        in.number(),
                        in.number(),
                        Instant.ofEpochSecond(in.number(), in.number()),
                        optionalStatus(in.integer())));
    }

    private static @Nullable InstanceStatus optionalStatus(int number) {
        return number == 0 ? null : STATUSES.get(number - 1);
    }
}
