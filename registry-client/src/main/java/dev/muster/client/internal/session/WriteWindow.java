// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.v1.ClientFrame;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The ordered window of a session's writes, a sliding window as in TCP. Confined to the event loop.
 *
 * <p>A write receives its sequence number when it is first sent. From then on the window keeps the write, and sends it again in order
 * on every new stream, until its answer arrives. This holds even if no caller waits any more, because a missing number would block all
 * later ones.
 *
 * <p><b>Refused writes.</b> A refusal can have two causes. If the registry's state caused it, the refusal is the stored outcome for
 * that sequence number. If a node was too overloaded to accept the write, the number is still unused. The client cannot distinguish the
 * two until the registry has executed a later write. Until then a filler, a write without an effect, takes the place of the refused
 * write. The filler is sent only if the number turns out to be missing, or if fillers occupy so much of the window that there would
 * soon be no room for writes.
 */
final class WriteWindow {
    /** The largest request that the registry accepts, in bytes. */
    static final int MAX_REQUEST_BYTES = 64 << 10;
    /**
     * The maximum distance between the sequence number of the first unanswered write and the next number to assign. The registry stores
     * the outcome of each write in between, and this is its default limit for stored outcomes.
     */
    static final int MAX_UNANSWERED = 4096;
    /** When this many sequence numbers of the window are in use, a filler (a no-op in place of a refused write) is sent to free space. */
    static final int FILLER_THRESHOLD = MAX_UNANSWERED / 2;
    /** The maximum number of writes that wait to be sent. */
    static final int MAX_QUEUED = 1 << 16;
    /** Limits of one frame. The registry accepts frames of up to 1 MiB. */
    static final int MAX_FRAME_BYTES = 512 << 10;

    static final int MAX_FRAME_REQUESTS = 512;

    /** Writes to send, in order: first those that were sent on an earlier stream, then new ones. */
    private ArrayDeque<PendingWrite> outbox = new ArrayDeque<>();
    /** Writes with a sequence and without an answer, ordered by sequence. */
    private final Map<Long, PendingWrite> unanswered = new LinkedHashMap<>();

    private long nextSequence = 1;
    /** The sequence number of the last filler (a no-op in place of a refused write) that was sent to free space in the window. */
    private long lastSentFiller;

    /**
     * Continues the sequence numbers of the window from before a restart of the client. Each unanswered write is replaced by a filler,
     * a no-op with the same number. If the registry has executed the write, it ignores the filler; otherwise the filler uses up the
     * number, and the write is never executed.
     */
    void continueFrom(WriteWindow previous) {
        nextSequence = previous.nextSequence;
        for (long sequence : previous.unanswered.keySet()) {
            if (sequence < nextSequence) {
                unanswered.put(sequence, PendingWrite.filler(sequence));
            }
        }
        resendAll();
    }

    /** Adds a write. If too many are waiting, the write fails and the result is false. */
    boolean add(PendingWrite write) {
        if (outbox.size() >= MAX_QUEUED) {
            write.answer()
                    .completeExceptionally(new MusterException(
                            MusterException.Reason.LIMIT,
                            Fate.NOT_APPLIED,
                            "writes waiting to be sent: " + outbox.size() + " (expected: fewer than " + MAX_QUEUED
                                    + "); wait for answers before writing more"));
            return false;
        }
        outbox.add(write);
        return true;
    }

    /** Adds the unsent writes of the previous session. */
    void addUnsent(List<PendingWrite> unsent) {
        outbox.addAll(unsent);
    }

    /** Returns whether no write waits to be sent. */
    boolean isOutboxEmpty() {
        return outbox.isEmpty();
    }

    /** Returns whether every sent write is answered. */
    boolean isAllAnswered() {
        return unanswered.isEmpty();
    }

    /**
     * Returns whether no caller waits for any write. Fillers (no-ops in place of refused writes) do not count, because they may never
     * be answered.
     */
    boolean isIdle() {
        for (PendingWrite write : unanswered.values()) {
            if (!write.isFiller()) {
                return false;
            }
        }
        return outbox.stream().allMatch(write -> write.isDone() || write.isFiller());
    }

    /** Returns the write with this sequence number; null if it is answered. */
    @Nullable
    PendingWrite unanswered(long sequence) {
        return unanswered.get(sequence);
    }

