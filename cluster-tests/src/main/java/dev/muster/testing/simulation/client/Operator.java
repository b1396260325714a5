// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.Key;
import dev.muster.client.KeyspaceSpec;
import dev.muster.core.LockInstanceNames;
import dev.muster.core.LockState;
import dev.muster.core.RegistryState;
import dev.muster.core.keyspace.Keyspace;
import dev.muster.v1.LocksGrpc;
import dev.muster.v1.RevokeLockRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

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
            if (keyspace == null || keyspace.recover(state.epochId()) != null) {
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
            List<LockState> locks = truth.currentLocks();
            List<Truth.Incarnation> instances = truth.listed();
            if (process.chance(75) && !locks.isEmpty()) {
                takeAway(process.anyOf(locks));
            } else if (!instances.isEmpty()) {
                Truth.Incarnation instance = process.anyOf(instances);
                truth.removing(instance);
                deregister(instance.key(), instance.number(), Occurrence.INSTANCE_REMOVED);
            }
            removeLater();
        });
    }

    private void takeAway(LockState lock) {
        if (process.chance(70)) {
            revoke(lock, process.chance(25));
            return;
        }
        InstanceKey key = InstanceKey.of(LockInstanceNames.NAMESPACE, lock.name(), LockInstanceNames.HOLDER);
        deregister(key, lock.incarnation(), Occurrence.LOCK_TAKEN_AWAY);
    }

    private void revoke(LockState lock, boolean now) {
        if (now) {
            truth.removing(lock);
        }
        process.trace("revokes " + lock.name() + " with token " + lock.token() + (now ? " at once" : ""));
        RevokeLockRequest request = RevokeLockRequest.newBuilder()
                .setName(lock.name())
                .setToken(lock.token())
                .setNow(now)
                .build();
        noteWhenDone(
                process.call(LocksGrpc.getRevokeMethod(), request),
                now ? Occurrence.LOCK_REVOKED_AT_ONCE : Occurrence.LOCK_REVOKED,
                lock.name());
    }

    private void deregister(InstanceKey key, long incarnation, Occurrence occurrence) {
        process.trace("removes " + key);
        noteWhenDone(
                process.client.writeDirectAsync(new Change.Deregister(key, incarnation)), occurrence, key.toString());
    }

    private void noteWhenDone(CompletableFuture<?> call, Occurrence occurrence, String details) {
        process.when(call, (done, failure) -> {
            if (done != null) {
                process.note(occurrence, details);
            }
        });
    }
}
