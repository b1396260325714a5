// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

import dev.muster.testing.history.Operation.Kind;
import dev.muster.testing.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/** The recorded history of a run. A call without an end has an unknown outcome. Thread-safe. */
public final class History {
    private final Set<Pending> pending = new LinkedHashSet<>();
    private final List<Operation> operations = new ArrayList<>();
    private final List<Fault> faults = new ArrayList<>();
    private final List<ObservedList> observed = new ArrayList<>();
    private final List<LeaseHistory> leases = new ArrayList<>();
    private final List<LockHistory> locks = new ArrayList<>();
    private final List<StatusAnswer> statuses = new ArrayList<>();
    private final LongSupplier clock;

    /** Creates a history in real time. */
    public History() {
        this(System::nanoTime);
    }

    /** Creates a history whose calls take their times from this clock, in nanoseconds. */
    public History(LongSupplier clock) {
        this.clock = clock;
    }

    /** Records the start of a call. */
    public synchronized Pending begin(String client, Kind kind, String key, String argument, String expected) {
        Pending call = new Pending(client, kind, key, argument, expected);
        pending.add(call);
        return call;
    }

    /** Records a call of a client in another process. */
    public synchronized void add(Operation ended) {
        operations.add(ended);
    }

    /** Records a fault after its end. */
    public synchronized void add(Fault fault) {
        faults.add(fault);
    }

    /** Records a list that a watch returned. */
    public synchronized void add(ObservedList list) {
        observed.add(list);
    }

    /** Records a lease after its end, or when it is no longer observed. */
    public synchronized void add(LeaseHistory lease) {
        leases.add(lease);
    }

    /** Records a holder of a lock. */
    public synchronized void add(LockHistory lock) {
        locks.add(lock);
    }

    /** Records an answer of {@code muster status}. */
    public synchronized void add(StatusAnswer status) {
        statuses.add(status);
    }

    /** Returns the answers of {@code muster status}. */
    public synchronized List<StatusAnswer> statuses() {
        return List.copyOf(statuses);
    }

    /** Returns all calls, ordered by their start. */
    public synchronized List<Operation> operations() {
        List<Operation> all = new ArrayList<>(operations);
        pending.forEach(call -> all.add(call.ended(Outcome.UNKNOWN, "", 0)));
        all.sort(Comparator.comparingLong(Operation::invoked));
        return all;
    }

    /** Returns all faults. */
    public synchronized List<Fault> faults() {
        return List.copyOf(faults);
    }

    /** Returns the lists of all watches. The lists of each watch are in order. */
    public synchronized List<ObservedList> observedLists() {
        return List.copyOf(observed);
    }

    /** Returns the observed leases. */
    public synchronized List<LeaseHistory> leases() {
        return List.copyOf(leases);
    }

    /** Returns the holders of locks. */
    public synchronized List<LockHistory> locks() {
        return List.copyOf(locks);
    }

    /** Returns the number of completed calls with this outcome. */
    public synchronized long count(Outcome outcome) {
        return operations.stream()
                .filter(operation -> operation.outcome() == outcome)
                .count();
    }

    /** Returns whether a write has begun after this time, and was acknowledged. Only for calls of this process. */
    public synchronized boolean hasAcknowledgedWriteSince(long time) {
        for (int i = operations.size() - 1; i >= 0 && operations.get(i).returned() > time; i--) {
            Operation call = operations.get(i);
            if (call.isWrite() && call.outcome() == Outcome.OK && call.invoked() > time) {
                return true;
            }
        }
        return false;
    }

    private synchronized void end(Pending call, Operation operation) {
        if (!pending.remove(call)) {
            throw new IllegalStateException(operation + " (expected: ended once)");
        }
        operations.add(operation);
    }

    /** A call in flight. Must be completed exactly once. Not thread-safe. */
    public final class Pending {
        private final String client;
        private final Kind kind;
        private final String key;
        private final String argument;
        private final String expected;
        private final long invoked = clock.getAsLong();

        private Pending(String client, Kind kind, String key, String argument, String expected) {
            this.client = client;
            this.kind = kind;
            this.key = key;
            this.argument = argument;
            this.expected = expected;
        }

        /** Records that the call succeeded. */
        public void ok(String result, long revision) {
            end(this, ended(Outcome.OK, result, revision));
        }

        /** Records that the call was refused or has an unknown outcome. */
        public void failed(Outcome outcome) {
            end(this, ended(outcome, "", 0));
        }

        private Operation ended(Outcome outcome, String result, long revision) {
            return new Operation(
                    client, kind, key, argument, expected, outcome, result, revision, invoked, clock.getAsLong());
        }
    }
}
