// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.leadership;

import dev.muster.server.leadership.Member.Contact;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Real controllers in virtual time, above a model of Raft and of the detectors. Wherever the model has a choice, it chooses against the
 * policy: detectors recommend faulty members first, and faulty members win elections. The node n1 leads first.
 */
final class ModelCluster {
    /** The time that a leader needs to notice a fault that shows only while it leads. */
    private static final int DETECTION_SECONDS = 2;

    /** The time until a new leader has heard the fitness of the others. */
    private static final int GOSSIP_SECONDS = 1;

    /**
     * A fault of a node, or an order that the node gets when it leads.
     *
     * @param isHidden whether a follower cannot notice the fault
     * @param period the fault is present for so many seconds, and then absent as long; 0 if it lasts
     */
    record Fault(StepDownReason reason, int node, boolean isHidden, int period) {}

    /**
     * How the pings and the transfers work.
     *
     * @param fitnessAge the age in seconds of the fitness that a leader knows
     * @param mute the nodes that replicate, but whose fitness no leader learns
     * @param transferSeconds the time until a transfer succeeds or fails
     * @param failingTransfers how many of the first transfers fail
     */
    record Conditions(int fitnessAge, Set<Integer> mute, int transferSeconds, int failingTransfers) {
        static final Conditions IDEAL = new Conditions(0, Set.of(), 0, 0);
    }

    /** A transfer that has begun. Writes pause until its end. */
    record Attempt(long second, int node, boolean isForced) {}

    private record Transfer(long end, Runnable finish) {}

    /** The end of a term. */
    record Change(long second, int node, boolean isForced) {}

    final List<Change> changes = new ArrayList<>();
    final List<Attempt> attempts = new ArrayList<>();
    final List<String> reports = new ArrayList<>();

    private final List<Fault> faults;
    private final Conditions conditions;
    private final List<Node> nodes;
    private final Queue<Transfer> transfers = new ArrayDeque<>();
    private final List<Fault> obeyed = new ArrayList<>();
    private @Nullable Node leader;
    private long term = 1;
    private long second;
    private long lastChange;
    private boolean wasCongestedAtElection;
    private boolean isForced;

    ModelCluster(int size, List<Fault> faults) {
        this(size, faults, Conditions.IDEAL);
    }

    ModelCluster(int size, List<Fault> faults, Conditions conditions) {
        this.faults = faults;
        this.conditions = conditions;
        this.nodes = IntStream.rangeClosed(1, size).mapToObj(Node::new).toList();
        this.leader = nodes.get(0);
    }

    void runFor(Duration time) {
        long end = second + time.toSeconds();
        while (second < end) {
            second += second - lastChange < 10 || !transfers.isEmpty() ? 1 : 5;
            finishDueTransfers();
            if (leader == null) {
                elect();
            }
            faults.forEach(fault -> nodes.get(fault.node - 1).detect(fault));
            if (conditions.fitnessAge > 0) {
                nodes.forEach(Node::recordFitness);
            }
        }
    }

    private void finishDueTransfers() {
        while (!transfers.isEmpty() && transfers.element().end <= second) {
            transfers.remove().finish.run();
        }
    }

    /** The worst harm of the faults of the leader. Without a leader, nothing is served. */
    Harm harm() {
        Node present = leader;
        return present == null
                ? Harm.STOPS_SERVICE
                : faults.stream()
                        .filter(fault -> fault.node == present.number && isPresent(fault))
                        .map(fault -> fault.reason.harm())
                        .max(Comparator.naturalOrder())
                        .orElse(Harm.NONE);
    }

    boolean hasHealthyLeader() {
        return leader != null && !leader.isFaulty();
    }

    /** Whether the present leader could be replaced by a healthy node. */
    boolean canElectAHealthyNode() {
        Node present = leader;
        return present != null
                && nodes.stream().anyMatch(node -> !node.isFaulty())
                && (!present.has(StepDownReason.STALLED_COMMITS) || present.othersElect(node -> true))
                && (!present.has(StepDownReason.CONGESTION) || present.othersHaveBetterLinks());
    }

    private void elect() {
        if (2 * nodes.stream().filter(Node::isConnected).count() > nodes.size()) {
            faultyFirst(node -> node.isConnected() && !node.controller.abstains()).stream()
                    .findFirst()
                    .ifPresent(this::lead);
        }
    }

    private void lead(Node winner) {
        leader = winner;
        term++;
        lastChange = second;
    }

    private List<Node> faultyFirst(Predicate<Node> filter) {
        return nodes.stream()
                .filter(filter)
                .sorted(Comparator.comparing(node -> !node.isFaulty()))
                .toList();
    }

    private boolean isPresent(Fault fault) {
        return !obeyed.contains(fault) && (fault.period == 0 || second / fault.period % 2 == 0);
    }

    private final class Node implements LeadershipController.Raft {
        private final int number;
        private final String name;
        private final LeadershipController controller;
        private final NavigableMap<Long, Fitness> fitnessBySecond = new TreeMap<>();

        Node(int number) {
            this.number = number;
            this.name = "n" + number;
            this.controller = new LeadershipController(
                    name,
                    this,
                    electionTimeout(),
                    () -> Duration.ofSeconds(second).toNanos(),
                    report -> reports.add(second + " s, " + name + ": " + report));
        }

        void detect(Fault fault) {
            boolean leads = this == leader;
            boolean hasLed = leads && second - lastChange >= DETECTION_SECONDS;
            isForced = fault.reason.firstBackoff().isZero();
            if (!isForced) {
                boolean shows = isPresent(fault) && (hasLed || !fault.isHidden);
                controller.observe(fault.reason, shows ? evidence(fault.reason) : Optional.empty());
            } else if (hasLed && isPresent(fault)) {
                obey(fault);
            }
        }

