// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.session;

import com.google.protobuf.ByteString;
import dev.muster.core.collect.HeapBytes;
import dev.muster.core.collect.OrderedMap;
import dev.muster.core.collect.PersistentQueue;
import dev.muster.core.hash.Fingerprint;
import org.jspecify.annotations.Nullable;

/**
 * The session of a client process: the sequence number of its last write, and the results that the client has not acknowledged.
 *
 * <p>The session stores the outcomes of all writes from {@code ackBelow} to {@code applied}. Immutable, thus
 * thread-safe.
 */
public final class Session {
    private static final PersistentQueue<StoredOutcome> NO_OUTCOMES = PersistentQueue.empty(
            outcome -> 40 + HeapBytes.bytes(outcome.result().size()));

    /**
     * Estimated fixed heap bytes per session: the object, its client, its queue with a small array, its map of leases,
     * and its entry in {@link Sessions}.
     */
    private static final int FIXED_BYTES = 56 + 32 + 88 + HeapBytes.MAP + HeapBytes.MAP_ENTRY + HeapBytes.NUMBER;

    private final long id;
    private final Client client;
    private final long generation;
    private final long ackBelow;
    private final PersistentQueue<StoredOutcome> outcomes;
    private final OrderedMap<Long, Long> leases;
    private final long outcomeSum;
    private final long fingerprint;

    private Session(
            long id,
            Client client,
            long generation,
            long ackBelow,
            PersistentQueue<StoredOutcome> outcomes,
            OrderedMap<Long, Long> leases,
            long outcomeSum) {
        this.id = id;
        this.client = client;
        this.generation = generation;
        this.ackBelow = ackBelow;
        this.outcomes = outcomes;
        this.leases = leases;
        this.outcomeSum = outcomeSum;
        this.fingerprint = Fingerprint.mix(id, client.fingerprint, generation, applied(), ackBelow, outcomeSum);
    }

    /** Creates a session without writes. */
    public static Session open(long id, Client client, long generation) {
        return stored(id, client, generation, 1);
    }

    /** Recreates a session from stored values, as in a snapshot. The caller adds its outcomes and leases. */
    public static Session stored(long id, Client client, long generation, long ackBelow) {
        return new Session(id, client, generation, ackBelow, NO_OUTCOMES, OrderedMap.rankedBy(Long::longValue), 0);
    }

    /** The revision that opened the session, which is also the id of its lease. */
    public long id() {
        return id;
    }

    /** The name of the client program, for operators. */
    public String clientName() {
        return client.name;
    }

    /** The authenticated principal that the session belongs to; empty for a caller without credentials. */
    public String owner() {
        return client.owner;
    }

    /** The generation of the newest stream. Writes from streams of older generations are rejected. */
    public long generation() {
        return generation;
    }

    /** The sequence number of the last executed write, 0 for none. */
    public long applied() {
        return ackBelow + outcomes.size() - 1;
    }

    /** The lowest sequence number whose outcome the client has not acknowledged. */
    public long ackBelow() {
        return ackBelow;
    }

    public int outcomeCount() {
        return outcomes.size();
    }

    /** The stored outcomes, starting with {@link #ackBelow}. */
    public Iterable<StoredOutcome> outcomes() {
        return outcomes;
    }

    /** Returns the outcome of the write, null if it is not stored. */
    public @Nullable StoredOutcome outcome(long sequence) {
        return sequence >= ackBelow && sequence <= applied() ? outcomes.get((int) (sequence - ackBelow)) : null;
    }

    /** All leases of the session, that of the session itself first. */
    public Iterable<Long> leases() {
        return leases.values();
    }

    /** Assigns a session without an owner to the first authenticated principal that uses it. */
    public Session withOwner(String owner) {
        return owner.equals(client.owner)
                ? this
                : new Session(id, new Client(client.name, owner), generation, ackBelow, outcomes, leases, outcomeSum);
    }

    /** Sets the generation of the newest stream. */
    public Session withGeneration(long generation) {
        return generation == this.generation
                ? this
                : new Session(id, client, generation, ackBelow, outcomes, leases, outcomeSum);
    }

    /** Removes the outcomes of the writes below this sequence number. Writes that are not executed yet cannot be acknowledged. */
    public Session acknowledge(long below) {
        long target = Math.min(below, applied() + 1);
        if (target <= ackBelow) {
            return this;
        }
        int acknowledged = (int) (target - ackBelow);
        long remainingSum = outcomeSum;
        for (int i = 0; i < acknowledged; i++) {
            remainingSum -= fingerprint(outcomes.get(i));
        }
        return new Session(id, client, generation, target, outcomes.drop(acknowledged), leases, remainingSum);
    }

    /** Adds the outcome of the next write. */
    public Session withOutcome(StoredOutcome outcome) {
        if (outcome.sequence() != applied() + 1) {
            throw new IllegalStateException("outcome " + outcome.sequence() + " after " + applied());
        }
        return new Session(
                id, client, generation, ackBelow, outcomes.append(outcome), leases, outcomeSum + fingerprint(outcome));
    }

    public Session withLease(long lease) {
        return new Session(id, client, generation, ackBelow, outcomes, leases.put(lease, lease), outcomeSum);
    }

    public Session withoutLease(long lease) {
        return new Session(id, client, generation, ackBelow, outcomes, leases.remove(lease), outcomeSum);
    }

    /** The heap that the session takes without its outcomes. The entries of its map of leases are counted by the leases. */
    int heapBytes() {
        return FIXED_BYTES + HeapBytes.text(client.name) + HeapBytes.name(client.owner);
    }

    long outcomeBytes() {
        return outcomes.heapBytes();
    }

    long fingerprint() {
        return fingerprint;
    }

    private long fingerprint(StoredOutcome outcome) {
        return Fingerprint.mix(id, outcome.sequence(), outcome.digest(), outcome.fingerprint());
    }

    /** The client process of a session. Immutable. */
    public static final class Client {
        private final String name;
        private final String owner;
        private final long fingerprint;

        /**
         * Describes a client process.
         *
         * @param name the name of the client program
         * @param owner the authenticated principal; empty for a caller without credentials
         */
        public Client(String name, String owner) {
            this.name = name;
            this.owner = owner;
            this.fingerprint = owner.isEmpty()
                    ? Fingerprint.of(name)
                    : Fingerprint.mix(Fingerprint.of(name), Fingerprint.of(owner));
        }
    }

    /**
     * The outcome of one write.
     *
     * @param sequence the sequence of the write in its session
     * @param digest the fingerprint of its operation
     * @param result the encoded {@link dev.muster.v1.Result}
     * @param fingerprint the fingerprint of the encoded result
     */
    public record StoredOutcome(long sequence, long digest, ByteString result, long fingerprint) {
        /** Creates an outcome and computes the fingerprint of its result. */
        public static StoredOutcome of(long sequence, long digest, ByteString result) {
            return new StoredOutcome(sequence, digest, result, Fingerprint.of(result.toByteArray()));
        }
    }
}
