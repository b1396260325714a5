// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.log;

import dev.muster.core.RegistryState;
import dev.muster.core.apply.EntryOutcome;
import dev.muster.core.apply.UnsupportedFeatureLevelException;
import dev.muster.core.log.EntryCodec;
import dev.muster.core.log.MalformedEntryException;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.replica.AppliedEntry;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.replica.ReplicaListeners;
import dev.muster.server.replica.StateAtLogPosition;
import dev.muster.testing.simulation.kernel.Scheduler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entries that any leader has committed, applied at the moment of their commit. No node knows this much: it is the truth for
 * checkers, and the measure for the state of each node.
 */
final class CommittedLog {
    /** An entry with the states before and after it. */
    private record Commit(
            Entry entry, RegistryState before, @Nullable EntryOutcome outcome) {
        RegistryState after() {
            return outcome == null ? before : outcome.state();
        }
    }

    private final Scheduler scheduler;
    private final String clusterId;
    private final StateAtLogPosition start;
    private final List<Commit> commits = new ArrayList<>();
    private final List<Entry> uncertain = new ArrayList<>();
    private final ReplicaListeners listeners = new ReplicaListeners();

    private StateAtLogPosition located;

    CommittedLog(Scheduler scheduler, String clusterId, StateAtLogPosition start) {
        this.scheduler = scheduler;
        this.clusterId = clusterId;
        this.start = start;
        this.located = start;
    }

    StateAtLogPosition located() {
        return located;
    }

    void addListener(ReplicaListener listener) {
        listeners.add(listener);
    }

    /** A leader has committed the entry. An earlier leader may have done so, too. */
    void add(Entry entry) {
        if (entry.index() <= located.index()) {
            var _ = commitOf(entry);
            return;
        }
        Commit commit =
                new Commit(entry, located.state(), entry.data().isEmpty() ? null : execute(located.state(), entry));
        commits.add(commit);
        EntryOutcome outcome = commit.outcome();
        if (outcome != null) {
            announce(listeners, entry, commit.before(), outcome);
        }
        located = new StateAtLogPosition(commit.after(), entry.term(), entry.index());
        if (outcome != null) {
            listeners.onApplied(outcome.state());
        }
        uncertain.removeIf(this::countIfDecided);
    }

    /** Tells the listener of an entry that is about to become visible. */
    static void announce(ReplicaListener listener, Entry entry, RegistryState before, EntryOutcome outcome) {
        RegistryState after = outcome.state();
        listener.onEntry(
                new AppliedEntry(entry.index(), entry.data(), before.chain(), after.revision(), after.chain()));
        listener.onEvents(outcome.events());
    }

    /**
     * Applies a committed entry to the state of a node. States are immutable, so nodes share the outcome as long as they share the
     * state. A node that has read a snapshot computes its own.
     */
    EntryOutcome apply(RegistryState state, Entry entry) {
        Commit commit = commitOf(entry);
        EntryOutcome shared = commit.outcome();
        return shared != null && isSameObject(state, commit.before()) ? shared : execute(state, entry);
    }

    // Justification: equal states that are different objects have to prove that they behave alike.
    @SuppressWarnings("ReferenceEquality")
    private static boolean isSameObject(RegistryState one, RegistryState other) {
        return one == other;
    }

    /** Fails unless the node has the state that the committed entries up to its index result in. */
    void check(String node, StateAtLogPosition actual) {
        RegistryState expected = actual.index() == start.index()
                ? start.state()
                : commitAt(actual.index()).after();
        if (actual.state().contentHash() != expected.contentHash()
                || actual.state().chain() != expected.chain()) {
            throw new AssertionError(
                    "the state of " + node + " differs from the committed one at log entry " + actual.index());
        }
    }

    /** The callers of this entry were told that its outcome is unknown. Counts what becomes of it. */
    void follow(Entry entry) {
        if (!countIfDecided(entry)) {
            uncertain.add(entry);
        }
    }

    private boolean countIfDecided(Entry entry) {
        boolean reached = entry.index() <= located.index();
        if (!reached && entry.term() >= located.term()) {
            return false;
        }
        String fate = reached && commitAt(entry.index()).entry().equals(entry) ? "committed" : "lost";
        scheduler.count("unknown outcome, " + fate);
        scheduler.trace(
                "log", "entry " + entry.index() + " of term " + entry.term() + " with an unknown outcome is " + fate);
        return true;
    }

    private Commit commitOf(Entry entry) {
        Commit commit = commitAt(entry.index());
        if (commit.entry().term() != entry.term()) {
            throw new AssertionError("the simulated log has committed two entries at index " + entry.index());
        }
        return commit;
    }

    private Commit commitAt(long index) {
        return commits.get(Math.toIntExact(index - start.index() - 1));
    }

    private EntryOutcome execute(RegistryState state, Entry entry) {
        try {
            return EntryOutcome.of(
                    state,
                    EntryCodec.locateCommands(
                            clusterId, RaftGroupConfig.GROUP, entry.data().asReadOnlyByteBuffer()));
        } catch (MalformedEntryException | UnsupportedFeatureLevelException | IOException e) {
            throw new AssertionError("log entry " + entry.index() + " cannot be read", e);
        }
    }
}
