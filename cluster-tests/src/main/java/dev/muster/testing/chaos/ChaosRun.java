// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

import static org.awaitility.Awaitility.await;

import dev.muster.client.EventQuery;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.client.StateHash;
import dev.muster.testing.StateHashes;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.check.EventLogCheck;
import dev.muster.testing.check.FalseHealth;
import dev.muster.testing.check.IssuedNumbers;
import dev.muster.testing.check.LeaseTimes;
import dev.muster.testing.check.Linearizability;
import dev.muster.testing.check.LockHolders;
import dev.muster.testing.check.RevisionOrder;
import dev.muster.testing.check.Violation;
import dev.muster.testing.check.WatchedLists;
import dev.muster.testing.history.Change;
import dev.muster.testing.history.Fault;
import dev.muster.testing.history.History;
import dev.muster.testing.history.ObservedList;
import dev.muster.testing.history.Operation;
import dev.muster.testing.history.Operation.Kind;
import dev.muster.testing.history.Operation.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs clients while it injects faults into the cluster. The seed determines the faults and actions, their targets and durations,
 * and the requests of each client. The interleaving of the calls differs from run to run. Not thread-safe.
 */
public final class ChaosRun {
    private static final AtomicInteger RUNS = new AtomicInteger();
    private static final int SERVICES = 3;
    private static final int WRITERS = 4;
    private static final int TAKERS = 2;
    private static final int KEYSPACES = 12;
    private static final int LOCK_CLIENTS = 4;
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(500);
    /** A client connects to another node after a third of this time without an answer. */
    private static final Duration SESSION_TTL = Duration.ofSeconds(9);

    private static final Duration BETWEEN_CALLS = Duration.ofMillis(10);
    private static final Duration BETWEEN_SETS = Duration.ofMillis(60);
    private static final int CALLS_BETWEEN_FAULTS = 60;
    private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration WATCH_TIMEOUT = Duration.ofSeconds(20);

    private final int number = RUNS.incrementAndGet();
    private final TestCluster cluster;
    private final long seed;
    private final History history = new History();
    private final ClientThreads clients = new ClientThreads();
    private final List<String> keyspaces;
    private final List<ContendedInstance> targets;

    private final Liveness liveness = new Liveness(history);
    private final List<Step> steps = new ArrayList<>();
    /** The times at which the cluster served again after a majority had restarted. */
    private final List<Long> majorityRestarts = new ArrayList<>();

    private boolean checked;

    /** Creates a run. The cluster needs a network with fault injection. */
    public ChaosRun(TestCluster cluster, long seed) {
        this.cluster = cluster;
        this.seed = seed;
        this.keyspaces = IntStream.range(0, KEYSPACES)
                .mapToObj(i -> uniqueName("chaos-" + i))
                .toList();
        this.targets = services().stream().map(ContendedInstance::new).toList();
    }

    /** Returns a name that is unique to this run. */
    public String uniqueName(String what) {
        return what + "-" + number;
    }

    /** Returns the services that the clients change. */
    public List<String> services() {
        return IntStream.range(0, SERVICES)
                .mapToObj(i -> uniqueName("chaos-" + i))
                .toList();
    }

    /** Returns the history, to which further clients can add. */
    public History history() {
        return history;
    }

    /** Returns the threads of the clients, to which further clients can be added. */
    public ClientThreads clients() {
        return clients;
    }

    /** Starts the clients. */
    public void start() {
        MusterClient creator = cluster.client();
        keyspaces.forEach(keyspace -> creator.keyspaces().create(KeyspaceSpec.of(keyspace)));
        for (int i = 0; i < WRITERS; i++) {
            InstanceClient writer = instanceClient("writer-" + i, endpoints(i), false);
            clients.add("writer-" + i, BETWEEN_CALLS, writer::call);
        }
        for (TestNode node : cluster.nodes()) {
            String name = "reader-" + node;
            InstanceClient reader = instanceClient(
                    name, new String[] {cluster.network().clientPort(node).endpoint()}, true);
            clients.add(name, BETWEEN_CALLS, reader::call);
        }
        for (int i = 0; i < TAKERS; i++) {
            String name = "taker-" + i;
            KeySetClient taker = new KeySetClient(name, client(name, endpoints(i)), keyspaces, history, random(name));
            clients.add(name, BETWEEN_SETS, taker::take);
        }
        for (int i = 0; i < LOCK_CLIENTS; i++) {
            String name = "locker-" + i;
            MusterClient client = client(name, endpoints(i));
            LockClient locker = new LockClient(name, client, uniqueName("lock"), history, random(name));
            clients.add(name, BETWEEN_CALLS, locker::lock);
        }
        for (int i = 0; i < SERVICES; i++) {
            watch("watch-" + i, targets.get(i).service(), endpoints(i));
        }
    }

