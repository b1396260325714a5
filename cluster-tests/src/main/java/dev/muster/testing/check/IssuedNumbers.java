// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import dev.muster.client.KeyLedger;
import dev.muster.client.KeyStatus;
import dev.muster.client.LedgerRange;
import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Operation;
import dev.muster.testing.history.Operation.Kind;
import dev.muster.testing.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that numbers are unique: key sets do not overlap, the key sets of a client are ascending, each key set is part
 * of one ledger range with the correct owner, and every ledger range belongs to a request. Stateless.
 */
public final class IssuedNumbers {
    private IssuedNumbers() {}

    /**
     * Checks the key sets of one keyspace. Supports keyspaces below 64 bits whose owners took only complete key sets.
     */
    public static List<Violation> check(List<Operation> operations, KeyLedger ledger) {
        List<Operation> requested = operations.stream()
                .filter(operation -> operation.kind() == Kind.TAKE
                        && operation.key().equals(ledger.keyspace().name()))
                .toList();
        List<Operation> issued = requested.stream()
                .filter(operation -> operation.outcome() == Outcome.OK)
                .toList();
        List<Violation> violations = new ArrayList<>();
        checkDisjoint(issued, violations);
        checkAscending(issued, violations);
        checkInLedger(issued, ledger, violations);
        checkRequested(requested, ledger, violations);
        if (ledger.keyspace().summarised() > 0) {
            violations.add(new Violation(
                    Guarantee.UNDECIDED, ledger.keyspace() + " (expected: all ranges in the ledger)", 0, "ledger"));
        }
        return violations;
    }

    /** Checks that no number was returned twice, for numbers of any width that were taken one by one. */
    public static List<Violation> checkUnique(List<Operation> operations) {
        List<Violation> violations = new ArrayList<>();
        Map<String, Operation> taken = new HashMap<>();
        for (Operation take : operations) {
            if (take.kind() == Kind.TAKE && take.outcome() == Outcome.OK) {
                Operation before = taken.putIfAbsent(take.key() + " " + take.result(), take);
                if (before != null) {
                    violations.add(violation(take, "another number than " + before));
                }
            }
        }
        return violations;
    }

    private static void checkDisjoint(List<Operation> issued, List<Violation> violations) {
        List<Operation> byFirst = issued.stream()
                .sorted(Comparator.comparingLong(IssuedNumbers::first))
                .toList();
        for (int i = 1; i < byFirst.size(); i++) {
            if (first(byFirst.get(i)) <= last(byFirst.get(i - 1))) {
                violations.add(violation(byFirst.get(i), "no numbers of an earlier set: " + byFirst.get(i - 1)));
            }
        }
    }

    private static void checkAscending(List<Operation> issued, List<Violation> violations) {
        Map<String, Operation> newest = new HashMap<>();
        for (Operation set : issued) {
            Operation before = newest.put(set.client(), set);
            if (before != null && first(set) <= last(before)) {
                violations.add(violation(set, "above the previous set: " + before));
            }
        }
    }

    private static void checkInLedger(List<Operation> issued, KeyLedger ledger, List<Violation> violations) {
        TreeMap<Long, LedgerRange> ranges = new TreeMap<>();
        LedgerRange before = null;
        for (LedgerRange range : ledger.ranges()) {
            ranges.put(range.first().toLong(), range);
            if (before != null && range.first().toLong() != before.last().toLong() + 1) {
                violations.add(new Violation(
                        Guarantee.DUP_KEYS,
                        range + " (expected: directly after " + before + " in the ledger)",
                        0,
                        "ledger"));
            }
            before = range;
        }
        for (Operation set : issued) {
            Map.Entry<Long, LedgerRange> found = ranges.floorEntry(first(set));
            if (found == null
                    || found.getValue().last().toLong() < last(set)
                    || !found.getValue().owner().equals(set.client())
                    || found.getValue().status() == KeyStatus.RETURNED) {
                violations.add(violation(
                        set,
                        "in a range of its client: " + (found == null ? "none" : found.getValue()) + " in the ledger"));
            }
        }
    }

    private static void checkRequested(List<Operation> requested, KeyLedger ledger, List<Violation> violations) {
        Map<String, Integer> left = new HashMap<>();
        requested.stream()
                .filter(set -> set.outcome() == Outcome.OK || set.outcome() == Outcome.UNKNOWN)
                .forEach(set -> left.merge(set.client(), 1, Integer::sum));
        for (LedgerRange range : ledger.ranges()) {
            if (left.merge(range.owner(), -1, Integer::sum) < 0) {
                violations.add(new Violation(
                        Guarantee.DUP_KEYS,
                        range + " in the ledger (expected: one request for each range)",
                        0,
                        range.owner()));
            }
        }
    }

    private static long first(Operation set) {
        return Long.parseLong(set.result());
    }

    private static long last(Operation set) {
        return first(set) + Long.parseLong(set.argument()) - 1;
    }

    private static Violation violation(Operation set, String expected) {
        return new Violation(Guarantee.DUP_KEYS, set + " (expected: " + expected + ")", set.invoked(), set.client());
    }
}
