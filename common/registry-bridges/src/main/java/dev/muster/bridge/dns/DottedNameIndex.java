// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import dev.muster.bridge.ClientView;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.ServiceName;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Finds services by a suffix of {@code SERVICE.NAMESPACE}, among those whose service name or namespace contains a dot. The catalog is
 * sorted by the beginning of names, so a search by suffix needs this separate index. Confined to one thread.
 */
final class DottedNameIndex {
    /**
     * The index is reused for this multiple of the time that it took to build, so that rebuilding takes at most a fifth of the thread's
     * time.
     */
    private static final int PAUSE_FACTOR = 4;

    private final LongSupplier nanos;
    /** The keys begin with the reversed name. The namespace follows, because two services can have the same name. */
    private final NavigableMap<String, ServiceName> services = new TreeMap<>();

    private long epoch;
    private long revision = -1;
    private long keptUntil;

    /** {@code nanos} is a monotonic clock. */
    DottedNameIndex(LongSupplier nanos) {
        this.nanos = nanos;
        this.keptUntil = nanos.getAsLong();
    }

    /** Whether the client may read an indexed service whose {@code SERVICE.NAMESPACE} ends with a dot followed by {@code labels}. */
    boolean anyEndsWith(String labels, ClientView view) {
        update(view.state());
        String start = reversed("." + labels);
        for (Map.Entry<String, ServiceName> service : services.tailMap(start).entrySet()) {
            if (!service.getKey().startsWith(start)) {
                break;
            }
            if (view.service(service.getValue()) != null) {
                return true;
            }
        }
        return false;
    }

    private void update(RegistryState state) {
        long started = nanos.getAsLong();
        if ((epoch == state.epochId() && revision == state.revision()) || started - keptUntil < 0) {
            return;
        }
        epoch = state.epochId();
        revision = state.revision();
        services.clear();
        for (ServiceEntry entry : state.catalog().services()) {
            if (entry.service().indexOf('.') >= 0 || entry.namespace().indexOf('.') >= 0) {
                services.put(
                        reversed(entry.service() + "." + entry.namespace()) + "/" + entry.namespace(), entry.name());
            }
        }
        long ended = nanos.getAsLong();
        keptUntil = ended + PAUSE_FACTOR * (ended - started);
    }

    private static String reversed(String name) {
        return new StringBuilder(name).reverse().toString();
    }
}
