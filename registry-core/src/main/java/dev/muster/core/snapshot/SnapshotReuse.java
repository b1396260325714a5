// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.snapshot;

import com.google.protobuf.ByteString;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.event.EventRecord;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares the records of a snapshot with a known state that is probably similar, to reuse the objects of that state.
 * Instances and events are compared in their order. After the first difference nothing more is reused. If all instances
 * are equal, the whole catalog can be reused. Not thread-safe.
 */
final class SnapshotReuse {
    private final RegistryState state;
    private final Iterator<InstanceRecord> instances;
    private Iterator<EventRecord> events;
    private int matched;
    private boolean differs;
    /** A scratch buffer, reused for each instance. */
    private byte[] buffer = {};

    SnapshotReuse(RegistryState state) {
        this.state = state;
        this.instances = new Instances(state.catalog());
        this.events = state.events().from(state.events().firstSequence()).iterator();
    }

    /** Whether the record equals the next instance of the known state, and all previous records were equal, too. */
    boolean matchesNextInstance(ByteString record) {
        if (!differs && instances.hasNext() && equal(instances.next(), record)) {
            matched++;
        } else {
            differs = true;
        }
        return !differs;
    }

    private boolean equal(InstanceRecord instance, ByteString record) {
        if (buffer.length < record.size()) {
            buffer = new byte[2 * record.size()];
        }
        record.copyTo(buffer, 0);
        return instance.isEncodedAs(buffer, record.size());
    }

    /** Whether the snapshot contains exactly the instances of the known state. */
    boolean matchedAllInstances() {
        return !differs && !instances.hasNext();
    }

    /** Passes the instances of the known state that have matched the snapshot, up to the first difference, to the consumer. */
    void forEachMatchedInstance(Consumer<InstanceRecord> consumer) {
        Instances all = new Instances(state.catalog());
        for (int i = 0; i < matched; i++) {
            consumer.accept(all.next());
        }
        matched = 0;
        differs = true;
    }

    RegistryState state() {
        return state;
    }

    /** All instances of a catalog in the order of a snapshot. */
    private static final class Instances implements Iterator<InstanceRecord> {
        private final Iterator<ServiceEntry> services;
        private Iterator<InstanceRecord> serviceInstances = Collections.emptyIterator();

        Instances(Catalog catalog) {
            services = catalog.services().iterator();
        }

        @Override
        public boolean hasNext() {
            while (!serviceInstances.hasNext() && services.hasNext()) {
                serviceInstances = services.next().unordered().iterator();
            }
            return serviceInstances.hasNext();
        }

        @Override
        public InstanceRecord next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return serviceInstances.next();
        }
    }

    /**
     * Returns the next event of the known state if it equals the record and all previous events were equal; otherwise
     * null.
     */
    @Nullable
    EventRecord matchingEvent(ByteString record) {
        EventRecord next = events.hasNext() ? events.next() : null;
        if (next != null && next.encoded().equals(record)) {
            return next;
        }
        events = Collections.emptyIterator();
        return null;
    }
}
