// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import dev.muster.core.RegistryState;
import dev.muster.core.event.EventRecord;
import dev.muster.internal.v1.PortComplaint;
import dev.muster.internal.v1.RestartNotice;
import java.util.List;

/**
 * Receives the changes of a {@link Replica} on its apply thread. Implementations must neither block nor throw; they
 * pass longer work to another thread.
 */
public interface ReplicaListener {
    /**
     * Called after a batch of commands was applied or a snapshot was installed. {@code state()} now returns this state.
     */
    default void onApplied(RegistryState state) {}

    /**
     * Called with the events since the last call, in order, before {@code state()} contains them. Events are missing
     * only after the installation of a snapshot.
     */
    default void onEvents(List<EventRecord> events) {}

    /**
     * Called for each applied log entry, before {@code state()} contains its effects. Entries that the node applies
     * again after a start are included.
     */
    default void onEntry(AppliedEntry entry) {}

    /**
     * Called when leadership changed. {@code leadership.leads()} is true only after the first command of the term was
     * applied: the state is then complete, and every lease has its full time to live again.
     */
    default void onLeadership(Leadership leadership) {}

    /** Called on any thread when another member cannot reach the client port of its leader. */
    default void onPortComplaint(PortComplaint complaint) {}

    /** Called on any thread when another member tells of its restart. */
    default void onRestartNotice(RestartNotice notice) {}
}
