// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import dev.muster.core.event.EventRecord;
import dev.muster.core.event.EventRing;
import dev.muster.core.hash.Fingerprint;
import dev.muster.v1.AccessBackupNeed;
import dev.muster.v1.BackupNeed;
import dev.muster.v1.EventType;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Defines the critical changes, which older backups cannot restore safely or completely: a keyspace is created,
 * advanced, updated, retired or resumed, the feature level rises, or the cluster is restored. Issuing numbers is not a
 * critical change. Only reads the state. Stateless.
 *
 * <p>Each such change has an event, but a cluster with many writes evicts its events within minutes. So a {@link #fingerprint} of the
 * state is compared too. It differs after each change whose loss would make a keyspace issue numbers twice. It does not differ after an
 * advance that lifts no ceiling, which is safe: a restore then continues above the advance, uses another epoch field, or closes the
 * keyspace.
 *
 * <p>A restore also undoes each change of access. These changes are reported separately, in an
 * {@code AccessBackupNeed}.
 * Detecting them needs no events: the fingerprint of the access rules covers all of them.
 */
public final class CriticalChanges {
    private CriticalChanges() {}

    /**
     * Returns the revision and the fingerprints that tell whether a backup contains all critical changes of this state. Reads all
     * retained events.
     */
    public static BackupNeed need(RegistryState state) {
        EventRing events = state.events();
        EventRecord first = null;
        EventRecord lastChange = null;
        for (EventRecord event : events.from(events.firstSequence())) {
            first = first == null ? event : first;
            lastChange = isCritical(event) ? event : lastChange;
        }
        boolean isExact = lastChange != null || events.firstSequence() == 1;
        return BackupNeed.newBuilder()
                .setRevision(isExact ? revision(lastChange, 0) : revision(first, state.revision()))
                .setExact(isExact)
                .setFingerprint(fingerprint(state))
                .setChanged(lastChange != null || !state.keyspaces().isEmpty())
                .setNewKeyspacesClosed(state.keyspaces().closesNewOnes())
                .setAccess(AccessBackupNeed.newBuilder()
                        .setRevision(state.revision())
                        .setFingerprint(accessFingerprint(state)))
                .build();
    }

    /**
     * Returns the fingerprint of the feature level and the keyspace definitions. Programs of different releases compare
     * the result, so its computation must not change.
     */
    public static long fingerprint(RegistryState state) {
        return Fingerprint.mix(state.featureLevel(), state.keyspaces().definitions(state.epochId()));
    }

    /**
     * Returns the fingerprint of the access rules. Its computation must not change: programs of different releases
     * compare the result, and it is part of the state hash.
     */
    public static long accessFingerprint(RegistryState state) {
        return state.access().fingerprint();
    }

    /**
     * Returns the time in milliseconds of each critical change and each change of access that still has its event, by revision. Reads all
     * retained events.
     */
    public static NavigableMap<Long, Long> timesByRevision(RegistryState state) {
        NavigableMap<Long, Long> times = new TreeMap<>();
        EventRing events = state.events();
        for (EventRecord event : events.from(events.firstSequence())) {
            if (isCritical(event) || event.hasType(EventType.EVENT_TYPE_ACCESS_CHANGED)) {
                times.putIfAbsent(revision(event, 0), event.timeMillis());
            }
        }
        return times;
    }

    private static long revision(@Nullable EventRecord event, long without) {
        return event == null ? without : event.toEvent().getRevision();
    }

    private static boolean isCritical(EventRecord event) {
        return event.hasType(EventType.EVENT_TYPE_KEYSPACE_CREATED)
                || event.hasType(EventType.EVENT_TYPE_KEYSPACE_CHANGED)
                || event.hasType(EventType.EVENT_TYPE_KEYSPACE_RESUMED)
                || event.hasType(EventType.EVENT_TYPE_FEATURE_LEVEL_RAISED)
                || event.hasType(EventType.EVENT_TYPE_RESTORED);
    }
}
