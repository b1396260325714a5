// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The event log: everything that happened in the registry, in one order that is the same on all nodes. The operators of
 * the nodes configure how long events are stored. Thread-safe.
 *
 * <p>If an application announces an action with {@link #begin}, and does not call {@link #end} within 5 minutes after its session has
 * ended, the registry appends a {@code client-interrupted} event. A lease, granted when the session ends, measures these 5 minutes. To
 * get the event sooner, revoke that lease; the {@code lease-granted} event of that moment names it.
 */
public interface EventLog {
    /**
     * Returns stored events. The stream fetches one page at a time while it is consumed, so a {@code limit} avoids
     * unnecessary reads. It throws a {@link MusterException} if the registry refuses the query or does not answer in
     * time.
     */
    Stream<RegistryEvent> list(EventQuery query);

    /**
     * Delivers new events to a listener, once and in order, until the returned stream is closed. Returns immediately.
     * If the node fails, the client continues at another one without a gap.
     *
     * <p>The listener runs on the thread that all listeners of this client share, and may block. Events that it has not
     * processed yet wait in the registry, not in this process.
     */
    EventStream tail(EventQuery query, Consumer<RegistryEvent> listener);

    /**
     * Appends an event in this client's session, exactly once, and returns its sequence. Blocks until the registry has
     * answered.
     *
     * @param kind the kind of the event: a name of 1 to 63 characters, for example {@code deployed}
     * @param text a description for people, up to 1024 characters
     * @param key the instance concerned, whether registered or not
     * @throws MusterException if the registry refuses the event or does not answer in time; the
     *     {@link MusterException#fate() fate} says whether the event was appended
     */
    long append(String kind, String text, Optional<InstanceKey> key);

    /**
     * Announces an action, and thereby opens a pair of events. {@link #end} reports the result. If this client's
     * session ends before that, the owner of the pair has some minutes to report the result from another process.
     * Otherwise the registry appends {@link EventPair.Part#INTERRUPTED}.
     *
     * @return the sequence of the event
     * @throws MusterException with {@link MusterException.Reason#CONFLICT} if the pair is already open; the
     *     {@link MusterException#fate() fate} says whether the event was appended
     */
    long begin(EventPair.Name pair, String kind, String text, Optional<InstanceKey> key);

    /**
     * Reports the result of an action that {@link #begin} announced, in this process or an earlier one, and closes the
     * pair.
     *
     * @return the sequence of the event
     * @throws MusterException with {@link MusterException.Reason#NOT_FOUND} if the pair is not open, because it was
     *     never opened, or was closed or interrupted; the {@link MusterException#fate() fate} says whether the event
     *     was appended
     */
    long end(EventPair.Name pair, String kind, String text, Optional<InstanceKey> key);

    /** Asynchronous form of {@link #append}. */
    CompletableFuture<Long> appendAsync(String kind, String text, Optional<InstanceKey> key);
}
