// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Instant;
import java.util.Optional;

/**
 * One entry of the event log. All nodes have the same events. Immutable.
 *
 * @param sequence the position in the log: 1, 2, 3, ... without gaps
 * @param revision the revision of the change that caused the event; all events of one change share it
 * @param time when it happened, according to the registry's clock, which never goes back
 * @param type what happened
 * @param kind for an event of type {@link EventType#CLIENT}, the kind that the client chose; for
 *     {@link EventType#UNKNOWN}, the name of the type in the schema, without {@code EVENT_TYPE_}; otherwise empty
 * @param cause an explanation for people; for a client event, the text that the client gave
 * @param actor who caused it: the address of the caller, with its principal if it has one ({@code alice@10.0.0.5}), or the node for an
 *     action of the registry itself
 * @param key the instance concerned; empty if none
 * @param incarnation the incarnation of that instance; 0 for none
 * @param status the new status of the instance, if it was registered or updated
 * @param keyspace the keyspace concerned; empty if none
 * @param keys the numbers of that keyspace; empty if none
 * @param lease the lease concerned; 0 for none
 * @param session the session concerned; 0 for none
 * @param term the Raft term that began; 0 for none
 * @param pair for a client event that belongs to a pair, its place in the pair
 * @param failover for a change of the leader, how it happened; empty if there was no leader before
 */
public record RegistryEvent(
        long sequence,
        long revision,
        Instant time,
        EventType type,
        String kind,
        String cause,
        String actor,
        Optional<InstanceKey> key,
        long incarnation,
        Optional<InstanceStatus> status,
        String keyspace,
        Optional<KeySet> keys,
        long lease,
        long session,
        long term,
        Optional<EventPair> pair,
        Optional<Failover> failover) {}
