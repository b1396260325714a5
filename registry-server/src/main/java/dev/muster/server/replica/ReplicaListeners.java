// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import dev.muster.core.RegistryState;
import dev.muster.core.event.EventRecord;
import dev.muster.internal.v1.PortComplaint;
import dev.muster.internal.v1.RestartNotice;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Publishes the changes of a replica: passes each notification to all listeners, in the order in which they were added.
 * Thread-safe.
 */
public final class ReplicaListeners implements ReplicaListener {
    private final List<ReplicaListener> listeners = new CopyOnWriteArrayList<>();

    /** Notifies the listener of all changes from now on. */
    public void add(ReplicaListener listener) {
        listeners.add(listener);
    }

    /** Does not notify the listener any more. */
    public void remove(ReplicaListener listener) {
        listeners.remove(listener);
    }

    @Override
    public void onApplied(RegistryState state) {
        listeners.forEach(listener -> listener.onApplied(state));
    }

    @Override
    public void onEvents(List<EventRecord> events) {
        listeners.forEach(listener -> listener.onEvents(events));
    }

    @Override
    public void onEntry(AppliedEntry entry) {
        listeners.forEach(listener -> listener.onEntry(entry));
    }

    @Override
    public void onLeadership(Leadership leadership) {
        listeners.forEach(listener -> listener.onLeadership(leadership));
    }

    @Override
    public void onPortComplaint(PortComplaint complaint) {
        listeners.forEach(listener -> listener.onPortComplaint(complaint));
    }

    @Override
    public void onRestartNotice(RestartNotice notice) {
        listeners.forEach(listener -> listener.onRestartNotice(notice));
    }
}
