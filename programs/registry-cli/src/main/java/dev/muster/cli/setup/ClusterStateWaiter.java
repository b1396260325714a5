// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.setup;

import dev.muster.client.Member;
import dev.muster.client.MusterException;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Polls the nodes until the cluster reaches an expected state. It polls within one JVM, because a script that repeats
 * {@code muster status} would start a JVM each time. Reports the unmet conditions at intervals and at the end. Single-threaded.
 */
final class ClusterStateWaiter {
    private static final long POLL_MILLIS = 100;
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(20);

    private final Supplier<List<NodeAnswer<NodeStatus>>> nodes;
    private final Set<String> members;
    private final Consumer<String> report;

    /**
     * Expects exactly these members.
     *
     * @param nodes asks the nodes for their status
     * @param report receives each line about what is missing
     */
    ClusterStateWaiter(Supplier<List<NodeAnswer<NodeStatus>>> nodes, List<String> members, Consumer<String> report) {
        this.nodes = nodes;
        this.members = new TreeSet<>(members);
        this.report = report;
    }

    /**
     * Waits until all nodes that are asked are healthy, and the members are the expected ones. Returns false if that is
     * not the case within this time.
     */
    boolean awaitHealthy(Duration timeout) throws InterruptedException {
        return await(timeout, () -> {
            List<NodeAnswer<NodeStatus>> answers = nodes.get();
            return Stream.concat(problems(answers), memberProblems(answers)).toList();
        });
    }

    /**
     * Waits until the cluster serves also without this node: a majority of the members is healthy, not counting the
     * node. Of two members, the other one must be healthy. All healthy nodes must report the expected members, because
     * with more members, a majority is larger. Returns false if that is not the case within this time.
     */
    boolean awaitSpare(String node, Duration timeout) throws InterruptedException {
        int expected = Math.min(members.size() / 2 + 1, members.size() - 1);
        return await(timeout, () -> {
            List<NodeAnswer<NodeStatus>> answers = nodes.get();
            List<NodeAnswer<NodeStatus>> others = answers.stream()
                    .filter(answer -> !answer.answer()
                            .filter(status -> status.node().equals(node))
                            .isPresent())
                    .toList();
            int healthy = healthy(others).size();
            if (healthy >= expected) {
                return memberProblems(healthy(answers)).toList();
            }
            List<String> problems = new ArrayList<>(problems(others).toList());
            problems.add("without " + node + ", " + healthy + " of " + members.size() + " members serve (expected: "
                    + expected + ")");
            return problems;
        });
    }

    private boolean await(Duration timeout, Supplier<List<String>> check) throws InterruptedException {
        long start = System.nanoTime();
        long reported = start;
        List<String> problems = check.get();
        while (!problems.isEmpty()) {
            long now = System.nanoTime();
            boolean expired = now - start > timeout.toNanos();
            if (expired || now - reported > REPORT_INTERVAL.toNanos()) {
                report.accept((expired ? "" : "waiting: ") + String.join("; ", problems));
                reported = now;
            }
            if (expired) {
                return false;
            }
            Thread.sleep(POLL_MILLIS);
            problems = check.get();
        }
        return true;
    }

    private static List<NodeAnswer<NodeStatus>> healthy(List<NodeAnswer<NodeStatus>> answers) {
        return answers.stream()
                .filter(answer -> problems(answer, answers).findAny().isEmpty())
                .toList();
    }

    private static Stream<String> problems(List<NodeAnswer<NodeStatus>> answers) {
        return answers.stream().flatMap(answer -> problems(answer, answers));
    }

    /** Returns the problems of one node. Similar to {@code muster status}, but ignores refused writes and differing cluster ids. */
    private static Stream<String> problems(NodeAnswer<NodeStatus> answer, List<NodeAnswer<NodeStatus>> all) {
        if (answer.answer().isEmpty()) {
            String reason = answer.failure().map(MusterException::detail).orElse("");
            return Stream.of(answer.endpoint() + " does not answer: " + reason);
        }
        NodeStatus status = answer.answer().get();
        List<String> problems = new ArrayList<>();
        if (!status.ready()) {
            problems.add(
                    status.node() + " does not serve" + (status.notReady().isEmpty() ? "" : ": " + status.notReady()));
        }
        if (!status.grey().isEmpty()) {
            problems.add(status.node() + " is grey: " + status.grey());
        }
        if (status.leader().isEmpty()) {
            problems.add(status.node() + " knows no leader");
        }
        Set<String> answering = all.stream()
                .flatMap(each -> each.answer().stream())
                .map(NodeStatus::node)
                .collect(Collectors.toSet());
        status.unreachablePorts().stream()
                .filter(port -> answering.contains(port.node()))
                .forEach(
                        port -> problems.add(status.node() + " cannot reach " + port.node() + " at " + port.address()));
        return problems.stream();
    }

    /** Reports nodes whose members differ from the expected ones. Skips nodes that report no members. */
    private Stream<String> memberProblems(List<NodeAnswer<NodeStatus>> answers) {
        return answers.stream()
                .flatMap(answer -> answer.answer().stream())
                .filter(status -> !status.members().isEmpty() && !names(status).equals(members))
                .map(status -> status.node() + " has the members " + String.join(", ", names(status)) + " (expected: "
                        + String.join(", ", members) + ")");
    }

    private static Set<String> names(NodeStatus status) {
        return status.members().stream().map(Member::node).collect(Collectors.toCollection(TreeSet::new));
    }
}
