// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import dev.muster.server.leadership.Evidence;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Checks that this node writes to its disk and answers requests. A running process with open ports may do neither. Such
 * a failure is a gray failure (Huang et al., "Gray Failure: The Achilles' Heel of Cloud-Scale Systems", 2017). The node
 * then reports itself as degraded and unfit to lead until the checks pass again. Confined to one thread.
 *
 * <p>The check has a file of its own, because an idle cluster writes nothing to its log. The node goes on voting and
 * does not end: a restart repairs no disk.
 *
 * <p>A healthy follower calls its own client port only every five seconds. So a node without clients can need 5 s
 * longer to notice that its own port fails.
 *
 * <p>The client port counts as failed only if it neither serves clients nor answers the node itself.
 */
final class SelfProbe {
    /** The operations of the node that this probe needs. */
    interface Node {
        /** Marks the node as degraded for this reason; removes the mark if the reason is empty. */
        void setDegraded(Optional<String> reason);

        /** Writes the text to the log of this node and to the event log of the cluster. */
        void report(String text);
    }

    private final List<HealthCheck> checks;
    private final Node node;
    private final Consumer<Optional<Evidence>> evidence;
    private Optional<String> degraded = Optional.empty();

    SelfProbe(List<HealthCheck> checks, Node node, Consumer<Optional<Evidence>> evidence) {
        this.checks = List.copyOf(checks);
        this.node = node;
        this.evidence = evidence;
    }

    /** Runs all checks once and reacts to the results. */
    void run() {
        checks.forEach(HealthCheck::run);
        if (degraded.isEmpty()) {
            checks.stream()
                    .filter(HealthCheck::isFailing)
                    .findFirst()
                    .ifPresent(failing -> becomeDegraded(failing.problem()));
        } else if (checks.stream().allMatch(HealthCheck::isStable)) {
            degraded = Optional.empty();
            node.setDegraded(Optional.empty());
            node.report("HOST_GREY is over: the node answers, and its disk writes");
        }
        evidence.accept(degraded.map(Evidence::of));
    }

    private void becomeDegraded(String problem) {
        degraded = Optional.of(problem);
        node.setDegraded(Optional.of(problem));
        node.report("HOST_GREY: " + problem + "; this node leads only if no other member can");
    }
}
