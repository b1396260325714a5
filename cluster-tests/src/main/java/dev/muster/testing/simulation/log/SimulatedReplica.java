// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.log;

import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.CommandResult;
import dev.muster.core.apply.EntryOutcome;
import dev.muster.internal.v1.Barrier;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.PortComplaint;
import dev.muster.internal.v1.RestartNotice;
import dev.muster.server.leadership.Evidence;
import dev.muster.server.leadership.Fitness;
import dev.muster.server.leadership.LeadershipController;
import dev.muster.server.leadership.Member;
import dev.muster.server.leadership.StepDownReason;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ProgressWaiters;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.replica.ReplicaListeners;
import dev.muster.server.replica.StateAtLogPosition;
import dev.muster.server.replica.TermStart;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Replica} of one process. It applies committed entries a little later than it learns of them, and on a follower now and
 * then much later. Not thread-safe.
 */
public final class SimulatedReplica implements Replica {
    private static final Duration APPLY_DELAY = Duration.ofMillis(1);
    /** A follower lags before one of so many rounds of applying. */
    private static final int ROUNDS_PER_LAG = 100;

    private static final Duration LONGEST_LAG = Duration.ofMillis(300);
    /** The time in which a process applies its log again. */
    private static final Duration LONGEST_REPLAY = Duration.ofMillis(100);
    /** A crash loses the commit of up to so many of the newest entries, because it is recorded only periodically. */
    private static final int MAX_FORGOTTEN_COMMITS = 3;

    private static final Duration TRANSFER_TIMEOUT = SimulatedLog.ELECTION_TIMEOUT_MAX.multipliedBy(2);
    private static final Duration CLOCK_INTERVAL = Duration.ofMillis(Limits.MAX_CLOCK_STEP_MILLIS / 6);

    private final SimulatedLog log;
    private final Host host;
    private final Scheduler scheduler;
    private final Disk disk;
    private final long termAtStart;
    private final RaftNode raft;
    private final LeadershipController controller;
    private final Proposals proposals;
    private final FollowerContact contact;
    private final ReplicaListeners listeners = new ReplicaListeners();
    private final ProgressWaiters revisions = new ProgressWaiters(this::ownRevision);
    private final ProgressWaiters indexes = new ProgressWaiters(() -> located().index());

    private StateAtLogPosition located;
    private Leadership leadership = Leadership.unknown(0);
    private CompletableFuture<Void> transfer = CompletableFuture.completedFuture(null);
    /** The entry after which this node starts its term; 0 if it was not elected. */
    private long electedIndex;

    private long lagsUntilNanos;
    private boolean appliesSoon;

    SimulatedReplica(SimulatedLog log, Host host, Disk disk, long termAtStart) {
        this.log = log;
        this.host = host;
        this.scheduler = host.scheduler();
        this.disk = disk;
        this.termAtStart = termAtStart;
        this.located = disk.snapshot().read();
        this.raft = new RaftNode(log, host, disk, new RaftListener());
        this.controller = new LeadershipController(
                host.name(),
                new SimulatedLeader(),
                SimulatedLog.ELECTION_TIMEOUT_MAX,
                host::nanoTime,
                report -> scheduler.trace(host.name(), "reports: " + report));
        this.proposals = new Proposals(log, raft);
        this.contact = new FollowerContact(host);
        this.lagsUntilNanos = host.nanoTime()
                + scheduler.between(Duration.ZERO, LONGEST_REPLAY).toNanos();
        disk.commitIndex =
                Math.max(located.index(), disk.commitIndex - scheduler.random().nextInt(MAX_FORGOTTEN_COMMITS + 1));
        if (located.index() > 1) {
            scheduler.count("start from a snapshot");
        }
        raft.start();
        applySoon();
        var _ = host.schedule(CLOCK_INTERVAL, this::advanceClock);
    }

