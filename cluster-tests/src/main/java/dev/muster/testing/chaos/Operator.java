// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

import static org.awaitility.Awaitility.await;

import dev.muster.client.ClusterAdmin;
import dev.muster.client.JoinStep;
import dev.muster.client.MusterException;
import dev.muster.support.Verdict;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.awaitility.core.ConditionFactory;

/**
 * Executes the actions of an operator, through the faulty network and with the default timeout of the commands. A command may fail during
 * a fault. Each change of the members is completed afterwards, so that the next fault meets the whole cluster. Thread-safe.
 */
final class Operator {
    private static final int NO_MEMBER = 77;
    private static final Duration COMPLETION_TIMEOUT = Duration.ofSeconds(60);

    private final TestCluster cluster;
    private final ClusterAdmin admin;
    private final AtomicInteger backups = new AtomicInteger();

    /**
     * An action that is ready to run.
     *
     * @param command takes the target of the fault, or an empty text before the fault, and returns what has happened
     * @param completion runs after the fault has ended
     */
    record Task(Function<String, String> command, Runnable completion) {
        private static Task of(Function<String, String> command) {
            return new Task(command, () -> {});
        }

        /** Runs the command, and describes its result. */
        String run(String target) {
            try {
                return command.apply(target);
            } catch (MusterException e) {
                return "failed with " + e.reason() + ": " + e.getMessage();
            }
        }
    }

    Operator(TestCluster cluster) {
        this.cluster = cluster;
        this.admin = cluster.clientOf(builder ->
                        builder.endpoints(cluster.network().endpoints()).clientName("operator"))
                .cluster();
    }

    /** Draws the node that the action concerns, and does what has to precede the fault. All nodes must serve. */
    Task prepare(OperatorAction action, Random random) {
        List<TestNode> nodes = cluster.nodes();
        int index = random.nextInt(nodes.size());
        TestNode node = nodes.get(index);
        return switch (action) {
            case TRANSFER_TO_DEAD, TRANSFER_TO_FROZEN -> Task.of(this::transferInVain);
            case TRANSFER_TO_LAGGING -> Task.of(target -> admin.transferLeadership(target) + " leads");
            case TRANSFER_TO_ANY -> Task.of(target -> admin.transferLeadership() + " leads");
            case ADD_MEMBER -> prepareAddition(node);
            case REMOVE_MEMBER -> prepareRemoval(node);
            case SNAPSHOT ->
                Task.of(target -> node + " wrote "
                        + admin.takeSnapshot(cluster.network().clientPort(node).endpoint()));
            case BACKUP ->
                Task.of(target -> "saved "
                        + cluster.backUp("backup-" + backups.incrementAndGet()).getFileName());
            case RESTART ->
                Task.of(target -> restart(node.name().equals(target) ? nodes.get((index + 1) % nodes.size()) : node));
        };
    }

    /** Transfers the leadership to a node that cannot take it, so that a success is a false answer. */
    private String transferInVain(String target) {
        String leader = admin.transferLeadership(target);
        throw new Verdict(
                "the transfer to " + target + " succeeded, with the leader " + leader + " (expected: an error)");
    }

    /** Returns when the node answers again. The fault may keep it from serving. */
    private static String restart(TestNode node) {
        int code = node.stop().code();
        node.start();
        node.status();
        return node + " stopped with " + code;
    }

    private Task prepareAddition(TestNode node) {
        remove(node);
        node.start();
        node.status();
        return new Task(target -> node + " is " + admin.addMember(node.name()), () -> add(node));
    }

    private Task prepareRemoval(TestNode node) {
        node.allowExit(() -> {});
        return new Task(
                target -> {
                    admin.removeMember(node.name());
                    return node + " was removed";
                },
                () -> {
                    remove(node);
                    node.start();
                    add(node);
                });
    }

    /** Removes a running node, which has to exit, and deletes its data. */
    private void remove(TestNode node) {
        repeatedly(node + " is removed").untilAsserted(() -> admin.removeMember(node.name()));
        int code = node.awaitExit(COMPLETION_TIMEOUT).code();
        if (code != NO_MEMBER) {
            throw new Verdict("the removed node " + node + " exited with " + code + " (expected: " + NO_MEMBER + ")");
        }
        node.wipe();
    }

    private void add(TestNode node) {
        repeatedly(node + " is a member").until(() -> admin.addMember(node.name()) == JoinStep.MEMBER);
    }

    /** Repeats a command as an operator does: it is refused until enough members answer again. */
    private ConditionFactory repeatedly(String goal) {
        return await(goal + ", see " + cluster.folder())
                .atMost(COMPLETION_TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .ignoreException(MusterException.class);
    }
}
