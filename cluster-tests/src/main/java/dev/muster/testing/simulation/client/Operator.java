// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import dev.muster.client.Change;
import dev.muster.client.Key;
import dev.muster.client.KeyspaceSpec;
import dev.muster.core.RegistryState;
import dev.muster.core.keyspace.Keyspace;
import java.util.List;

/** Creates the keyspaces and resumes one after each restore. Now and then it takes a lock away, or removes an instance. Not thread-safe. */
final class Operator {
    /** More numbers than a run takes. */
    private static final long RESUME_MARGIN = 1_000_000;

    private final ClientProcess process;
    private final Truth truth;
    private long resumptions;

    Operator(ClientProcess process) {
        this.process = process;
        this.truth = process.stage.truth;
    }

    void start() {
        List.of(NumberTaker.SETS, NumberTaker.NARROW, NumberTaker.WIDE).forEach(this::create);
        resumeLater();
        removeLater();
    }

    /** A keyspace that is created again after a restore would rightly issue its numbers again. */
    private void create(KeyspaceSpec keyspace) {
        if (truth.newestEpoch() == 0) {
            process.when(process.client.keyspaces().createAsync(keyspace), (created, failure) -> {
                if (failure != null) {
                    process.beginAfter(process.millis(100, 500), () -> create(keyspace));
                }
            });
        }
    }

    private void resumeLater() {
        process.beginAfter(process.seconds(2, 6), () -> {
            String name = NumberTaker.NARROW.name();
            RegistryState state = truth.newestEpoch() == 0 ? RegistryState.empty() : truth.state(truth.newestEpoch());
            Keyspace keyspace = state.keyspaces().get(name);
            if (keyspace == null || !keyspace.toProto(state.epochId()).getClosed()) {
                resumeLater();
                return;
            }
            Key from = Key.of(++resumptions * RESUME_MARGIN);
            process.trace("resumes " + name + " from " + from);
            process.when(process.client.keyspaces().resumeAsync(name, from), (resumed, failure) -> resumeLater());
        });
    }

    private void removeLater() {
        process.beginAfter(process.seconds(5, 40), () -> {
            boolean lock = process.chance(75);
            List<Truth.Incarnation> listed = truth.listed().stream()
                    .filter(incarnation -> incarnation.isLock() == lock)
                    .toList();
            if (!listed.isEmpty()) {
                remove(process.anyOf(listed));
            }
            removeLater();
        });
    }

    private void remove(Truth.Incarnation incarnation) {
        truth.removing(incarnation);
        process.trace("removes " + incarnation.key());
        process.when(
                process.client.writeDirectAsync(new Change.Deregister(incarnation.key(), incarnation.number())),
                (done, failure) -> {
                    if (done != null) {
                        process.note(
                                incarnation.isLock() ? Occurrence.LOCK_TAKEN_AWAY : Occurrence.INSTANCE_REMOVED,
                                incarnation.key().toString());
                    }
                });
    }
}