    /** Applies no entry for this time. The node still votes and stores entries. */
    public void lag(Duration time) {
        scheduler.count("lagging replica");
        scheduler.trace(node(), "applies no entries for " + time.toMillis() + " ms");
        lagsUntilNanos = Math.max(lagsUntilNanos, host.nanoTime() + time.toNanos());
    }

    RaftNode raft() {
        return raft;
    }

    @Override
    public String node() {
        return host.name();
    }

    @Override
    public RegistryState state() {
        return located.state();
    }

    @Override
    public StateAtLogPosition located() {
        return located;
    }

    @Override
    public Leadership leadership() {
        return leadership;
    }

    @Override
    public boolean isElected() {
        return raft.isLeader();
    }

    @Override
    public Optional<String> notReady() {
        LeaderRole role = serving();
        if (role != null) {
            return role.isConfirmed() ? Optional.empty() : Optional.of("no majority confirms that it leads");
        }
        return leadership.leader().isEmpty() ? Optional.of("no leader is known") : contact.notReady();
    }

    @Override
    public CompletableFuture<Result> submit(Command command) {
        return submitAll(List.of(command)).get(0).thenApply(CommandResult::parsed);
    }

    @Override
    public List<CompletableFuture<CommandResult>> submitAll(List<Command> commands) {
        return leadership.leads()
                ? proposals.submit(commands)
                : commands.stream()
                        .map(command -> this.<CommandResult>notLeader())
                        .toList();
    }

    @Override
    public CompletableFuture<Void> linearize() {
        long committed = disk.commitIndex;
        return confirmLeadership().thenCompose(confirmed -> indexes.await(committed));
    }

    @Override
    public CompletableFuture<Void> confirmLeadership() {
        LeaderRole role = serving();
        return role == null ? notLeader() : role.barrier();
    }

    @Override
    public CompletableFuture<Void> awaitRevision(long revision) {
        return revisions.await(revision);
    }

    @Override
    public void addListener(ReplicaListener listener) {
        listeners.add(listener);
    }

    @Override
    public Progress progress() {
        return new Progress(located.index(), disk.commitIndex, disk.snapshot().index());
    }

    @Override
    public List<Peer> members() {
        return log.members();
    }

    @Override
    public CompletableFuture<List<Peer>> answeringMembers() {
        LeaderRole role = serving();
        return role == null
                ? notLeader()
                : role.barrier()
                        .thenApply(confirmed -> members().stream()
                                .filter(member -> role.hears(member.node()))
                                .toList());
    }

    @Override
    public void tellMembers(PortComplaint complaint) {
        raft.tellMembers(complaint);
    }

    @Override
    public void tellMembers(RestartNotice notice) {
        raft.tellMembers(notice);
    }

    @Override
    public long termAtStart() {
        return termAtStart;
    }

    @Override
    public CompletableFuture<Void> changeMembers(List<Peer> expected, List<Peer> target) {
        return failed(Reason.REASON_UNSUPPORTED, "the members of a simulated cluster do not change");
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String target, StepDownReason reason) {
        if (serving() == null) {
            return notLeader();
        }
        if (target.equals(node())) {
            return CompletableFuture.completedFuture(null);
        }
        Predicate<String> isTarget = name -> target.isEmpty() || name.equals(target);
        return otherNames().noneMatch(isTarget)
                ? failed(Reason.REASON_INVALID, "node: " + target + " (expected: another member)")
                : controller.handOver(reason, "", isTarget);
    }

    @Override
    public void observe(StepDownReason fault, Optional<Evidence> evidence) {
        controller.observe(fault, evidence);
    }

    @Override
    public Fitness fitness() {
        return controller.fitness();
    }

    private Stream<String> otherNames() {
        return members().stream().map(Peer::node).filter(member -> !member.equals(node()));
    }

