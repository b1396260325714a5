// SPDX-License-Identifier: Apache-2.0
package dev.muster.backup;

import dev.muster.core.RegistryState;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.keyspace.Keyspace;
import dev.muster.internal.v1.SnapshotHeader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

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
 * @param narrowKeyspaces the names of keyspaces without an epoch field, which a restore closes until an operator
 *     resumes them
 * @param firstEvent the sequence of the oldest included event
 * @param lastEvent the sequence of the newest event
 * @param stateHash the state hash at that revision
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
        long firstEvent,
        long lastEvent,
        long stateHash,
        long bytes) {

    public BackupSummary {
        narrowKeyspaces = List.copyOf(narrowKeyspaces);
    }

    static BackupSummary of(SnapshotHeader header, RegistryState state, long bytes) {
        int services = 0;
        for (ServiceEntry service : state.catalog().services()) {
            services += service.instances().iterator().hasNext() ? 1 : 0;
        }
        List<String> narrow = new ArrayList<>();
        for (Keyspace keyspace : state.keyspaces().all()) {
            if (!keyspace.spec().hasEpochField()) {
                narrow.add(keyspace.spec().name());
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
                state.events().firstSequence(),
                state.events().lastSequence(),
                state.stateHash(),
                bytes);
    }
}
