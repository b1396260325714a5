// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.registration;

import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The desired state of a registered instance: the values that the registry last accepted, plus the updates since then. A new
 * registration contains both, so no update is lost and the latest values win. Confined to the event loop, except for
 * {@link #value}.
 */
final class DesiredInstance {
    /** An update that the registry has not accepted yet. */
    record PendingUpdate(InstanceUpdate update, CompletableFuture<Void> applied) {}

    /** The content of one registration request: the instance with all updates applied, and the pending updates that it includes. */
    record Content(ServiceInstance instance, List<PendingUpdate> updates) {}

    private final List<PendingUpdate> updates = new ArrayList<>();
    private ServiceInstance accepted;
    private volatile ServiceInstance value;

    DesiredInstance(ServiceInstance instance) {
        this.accepted = instance;
        this.value = instance;
    }

    /** Returns the instance with all updates. Thread-safe. */
    ServiceInstance value() {
        return value;
    }

    Content content() {
        return new Content(value, updates());
    }

    /** Returns the updates that the registry has not accepted yet. */
    List<PendingUpdate> updates() {
        return List.copyOf(updates);
    }

    /** Adds an update, unless it is already pending. */
    void add(PendingUpdate added) {
        ServiceInstance updated = added.update().applyTo(value);
        if (!updates.contains(added)) {
            updates.add(added);
            value = updated;
        }
    }

    /** Replaces all values of the instance, and fails the pending updates. */
    void replace(ServiceInstance instance) {
        accepted = instance;
        value = instance;
        end(new MusterException(
                MusterException.Reason.UNKNOWN_OUTCOME,
                MusterException.Fate.UNKNOWN,
                "the values of " + instance.key() + " were replaced"));
    }

    /** Records that the registry has accepted a registration with this content. */
    void accepted(Content content) {
        accepted = content.instance();
        updates.removeAll(content.updates());
    }

    /** Records that the registry has accepted the update. */
    void applied(PendingUpdate update) {
        accepted = update.update().applyTo(accepted);
        updates.remove(update);
        update.applied().complete(null);
    }

    /** Removes an update that the registry has refused, so that later registrations do not contain it. */
    void discard(PendingUpdate refused, MusterException refusal) {
        ServiceInstance instance = accepted;
        for (PendingUpdate other : updates) {
            instance = other.equals(refused) ? instance : other.update().applyTo(instance);
        }
        updates.remove(refused);
        value = instance;
        refused.applied().completeExceptionally(refusal);
    }

    /** Fails all updates, because nothing will be sent any more. */
    void end(MusterException cause) {
        List<PendingUpdate> unanswered = updates();
        updates.clear();
        unanswered.forEach(update -> update.applied().completeExceptionally(cause));
    }
}