    /** A leader knows the fitness of each member that it hears. A transfer tries only the best successor. */
    private final class SimulatedLeader implements LeadershipController.Raft {
        @Override
        public OptionalLong leadingTerm() {
            return raft.isLeader() ? OptionalLong.of(raft.term()) : OptionalLong.empty();
        }

        @Override
        public List<Member> others() {
            LeaderRole role = serving();
            return otherNames()
                    .map(name -> role != null && role.hears(name)
                            ? new Member(name, Member.Contact.READY, log.fitnessOf(name), 0)
                            : new Member(name, Member.Contact.SILENT, Fitness.FIT, 0))
                    .toList();
        }

        @Override
        public Duration electionTimeout() {
            return SimulatedLog.ELECTION_TIMEOUT_MAX;
        }

        @Override
        public CompletableFuture<Void> transferTo(List<String> successors) {
            LeaderRole role = serving();
            if (role == null) {
                return notLeader();
            }
            return transfer.isDone()
                    ? SimulatedReplica.this.transferTo(role, successors.get(0))
                    : failed(Reason.REASON_UNAVAILABLE, "another transfer runs");
        }

        @Override
        public void stepDown(List<String> abstainers) {
            raft.stepDown();
        }
    }

    private CompletableFuture<Void> transferTo(LeaderRole role, String successor) {
        scheduler.count("leadership transfer");
        scheduler.trace(node(), "transfers the leadership to " + successor);
        CompletableFuture<Void> attempt = new CompletableFuture<>();
        transfer = attempt;
        role.transferTo(successor);
        var _ = host.schedule(TRANSFER_TIMEOUT, () -> {
            role.transferTo("");
            attempt.completeExceptionally(
                    ReplicaException.of(Reason.REASON_UNAVAILABLE, successor + " did not take over"));
        });
        return attempt.copy();
    }

    /** Also deletes all entries that the snapshot covers, so a follower that lacks one of them receives the snapshot. */
    @Override
    public CompletableFuture<SnapshotTaken> takeSnapshot() {
        if (located.index() > disk.snapshot().index()) {
            disk.put(Snapshot.of(located));
            scheduler.count("snapshot taken");
            scheduler.trace(node(), "takes a snapshot at entry " + located.index());
        }
        Snapshot snapshot = disk.snapshot();
        StateAtLogPosition readBack = snapshot.read();
        log.committed().check(node(), readBack);
        return CompletableFuture.completedFuture(new SnapshotTaken(
                snapshot.index(), readBack.state().revision(), snapshot.data().size()));
    }

    /** Ends the process, after a transfer of the leadership if this node has it. */
    @Override
    public void close() {
        var _ = transferLeadership("", StepDownReason.SHUTDOWN)
                .whenComplete((transferred, failure) -> host.execute(host::kill));
    }

    /** The role of the leader, once the first command of its term is applied. */
    private @Nullable LeaderRole serving() {
        return leadership.leads() ? raft.role() : null;
    }

    /** The revisions of a backup do not count: the new epoch may begin below them. */
    private long ownRevision() {
        return state().clusterId().equals(log.clusterId()) ? state().revision() : 0;
    }

    private void advanceClock() {
        if (leadership.leads()) {
            var unusedResult = submit(Command.newBuilder()
                    .setBarrier(Barrier.getDefaultInstance())
                    .build());
        }
        var _ = host.schedule(CLOCK_INTERVAL, this::advanceClock);
    }

    private void applySoon() {
        if (!appliesSoon) {
            appliesSoon = true;
            if (!raft.isLeader() && scheduler.random().nextInt(ROUNDS_PER_LAG) == 0) {
                lag(scheduler.between(APPLY_DELAY, LONGEST_LAG));
            }
            var _ = host.schedule(scheduler.between(Duration.ZERO, APPLY_DELAY), this::applyCommitted);
        }
    }