    /**
     * Executes the steps of the schedule until the time has ended.
     *
     * @param completesRound whether the first round runs to its end even after that time
     */
    public void injectFaults(Schedule schedule, boolean completesRound, Duration time) {
        Random random = random("faults");
        StepRunner runner = new StepRunner(cluster, history, clients, liveness);
        Deque<Step> round = new ArrayDeque<>(schedule.round(random));
        int minSteps = completesRound ? round.size() : 1;
        long end = System.nanoTime() + time.toNanos();
        while (steps.size() < minSteps || System.nanoTime() - end < 0) {
            if (round.isEmpty()) {
                round.addAll(schedule.round(random));
            }
            awaitProgress();
            Step step = round.remove();
            Fault fault = runner.run(step, random);
            steps.add(step);
            if (step.restartsMajority(cluster.nodes().size())) {
                majorityRestarts.add(fault.healed());
            }
        }
        awaitProgress();
    }

    /** Stops the clients, checks the history, and returns all violations. */
    public List<Violation> check(Duration leaseGrace) {
        // A history without two holders of the lock would pass its check, too.
        await("two clients have held the lock")
                .atMost(PROGRESS_TIMEOUT)
                .until(() -> history.locks().size() >= 2);
        clients.stop();
        cluster.heal();
        // Wait until the cluster has executed the writes that clients retried after the last fault.
        StateHash finalState = StateHashes.awaitQuiet(cluster);
        List<Change> log = log();
        awaitWatches(log, finalState.position().revision());
        List<Violation> violations =
                new ArrayList<>(Linearizability.check(history.operations(), Linearizability.STEPS));
        violations.addAll(liveness.violations());
        violations.addAll(FalseHealth.of(history.operations()).check(history.statuses()));
        violations.addAll(RevisionOrder.check(history.operations()));
        violations.addAll(EventLogCheck.check(history.operations(), log));
        violations.addAll(WatchedLists.check(
                history.observedLists(), log, finalState.position().revision()));
        violations.addAll(LeaseTimes.check(history.leases(), history.faults(), majorityRestarts, leaseGrace));
        violations.addAll(LockHolders.check(history.locks()));
        MusterClient auditor = cluster.client();
        keyspaces.forEach(keyspace -> violations.addAll(
                IssuedNumbers.check(history.operations(), auditor.keyspaces().ledger(keyspace))));
        checked = true;
        return violations;
    }

    /** Returns a summary in one line. A run without a check has not passed. */
    public String summary(List<Violation> violations) {
        Map<String, Long> faults = history.faults().stream()
                .collect(Collectors.groupingBy(Fault::kind, TreeMap::new, Collectors.counting()));
        String broken = Stream.of(Violation.Guarantee.values())
                .filter(guarantee -> !guarantee.needsSimulation())
                .map(guarantee -> guarantee.title() + "="
                        + violations.stream()
                                .filter(violation -> violation.guarantee() == guarantee)
                                .count())
                .collect(Collectors.joining(" "));
        return "chaos seed=" + seed + " nodes=" + cluster.nodes().size() + " tls="
                + (cluster.tls().isPresent() ? 1 : 0) + " faults="
                + history.faults().size() + " " + faults + " " + describeSteps() + " acked=" + history.count(Outcome.OK)
                + " writes="
                + acknowledged().filter(Operation::isWrite).count() + " numbers="
                + acknowledged()
                        .filter(operation -> operation.kind() == Kind.TAKE)
                        .mapToLong(operation -> Long.parseLong(operation.argument()))
                        .sum()
                + " judged="
                + (history.count(Outcome.CONFLICT) + history.count(Outcome.ABSENT)) + " refused="
                + history.count(Outcome.REFUSED) + " unknown=" + history.count(Outcome.UNKNOWN) + " lists="
                + history.observedLists().size() + " leases=" + history.leases().size() + " grants="
                + history.locks().size() + " " + broken
                + (checked && violations.isEmpty() ? " PASS" : " FAIL");
    }

