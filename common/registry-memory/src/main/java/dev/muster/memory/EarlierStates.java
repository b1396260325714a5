// SPDX-License-Identifier: Apache-2.0
package dev.muster.memory;

import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the heap that reads hold in addition to the current state of the registry: earlier states, which slow readers keep alive or
 * reads of the past compute, and the events that explanations collect. States share their unchanged parts, so a slow reader is charged
 * only for what was replaced between its own start and the start of the next reader.
 *
 * <p>All readers together may hold one full state and a margin. A reader that asks for more is refused. If changes of the registry push
 * the total over this limit, the oldest reader is aborted. A reader that is the only one is refused or aborted only by the circuit
 * breaker. Thread-safe.
 */
public final class EarlierStates {
    private static final Logger LOG = LoggerFactory.getLogger(EarlierStates.class);
    private static final int CHECKS_PER_MARGIN = 8;

    private final long fullStateBytes;
    private final long marginBytes;
    private final LongSupplier stateBytes;
    private final Runnable onRefusal;

    // This object guards the following fields.

    /** The open readers, the oldest first. */
    private final Set<Reader> readers = new LinkedHashSet<>();

    private long replacedBytes;
    private long nextCheck;
    private boolean refusesLarge;

    /**
     * Creates a limit of {@code fullStateBytes} plus {@code marginBytes}. While a reader holds a state that is larger than
     * {@code fullStateBytes}, the size of that state is used instead.
     */
    EarlierStates(long fullStateBytes, long marginBytes, LongSupplier stateBytes, Runnable onRefusal) {
        this.fullStateBytes = fullStateBytes;
        this.marginBytes = marginBytes;
        this.stateBytes = stateBytes;
        this.onRefusal = onRefusal;
    }

    /**
     * Records a reader of the present state.
     *
     * @param end has to end the answer with {@link #tooSlow}. Runs at most once, on any thread, and must not block
     */
    public synchronized Reader hold(Runnable end) {
        Reader reader = new Reader(end);
        readers.add(reader);
        return reader;
    }

    /** Records that changes have replaced up to so many bytes of the state. */
    public void onReplaced(long bytes) {
        end(removeExcess(bytes));
    }

    /** Sets whether to refuse readers that ask for a large amount of memory in addition to the state that they read. */
    synchronized void refuseLarge(boolean refuses) {
        refusesLarge = refuses;
    }

    /** Aborts each reader that holds more than {@code marginBytes}. A backup of a registry with few changes holds less, and continues. */
    void endLarge() {
        end(removeLarge());
    }

    private synchronized List<Reader> removeLarge() {
        List<Reader> large = readers.stream()
                .filter(reader ->
                        reader.ownBytes + Math.min(reader.firstStateBytes, replacedBytes - reader.start) > marginBytes)
                .toList();
        large.forEach(readers::remove);
        return large;
    }

    private static void end(List<Reader> ended) {
        if (!ended.isEmpty()) {
            LOG.warn(
                    "ending {} of the answers and backups that are being sent, because the states that they hold take too"
                            + " much memory; if this recurs, raise MUSTER_HEAP",
                    ended.size());
            ended.forEach(reader -> reader.end.run());
        }
    }

    /** The error for a reader that is ended. */
    public static Error tooSlow() {
        return Error.newBuilder()
                .setReason(Reason.REASON_UNAVAILABLE)
                .setMessage("the registry has changed too much during this read, and the node has no memory for its"
                        + " earlier state; start again, use another node, or give this one a larger heap")
                .build();
    }

    private synchronized List<Reader> removeExcess(long replaced) {
        replacedBytes += replaced;
        if (replacedBytes < nextCheck) {
            return List.of();
        }
        nextCheck = replacedBytes + marginBytes / CHECKS_PER_MARGIN;
        List<Reader> excess = excess();
        excess.forEach(readers::remove);
        return excess;
    }

    /** Returns the oldest readers that have to end so that the others stay within the bound. */
    private List<Reader> excess() {
        List<Reader> all = List.copyOf(readers);
        long held = 0;
        long largest = fullStateBytes;
        long nextStart = replacedBytes;
        for (int i = all.size() - 1; i >= 0; i--) {
            Reader reader = all.get(i);
            long most = Math.max(reader.firstStateBytes, reader.ownBytes);
            held += Math.min(most, reader.ownBytes + nextStart - reader.start);
            largest = Math.max(largest, most);
            nextStart = reader.start;
            if (held > largest + marginBytes) {
                return all.subList(0, i + 1);
            }
        }
        return List.of();
    }

    /** A read that is under way. Thread-safe. */
    public final class Reader implements MemoryBudget.Share {
        private final Runnable end;
        private final long start = replacedBytes;
        private final long firstStateBytes = stateBytes.getAsLong();
        private long ownBytes;

        private Reader(Runnable end) {
            this.end = end;
        }

        /** Sets the bytes that the reader holds in addition to the state at its start. Returns false if there is no room for them. */
        public boolean owns(long bytes) {
            boolean fits = bytes <= MemoryBudget.SMALL_ANSWER_BYTES || resize(bytes);
            if (!fits) {
                onRefusal.run();
            }
            return fits;
        }

        private boolean resize(long bytes) {
            synchronized (EarlierStates.this) {
                long before = ownBytes;
                ownBytes = bytes;
                boolean fits = !refusesLarge && excess().isEmpty();
                ownBytes = fits ? bytes : before;
                return fits;
            }
        }

        @Override
        public void close() {
            synchronized (EarlierStates.this) {
                readers.remove(this);
            }
        }
    }
}
