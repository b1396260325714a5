// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.metrics.Probes.Check;
import dev.muster.server.replica.Replica.Progress;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.ScriptedReplica;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LivenessAndReadinessTest {
    private final NodeHealth health = new NodeHealth();
    private final ScriptedReplica replica = new ScriptedReplica(Replicas.inline());
    private boolean started = true;
    private final LivenessAndReadiness probes =
            new LivenessAndReadiness(health, () -> started ? Optional.of(replica) : Optional.empty());

    @Test
    void memberIsReadyWhileItServes() {
        assertReady(true, "node node-1 leads");

        replica.losesReadiness("it has not heard the leader for 12 s");
        assertReady(false, "it has not heard the leader for 12 s");
        assertThat(probes.live()).allMatch(Check::passed);
    }

    /** Until a peer answers, an empty node cannot know whether it founds a cluster or replaces a member of one. */
    @Test
    void emptyNodeIsNotReadyBeforeItServes() {
        started = false;
        assertReady(false, "the node is starting");

        started = true;
        replica.progress(new Progress(0, 0, 0));
        replica.losesReadiness("it knows no leader");
        assertReady(false, "it knows no leader");
    }

    @Test
    void restartedNodeIsNotReadyWithoutALeader() {
        started = false;
        assertReady(false, "the node is starting");

        started = true;
        replica.progress(new Progress(0, 7, 0));
        replica.losesReadiness("it knows no leader");
        assertReady(false, "it knows no leader");
    }

    @Test
    void newNodeOfAnExistingClusterIsNotReadyBeforeItIsAMember() {
        health.setMember(false);
        replica.progress(new Progress(0, 0, 0));
        assertReady(false, "it is not a member yet");
    }

    @Test
    void degradedNodeIsNotReady() {
        health.setDegraded(Optional.of("the disk has taken no write for 5 s"));
        assertThat(probes.ready()).contains(new Check("health", false, "the disk has taken no write for 5 s"));
    }

    private void assertReady(boolean ready, String text) {
        assertThat(probes.ready()).contains(new Check("cluster", ready, text));
    }
}