    /** Counts the actions of the operator, the idle and the long steps, and the answers to which the check of false health applied. */
    private String describeSteps() {
        Map<String, Long> actions = steps.stream()
                .flatMap(step -> step.action().stream())
                .collect(Collectors.groupingBy(OperatorAction::title, TreeMap::new, Collectors.counting()));
        FalseHealth health = FalseHealth.of(history.operations());
        return "actions=" + actions.values().stream().mapToLong(Long::longValue).sum() + " " + actions
                + " idle=" + steps.stream().filter(Step::isIdle).count()
                + " held="
                + steps.stream()
                        .filter(step -> step.length().equals(Schedule.LONG_FAULT))
                        .count()
                + " health-checks="
                + history.statuses().stream().filter(health::appliesTo).count()
                + " max-pause-ms=" + liveness.longestPause().toMillis();
    }

    private Stream<Operation> acknowledged() {
        return history.operations().stream().filter(operation -> operation.outcome() == Outcome.OK);
    }

    /** Waits until the cluster serves again, so that clients make progress between two faults. */
    private void awaitProgress() {
        long enough = history.count(Outcome.OK) + CALLS_BETWEEN_FAULTS;
        await("the clients make progress").atMost(PROGRESS_TIMEOUT).until(() -> history.count(Outcome.OK) >= enough);
    }

    private InstanceClient instanceClient(String name, String[] endpoints, boolean readsOnly) {
        return new InstanceClient(name, client(name, endpoints), targets, history, random(name), readsOnly);
    }

    private MusterClient client(String name, String[] endpoints) {
        return cluster.clientOf(builder -> builder.endpoints(endpoints)
                .clientName(name)
                .sessionTtl(SESSION_TTL)
                .requestTimeout(SHORT_TIMEOUT));
    }

    /** Returns the addresses of all nodes, rotated by this number. */
    private String[] endpoints(int first) {
        List<String> all = new ArrayList<>(List.of(cluster.network().endpoints()));
        Collections.rotate(all, first);
        return all.toArray(String[]::new);
    }

    /** Returns an independent random generator for one purpose. */
    private Random random(String purpose) {
        return new Random(seed ^ ((long) purpose.hashCode() << Integer.SIZE));
    }

    private void watch(String name, String service, String[] endpoints) {
        ServiceView view = client(name, endpoints).view(service);
        var _ = view.onChange(list -> history.add(toObservedList(name, list)));
    }

    private static ObservedList toObservedList(String name, ServiceSnapshot list) {
        return new ObservedList(
                name,
                list.service(),
                list.position().revision(),
                list.all().stream()
                        .collect(Collectors.toMap(
                                ServiceInstance::id,
                                instance -> instance.listing().modifyRevision())),
                System.nanoTime());
    }

    /** Returns all changes of the services from the event log. */
    private List<Change> log() {
        MusterClient auditor = cluster.client();
        return targets.stream()
                .flatMap(target -> auditor.events().list(EventQuery.all().service(target.service())))
                .flatMap(event -> Change.of(event).stream())
                .toList();
    }

    /** Gives the watches time to catch up. The check reports watches that do not. */
    private void awaitWatches(List<Change> log, long revision) {
        long end = System.nanoTime() + WATCH_TIMEOUT.toNanos();
        await("the watches have caught up, or time is over")
                .atMost(WATCH_TIMEOUT.multipliedBy(2))
                .ignoreException(MusterException.class)
                .until(() -> System.nanoTime() > end
                        || WatchedLists.check(history.observedLists(), log, revision)
                                .isEmpty());
    }
}