        /** A damaged log and an order cause one step-down. The operator chooses the worst successor. */
        private void obey(Fault fault) {
            if (fault.reason == StepDownReason.LOST_QUORUM) {
                controller.stepDown(fault.reason, "partitioned");
                return;
            }
            obeyed.add(fault);
            String worst = names(node -> true).stream().findFirst().orElse("");
            var _ = controller.handOver(
                    fault.reason, "", node -> fault.reason != StepDownReason.OPERATOR || node.equals(worst));
        }

        private Optional<Evidence> evidence(StepDownReason fault) {
            return switch (fault) {
                case STALLED_COMMITS ->
                    Optional.of(Evidence.of("stalled", names(node -> othersElect(any -> true)), "no majority"));
                case CONGESTION ->
                    Optional.of(Evidence.of("congested", names(node -> othersHaveBetterLinks()), "no better links")
                            .inherited(wasCongestedAtElection));
                case UNREACHABLE_PORT -> Optional.of(Evidence.of("blocked", names(node -> true), "no port answers"));
                case SLOW_DISK ->
                    Optional.of(names(node -> !node.shows(fault)))
                            .filter(faster -> !faster.isEmpty())
                            .map(faster -> Evidence.of("slow", faster, "no faster disk"));
                default -> Optional.of(Evidence.of(fault.label()));
            };
        }

        private List<String> names(Predicate<Node> filter) {
            return faultyFirst(node -> node != this && node.isConnected() && filter.test(node)).stream()
                    .map(node -> node.name)
                    .toList();
        }

        boolean othersElect(Predicate<Node> votes) {
            return 2 * names(votes).size() > nodes.size();
        }

        boolean othersHaveBetterLinks() {
            return othersElect(node -> !node.shows(StepDownReason.CONGESTION));
        }

        boolean has(StepDownReason reason) {
            return hasFault(fault -> fault.reason == reason && isPresent(fault));
        }

        private boolean shows(StepDownReason reason) {
            return hasFault(fault -> fault.reason == reason && isPresent(fault) && !fault.isHidden);
        }

        boolean isFaulty() {
            return hasFault(fault -> !obeyed.contains(fault) && fault.reason.harm() != Harm.NONE);
        }

        private boolean hasFault(Predicate<Fault> filter) {
            for (Fault fault : faults) {
                if (fault.node == number && filter.test(fault)) {
                    return true;
                }
            }
            return false;
        }

        boolean isConnected() {
            return !has(StepDownReason.LOST_QUORUM);
        }

        @Override
        public OptionalLong leadingTerm() {
            return this == leader ? OptionalLong.of(term) : OptionalLong.empty();
        }

        @Override
        public List<Member> others() {
            return nodes.stream()
                    .filter(node -> node != this)
                    .map(node -> isConnected() && node.isConnected()
                            ? node.asFollower()
                            : new Member(node.name, Contact.SILENT, Fitness.FIT, 0))
                    .toList();
        }

        /** As in {@code RatisLeader}, an unknown fitness counts as fit, and one of an earlier term shows no readiness. */
        private Member asFollower() {
            if (conditions.mute.contains(number)) {
                return new Member(name, Contact.ANSWERS, Fitness.FIT, 0);
            }
            long told = second - conditions.fitnessAge;
            Fitness fitness = conditions.fitnessAge == 0
                    ? controller.fitness()
                    : Optional.ofNullable(fitnessBySecond.floorEntry(told))
                            .map(Map.Entry::getValue)
                            .orElse(Fitness.FIT);
            return new Member(name, told - lastChange > GOSSIP_SECONDS ? Contact.READY : Contact.ANSWERS, fitness, 0);
        }

        void recordFitness() {
            fitnessBySecond.put(second, controller.fitness());
        }

        @Override
        public Duration electionTimeout() {
            return Duration.ofSeconds(1);
        }

        @Override
        public CompletableFuture<Void> transferTo(List<String> successors) {
            Attempt attempt = new Attempt(second, number, isForced);
            attempts.add(attempt);
            boolean fails = attempts.size() <= conditions.failingTransfers;
            OptionalLong begunIn = leadingTerm();
            CompletableFuture<Void> result = new CompletableFuture<>();
            transfers.add(new Transfer(second + conditions.transferSeconds, () -> {
                if (!fails && leadingTerm().equals(begunIn) && handOver(successors, attempt)) {
                    result.complete(null);
                } else {
                    result.completeExceptionally(new IllegalStateException("no other node could take over"));
                }
            }));
            finishDueTransfers();
            return result;
        }

        /** Returns whether a successor leads. */
        private boolean handOver(List<String> successors, Attempt attempt) {
            Optional<Node> successor = successors.stream()
                    .flatMap(wanted -> nodes.stream().filter(node -> node.name.equals(wanted)))
                    .filter(node -> isConnected() && node.isConnected() && !node.controller.abstains())
                    .findFirst();
            if (successor.isEmpty() || has(StepDownReason.STALLED_COMMITS)) {
                return false;
            }
            end(attempt.isForced);
            lead(successor.get());
            return true;
        }

        @Override
        public void stepDown(List<String> abstainers) {
            nodes.stream()
                    .filter(node -> abstainers.contains(node.name))
                    .forEach(node -> node.controller.onAskedToAbstain());
            end(isForced);
        }

        private void end(boolean forced) {
            changes.add(new Change(second, number, forced));
            wasCongestedAtElection = has(StepDownReason.CONGESTION);
            leader = null;
            lastChange = second;
        }
    }
}