    /** Applies one entry in each task, so that other tasks see the states between them. */
    private void applyCommitted() {
        if (host.nanoTime() < lagsUntilNanos) {
            var _ = host.schedule(Duration.ofNanos(lagsUntilNanos - host.nanoTime()), this::applyCommitted);
        } else if (located.index() >= disk.commitIndex) {
            appliesSoon = false;
        } else {
            if (located.index() < disk.snapshot().index()) {
                install(disk.snapshot());
            } else {
                apply(disk.entry(located.index() + 1));
            }
            host.execute(this::applyCommitted);
        }
    }

    private void install(Snapshot snapshot) {
        scheduler.count("snapshot installed");
        scheduler.trace(node(), "installs a snapshot: from entry " + located.index() + " to " + snapshot.index());
        publish(snapshot.read());
        onStateApplied();
    }

    private void apply(Entry entry) {
        if (entry.data().isEmpty()) {
            publish(new StateAtLogPosition(state(), entry.term(), entry.index()));
            if (entry.index() == electedIndex) {
                startTerm();
            }
            return;
        }
        EntryOutcome outcome = log.committed().apply(state(), entry);
        CommittedLog.announce(listeners, entry, state(), outcome);
        publish(new StateAtLogPosition(outcome.state(), entry.term(), entry.index()));
        proposals.onApplied(entry, outcome);
        onStateApplied();
    }

    private void publish(StateAtLogPosition next) {
        located = next;
        contact.update(next);
        indexes.onProgress(next.index());
    }

    private void onStateApplied() {
        revisions.onProgress(ownRevision());
        listeners.onApplied(state());
    }

    private void startTerm() {
        submitAtStart(raft.term(), TermStart.command(node(), log.genesis(), state(), 0, 0));
    }

    private void submitAtStart(long term, Command command) {
        var _ = proposals
                .submit(List.of(command))
                .get(0)
                .thenAccept(result -> host.execute(() -> onTermStarted(term, result)));
    }

    private void onTermStarted(long term, CommandResult result) {
        if (result.hasError()) {
            throw new AssertionError("the first command of term " + term + " failed: " + result.parsed());
        }
        if (raft.isLeader() && raft.term() == term) {
            TermStart.next(node(), log.genesis(), state()).ifPresentOrElse(next -> submitAtStart(term, next), () -> {
                scheduler.trace(node(), "leads term " + term);
                publish(new Leadership(true, term, node(), addressOf(node())));
            });
        }
    }

    private void publish(Leadership next) {
        leadership = next;
        listeners.onLeadership(next);
    }

    private String addressOf(String member) {
        return members().stream()
                .filter(peer -> peer.node().equals(member))
                .map(Peer::clientAddress)
                .findFirst()
                .orElse("");
    }

    private <T> CompletableFuture<T> notLeader() {
        return CompletableFuture.failedFuture(ReplicaException.notLeader(node(), leadership.leaderAddress()));
    }

    private static <T> CompletableFuture<T> failed(Reason reason, String message) {
        return CompletableFuture.failedFuture(ReplicaException.of(reason, message));
    }

    private final class RaftListener implements RaftNode.Listener {
        @Override
        public void onElected(long firstIndex) {
            electedIndex = firstIndex;
        }

        @Override
        public void onLeaderChanged() {
            electedIndex = 0;
            String leader = raft.leader();
            leadership = new Leadership(false, raft.term(), leader, addressOf(leader));
            proposals.abandon();
            listeners.onLeadership(leadership);
            if (!leader.isEmpty()) {
                transfer.complete(null);
            }
        }

        @Override
        public void onLeaderHeard(long commitIndex) {
            contact.onHeard(raft.term(), commitIndex);
            contact.update(located);
        }

        @Override
        public void onPortComplaint(PortComplaint complaint) {
            listeners.onPortComplaint(complaint);
        }

        @Override
        public void onRestartNotice(RestartNotice notice) {
            listeners.onRestartNotice(notice);
        }

        @Override
        public void onCommitted() {
            applySoon();
        }
    }
}