    /** Records that the registry has executed the write with this sequence number, and therefore all earlier ones. */
    void executed(long sequence, PendingWrite write) {
        unanswered.remove(sequence, write);
        Iterator<Map.Entry<Long, PendingWrite>> before = unanswered.entrySet().iterator();
        while (before.hasNext()) {
            Map.Entry<Long, PendingWrite> entry = before.next();
            if (entry.getKey() > sequence) {
                return;
            }
            if (entry.getValue().isFiller()) {
                before.remove();
            }
        }
    }

    /** Records that a node has refused the write. Its sequence number may still be unused, so a no-op write (a filler) takes its place. */
    void refused(long sequence, PendingWrite write) {
        unanswered.put(sequence, write.isFiller() ? write : PendingWrite.filler(sequence));
        if (sequence == lastSentFiller) {
            lastSentFiller = 0;
        }
    }

    /** Removes the write with this sequence number, because its session no longer exists. */
    void forget(long sequence) {
        unanswered.remove(sequence);
    }

    /** Queues all unanswered writes again, in order, for a new stream of the same session. */
    void resendAll() {
        ArrayDeque<PendingWrite> again = new ArrayDeque<>(unanswered.values());
        unsent().forEach(again::add);
        outbox = again;
    }

    /** Returns the writes that were sent and have no answer. */
    List<PendingWrite> sent() {
        return new ArrayList<>(unanswered.values());
    }

    /** Returns the writes that were never sent. */
    List<PendingWrite> unsent() {
        return outbox.stream().filter(write -> !write.isSequenced()).toList();
    }

    /** Removes all writes and starts a new sequence. */
    void clear() {
        unanswered.clear();
        outbox.clear();
        nextSequence = 1;
        lastSentFiller = 0;
    }

    /** Removes unsent writes for which no caller waits. */
    void removeCancelled() {
        outbox.removeIf(write -> write.isDone() && !write.isSequenced());
    }

    /** Adds as many writes to the frame as its limits and the window allow. */
    void fill(ClientFrame.Builder frame, HistoryId history) {
        if (nextSequence - ackBelow() >= FILLER_THRESHOLD && lastSentFiller < ackBelow()) {
            sendFiller(frame);
        }
        int bytes = 0;
        while (!outbox.isEmpty() && frame.getRequestsCount() < MAX_FRAME_REQUESTS && bytes < MAX_FRAME_BYTES) {
            PendingWrite write = outbox.element();
            if (!write.isSequenced()) {
                if (nextSequence - ackBelow() >= MAX_UNANSWERED) {
                    break;
                }
                if (write.isDone() || !assignSequence(write, history)) {
                    outbox.remove();
                    continue;
                }
            }
            outbox.remove();
            bytes += write.size();
            frame.addRequests(write.send());
        }
        frame.setAckBelow(ackBelow());
    }

    /**
     * Frees the start of the window if fillers (no-ops in place of refused writes) occupy it. Sends only the last of these fillers,
     * because its answer also proves that the sequence numbers of the earlier ones are used up.
     */
    private void sendFiller(ClientFrame.Builder frame) {
        PendingWrite last = null;
        for (Map.Entry<Long, PendingWrite> entry : unanswered.entrySet()) {
            if (!entry.getValue().isFiller()) {
                break;
            }
            lastSentFiller = entry.getKey();
            last = entry.getValue();
        }
        if (last != null) {
            frame.addRequests(last.send());
        }
    }

    /** Returns the sequence number of the first unanswered write. The client acknowledges all lower numbers to the registry. */
    long ackBelow() {
        return unanswered.isEmpty()
                ? nextSequence
                : unanswered.keySet().iterator().next();
    }

    /**
     * Assigns the next sequence number to the write, and returns true. If the write cannot be encoded or is too large, fails it and
     * returns false; the next write then gets the number.
     */
    private boolean assignSequence(PendingWrite write, HistoryId history) {
        int size;
        try {
            size = write.assignSequence(nextSequence, history);
        } catch (RuntimeException | LinkageError e) {
            reject(write, "the request cannot be encoded: " + e, e);
            return false;
        }
        if (size > MAX_REQUEST_BYTES) {
            write.clearSequence();
            reject(
                    write,
                    "size of the request: " + size + " bytes (expected: up to " + MAX_REQUEST_BYTES + "); that is "
                            + (MAX_REQUEST_BYTES >> 10) + " KiB for all changes: split the batch, or send less data",
                    null);
            return false;
        }
        unanswered.put(nextSequence, write);
        nextSequence++;
        return true;
    }

    private static void reject(PendingWrite write, String message, @Nullable Throwable cause) {
        write.answer()
                .completeExceptionally(
                        new MusterException(MusterException.Reason.INVALID, Fate.NOT_APPLIED, message, 0, cause));
    }
}
