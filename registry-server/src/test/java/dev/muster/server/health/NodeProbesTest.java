// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.metrics.Probes.Check;
import dev.muster.server.replica.Replica.Progress;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.ScriptedReplica;
import dev.muster.server.storage.Identity;
import dev.muster.server.storage.Identity.Phase;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class NodeProbesTest {
    private final NodeHealth health = new NodeHealth();
    private final ScriptedReplica replica = new ScriptedReplica(Replicas.inline());
    private Phase phase = Phase.MEMBER;
    private boolean started = true;
    private NodeProbes probes = probes(true);

    @Test
    void memberIsReadyWhileItServes() {
        assertReady(true, "node node-1 leads");

        replica.losesReadiness("it has not heard the leader for 12 s");
        assertReady(false, "it has not heard the leader for 12 s");
        assertThat(probes.live()).allMatch(Check::passed);
    }

    @Test
    void nodesOfANewClusterAreReadyBeforeTheyHaveALeader() {
        started = false;
        phase = Phase.FORMATTED;
        assertReady(true, "the node waits for its peers to found a cluster");

        started = true;
        phase = Phase.MEMBER;
        replica.progress(new Progress(0, 0, 0));
        replica.losesReadiness("it knows no leader");
        assertReady(true, "the new cluster has not elected a leader yet");
    }

    @Test
    void newNodeWithoutPeersIsNotReadyBeforeItLeads() {
        probes = probes(false);
        started = false;
        phase = Phase.FORMATTED;
        assertReady(false, "the node is starting");

        started = true;
        phase = Phase.MEMBER;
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
        phase = Phase.JOINING;
        health.setMember(false);
        replica.progress(new Progress(0, 0, 0));
        assertReady(false, "it is not a member yet");
    }

    @Test
    void degradedNodeIsNotReady() {
        health.setDegraded(Optional.of("the disk has taken no write for 5 s"));
        assertThat(probes.ready()).contains(new Check("health", false, "the disk has taken no write for 5 s"));
    }

    private NodeProbes probes(boolean hasPeers) {
        return new NodeProbes(
                health,
                hasPeers,
                () -> new Identity("node-1", "disk-1", "test", "", phase, List.of()),
                () -> started ? Optional.of(replica) : Optional.empty());
    }

    private void assertReady(boolean ready, String text) {
        assertThat(probes.ready()).contains(new Check("cluster", ready, text));
    }
}
