// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.wire.WireWriter;
import dev.muster.v1.Event;
import dev.muster.v1.Past;
import org.jspecify.annotations.Nullable;

/**
 * The values from before an event, which are needed to undo it. They are stored as the {@link Past} of the event. Immutable.
 *
 * @param serviceRevision the revision of the service before the change, 0 if it had none
 * @param instance the instance before the change, null if it was not registered
 * @param held whether the lease was held before it ended
 */
record UndoRecord(long serviceRevision, @Nullable InstanceRecord instance, boolean held) {
    /** The undo record for an event about the end of a held lease. */
    static final UndoRecord HELD_LEASE = new UndoRecord(0, null, true);

    void writeTo(WireWriter out) {
        int before = out.size();
        out.number(Past.HELD_FIELD_NUMBER, held ? 1 : 0);
        out.number(Past.SERVICE_REVISION_FIELD_NUMBER, serviceRevision);
        if (instance != null) {
            int beforeInstance = out.size();
            instance.writeTo(out);
            out.endMessage(Past.INSTANCE_FIELD_NUMBER, beforeInstance);
        }
        out.endMessage(Event.PAST_FIELD_NUMBER, before);
    }
}
