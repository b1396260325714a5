// SPDX-License-Identifier: Apache-2.0
package dev.muster.backup;

import dev.muster.core.CriticalChanges;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.keyspace.Ceiling;
import dev.muster.core.keyspace.Keyspace;
import dev.muster.internal.v1.SnapshotHeader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The contents of a backup. Immutable.
 *
 * @param clusterId the cluster that was backed up
 * @param epochId the id of its epoch
 * @param epochOrdinal the number of the epoch, 1 until the first restore
 * @param revision the revision of the state
 * @param time the registry's clock at that revision
 * @param term the term of the last included log entry
 * @param index the index of the last included log entry
 * @param featureLevel the active feature level, which a release must support to use the backup
 * @param services the number of services with instances
 * @param instances the number of instances
 * @param sessions the number of sessions
 * @param keyspaces the number of keyspaces
 * @param narrowKeyspaces the names of the keyspaces whose numbers are too narrow to contain the epoch id
 * @param continuesUntil for each narrow keyspace that is open and has a rate, the time from which a restore closes it
 * @param firstEvent the sequence of the oldest included event
 * @param lastEvent the sequence of the newest event
 * @param stateHash the state hash at that revision
 * @param fingerprint the fingerprint of the feature level and the keyspace definitions, computed by {@link CriticalChanges}
 * @param accessFingerprint the fingerprint of roles, principals and credentials
 * @param bytes the size of the backup in bytes
 */
public record BackupSummary(
        String clusterId,
        long epochId,
        long epochOrdinal,
        long revision,
        Instant time,
        long term,
        long index,
        int featureLevel,
        int services,
        long instances,
        int sessions,
        int keyspaces,
        List<String> narrowKeyspaces,
        Map<String, Instant> continuesUntil,
        long firstEvent,
        long lastEvent,
        long stateHash,
        long fingerprint,
        long accessFingerprint,
        long bytes) {

    public BackupSummary {
        narrowKeyspaces = List.copyOf(narrowKeyspaces);
        continuesUntil = Map.copyOf(continuesUntil);
    }

    /** The keyspaces that a restore at this time closes until an operator resumes them. */
    public List<String> closedKeyspaces(Instant now) {
        boolean isClockBehind = now.plusMillis(Ceiling.CLOCK_MARGIN_MILLIS).isBefore(time);
        return narrowKeyspaces.stream()
                .filter(name -> isClockBehind || !now.isBefore(continuesUntil.getOrDefault(name, Instant.MIN)))
                .toList();
    }

    static BackupSummary of(SnapshotHeader header, RegistryState state, long bytes) {
        int services = 0;
        for (ServiceEntry service : state.catalog().services()) {
            services += service.instances().iterator().hasNext() ? 1 : 0;
        }
        List<String> narrow = new ArrayList<>();
        Map<String, Instant> continuesUntil = new HashMap<>();
        for (Keyspace keyspace : state.keyspaces().all()) {
            if (!keyspace.spec().hasEpochField()) {
                narrow.add(keyspace.spec().name());
            }
            Ceiling ceiling = keyspace.spec().ceiling();
            if (ceiling != null
                    && keyspace.recover(state.epochId()) != null
                    && keyspace.safePoint(state.clockMillis()) != null) {
                long end = ceiling.reaches(keyspace.spec().max().plus(1)) - Ceiling.CLOCK_MARGIN_MILLIS;
                continuesUntil.put(keyspace.spec().name(), Instant.ofEpochMilli(end));
            }
        }
        return new BackupSummary(
                state.clusterId(),
                state.epochId(),
                state.epochOrdinal(),
                state.revision(),
                Instant.ofEpochMilli(state.clockMillis()),
                header.getTerm(),
                header.getIndex(),
                state.featureLevel(),
                services,
                state.catalog().instanceCount(),
                state.sessions().size(),
                state.keyspaces().size(),
                narrow,
                continuesUntil,
                state.events().firstSequence(),
                state.events().lastSequence(),
                state.stateHash(),
                CriticalChanges.fingerprint(state),
                CriticalChanges.accessFingerprint(state),
                bytes);
    }
}
