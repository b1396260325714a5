// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.founding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.internal.v1.IdentifyResponse;
import dev.muster.internal.v1.JoinRequest;
import dev.muster.server.replica.Peer;
import dev.muster.server.storage.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class RemovalDetectorTest {
    private static final List<Peer> PEERS =
            List.of(new Peer("n1", "", "h1:2", "h1:1"), new Peer("n2", "", "h2:2", "h2:1"));

    private final Identity old = new Identity("n1", "old", "c", "cluster", Identity.Phase.MEMBER, List.of(), 0);
    private final List<String> asked = new ArrayList<>();
    private final List<String> removals = new ArrayList<>();
    private List<Peer> members = List.of(new Peer("n1", "old", "", ""));

    @Test
    void leaderThatKnowsAnotherDiskOfThisNameReplacedThisOne() {
        check(answer(true, "cluster", "new"));
        assertThat(removals)
                .containsExactly("the cluster has replaced this disk (storage id old) of node n1 by another one (new)");
    }

    @Test
    void nodeWasRemovedWhenTheLeaderAndItsOwnLogSaySo() {
        IdentifyResponse withoutIt =
                answer(true, "cluster", "old").toBuilder().removeMembers(0).build();
        check(withoutIt);
        assertThat(removals).as("the answer of a partitioned former leader").isEmpty();

        members = List.of(new Peer("n2", "s2", "h2:2", "h2:1"));
        check(withoutIt);
        assertThat(removals).containsExactly("the cluster has removed node n1");
    }

    @Test
    void onlyTheLeaderOfTheSameClusterIsBelieved() {
        check(answer(false, "cluster", "new"));
        check(answer(true, "other", "new"));
        assertThat(removals).isEmpty();
    }

    @Test
    void membersThatTheConfigurationLacksAreAskedToo() {
        members = List.of(new Peer("n4", "s4", "h4:2", "h4:1"));

        check(answer(false, "cluster", "old"));

        assertThat(asked).containsExactly("h2:1", "h4:1");
    }

    @Test
    void memberStays() {
        check(answer(true, "cluster", "old"));
        assertThat(removals).isEmpty();
    }

    private void check(IdentifyResponse answer) {
        PeerDiscovery discovery = new PeerDiscovery() {
            @Override
            public CompletableFuture<IdentifyResponse> identify(String address, IdentifyRequest request) {
                asked.add(address);
                return CompletableFuture.completedFuture(answer);
            }

            @Override
            public CompletableFuture<Void> join(String address, JoinRequest request) {
                return CompletableFuture.completedFuture(null);
            }
        };
        new RemovalDetector(old, PEERS, discovery, () -> members, removals::add).check();
    }

    private static IdentifyResponse answer(boolean leads, String cluster, String storageIdOfNodeOne) {
        return IdentifyResponse.newBuilder()
                .setNode("n2")
                .setClusterId(cluster)
                .setLeads(leads)
                .addMembers(
                        dev.muster.internal.v1.Peer.newBuilder().setNode("n1").setStorageId(storageIdOfNodeOne))
                .addMembers(
                        dev.muster.internal.v1.Peer.newBuilder().setNode("n2").setStorageId("s2"))
                .build();
    }
}
