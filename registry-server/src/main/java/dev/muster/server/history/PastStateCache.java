// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import dev.muster.core.RegistryState;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.replica.Replica;
import dev.muster.v1.Moment;
import java.lang.ref.SoftReference;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Computes past states with a {@link Rewind}. Caches the last result, because a client
 * usually requests the next page of the same list. Confined to the event loop.
 */
final class PastStateCache {

    private final Replica replica;
    private final LocalEvents local;
    private final EventReader reader;
    private final Executor loop;

    /** The last result. A soft reference, because it can be as large as the current state. */
    private SoftReference<@Nullable RegistryState> cached = new SoftReference<>(null);

    PastStateCache(Replica replica, LocalEvents local, EventReader reader, Executor loop) {
        this.replica = replica;
        this.local = local;
        this.reader = reader;
        this.loop = loop;
    }

    /** Returns the state of this moment, see {@link EventHistory#stateAt}. */
    CompletableFuture<RegistryState> at(Moment moment, MemoryBudget budget) {
        Epoch epoch = local.epoch();
        RegistryState last = cached.get();
        if (last != null
                && moment.hasRevision()
                && last.revision() == moment.getRevision()
                && Epoch.of(last).equals(epoch)) {
            return CompletableFuture.completedFuture(last);
        }
        return new Rewind(reader, loop, replica.state(), moment, budget)
                .run()
                .whenCompleteAsync((result, failure) -> cached = new SoftReference<>(result), loop);
    }
}
