// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import dev.muster.core.RegistryState;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.RestartNotice;
import dev.muster.server.leadership.StepDownReason;
import dev.muster.v1.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A wrapper of a replica. A test can delay its read barriers, script the results of its commands and make calls throw.
 */
public final class ScriptedReplica implements Replica {
    private final Replica real;
    private final List<Command> submitted = new ArrayList<>();
    private final List<CompletableFuture<Void>> heldBarriers = new ArrayList<>();
    private final Queue<CompletableFuture<Result>> scriptedResults = new ArrayDeque<>();
    private List<Peer> members = List.of();
    private volatile Optional<String> notReady = Optional.empty();
    private Optional<Progress> progress = Optional.empty();
    private Set<String> silentMembers = Set.of();
    private boolean holdBarriers;
    private boolean confirmsLate;
    private int throwingCalls;
    private int barriers;
    private long termAtStart;
    private final List<RestartNotice> notices = new ArrayList<>();

    public ScriptedReplica(Replica real) {
        this.real = real;
    }

    /** Delays all barriers until {@link #releaseBarriers}. */
    public void holdBarriers() {
        holdBarriers = true;
    }

    /** Completes all delayed barriers and stops delaying new ones. */
    public void releaseBarriers() {
        holdBarriers = false;
        List<CompletableFuture<Void>> held = List.copyOf(heldBarriers);
        heldBarriers.clear();
        held.forEach(barrier -> barrier.complete(null));
    }

    /** Returns this future for the next submitted command, which does not reach the real replica. */
    public void answerNextSubmit(CompletableFuture<Result> answer) {
        scriptedResults.add(answer);
    }

    /** Makes the replica report that it is not ready. Does not notify its listeners. */
    public void losesReadiness(String reason) {
        notReady = Optional.of(reason);
    }

    /** Ends the effect of {@link #losesReadiness}. */
    public void regainsReadiness() {
        notReady = Optional.empty();
    }

    /** Replaces the log indexes of the real replica by these. */
    public void progress(Progress scripted) {
        progress = Optional.of(scripted);
    }

    /** Replaces the members of the real replica by these. */
    public void members(List<Peer> members) {
        this.members = members;
    }

    /** Sets the members that do not answer. */
    public void silentMembers(String... names) {
        silentMembers = Set.of(names);
    }

    /** Sets the answer of {@link #confirmsLate}. */
    public void confirmLate(boolean isLate) {
        confirmsLate = isLate;
    }

    @Override
    public boolean confirmsLate() {
        return confirmsLate;
    }

    /** Makes the next calls of state, submit or linearize throw. */
    public void throwNext(int calls) {
        throwingCalls = calls;
    }

    public List<Command> submitted() {
        return submitted;
    }

    /** Lets the replica look like a process that has started with this term on its disk. */
    public void startedIn(long term) {
        termAtStart = term;
    }

    /** What the replica has told other members. */
    public List<RestartNotice> notices() {
        return notices;
    }

    @Override
    public long termAtStart() {
        return termAtStart;
    }

    @Override
    public void tellMembers(RestartNotice notice) {
        notices.add(notice);
    }

    public int barriers() {
        return barriers;
    }

    @Override
    public String node() {
        return real.node();
    }

    @Override
    public RegistryState state() {
        maybeThrow();
        return real.state();
    }

    @Override
    public StateAtLogPosition located() {
        maybeThrow();
        return real.located();
    }

    @Override
    public Leadership leadership() {
        return real.leadership();
    }

    @Override
    public Optional<String> notReady() {
        return notReady.or(real::notReady);
    }

    @Override
    public CompletableFuture<Result> submit(Command command) {
        maybeThrow();
        submitted.add(command);
        CompletableFuture<Result> scripted = scriptedResults.poll();
        return scripted == null ? real.submit(command) : scripted;
    }

    @Override
    public CompletableFuture<Void> linearize() {
        return confirmLeadership();
    }

    @Override
    public CompletableFuture<Void> confirmLeadership() {
        maybeThrow();
        barriers++;
        if (!holdBarriers) {
            return real.confirmLeadership();
        }
        CompletableFuture<Void> barrier = new CompletableFuture<>();
        heldBarriers.add(barrier);
        return barrier;
    }

    @Override
    public CompletableFuture<Void> awaitRevision(long revision) {
        return real.awaitRevision(revision);
    }

    @Override
    public void addListener(ReplicaListener listener) {
        real.addListener(listener);
    }

    @Override
    public Progress progress() {
        return progress.orElseGet(real::progress);
    }

    @Override
    public List<Peer> members() {
        return members.isEmpty() ? real.members() : members;
    }

    @Override
    public CompletableFuture<List<Peer>> answeringMembers() {
        return CompletableFuture.completedFuture(members().stream()
                .filter(member -> !silentMembers.contains(member.node()))
                .toList());
    }

    @Override
    public CompletableFuture<Void> changeMembers(List<Peer> expected, List<Peer> target) {
        members = target;
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String node, StepDownReason reason) {
        return real.transferLeadership(node, reason);
    }

    @Override
    public CompletableFuture<SnapshotTaken> takeSnapshot() {
        return real.takeSnapshot();
    }

    @Override
    public void close() {
        real.close();
    }

    private void maybeThrow() {
        if (throwingCalls > 0) {
            throwingCalls--;
            throw new IllegalStateException("scripted defect");
        }
    }
}
