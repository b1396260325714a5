// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.log;

import java.util.ArrayList;
import java.util.List;

/** What a node keeps when its process ends. Each change is durable at once. */
final class Disk {
    /** The entries after the snapshot. */
    private final List<Entry> entries = new ArrayList<>();

    private Snapshot snapshot;

    long term;
    /** The node that got the vote of this term; empty if none did. */
    String vote = "";
    /** All entries up to this one are known to be committed. */
    long commitIndex;

    Disk(Snapshot snapshot) {
        this.snapshot = snapshot;
        this.term = snapshot.term();
        this.commitIndex = snapshot.index();
    }

    Snapshot snapshot() {
        return snapshot;
    }

    long lastIndex() {
        return snapshot.index() + entries.size();
    }

    long lastTerm() {
        return termAt(lastIndex());
    }

    /** Compares the end of this log with that of another one, as a voter does. */
    int compareTo(long otherTerm, long otherIndex) {
        return lastTerm() != otherTerm ? Long.compare(lastTerm(), otherTerm) : Long.compare(lastIndex(), otherIndex);
    }

    /** The index must not be below that of the snapshot. */
    long termAt(long index) {
        return index == snapshot.index() ? snapshot.term() : entry(index).term();
    }

    /** Whether the log has this entry. The snapshot has only committed entries, which are the same everywhere. */
    boolean contains(long entryTerm, long index) {
        return index <= snapshot.index() || (index <= lastIndex() && termAt(index) == entryTerm);
    }

    Entry entry(long index) {
        return entries.get(offset(index));
    }

    List<Entry> entriesFrom(long index) {
        return List.copyOf(entries.subList(offset(index), entries.size()));
    }

    /** Adds the entry unless the log has it. It replaces another one at its index, and all after that. */
    void put(Entry entry) {
        if (!contains(entry.term(), entry.index())) {
            entries.subList(offset(entry.index()), entries.size()).clear();
            entries.add(entry);
        }
    }

    /** Replaces the snapshot by a newer one, and deletes the entries that it covers or contradicts. */
    void put(Snapshot newer) {
        int obsolete = contains(newer.term(), newer.index()) ? offset(newer.index() + 1) : entries.size();
        entries.subList(0, obsolete).clear();
        snapshot = newer;
        commitIndex = Math.max(commitIndex, newer.index());
    }

    private int offset(long index) {
        return Math.toIntExact(index - snapshot.index() - 1);
    }
}
