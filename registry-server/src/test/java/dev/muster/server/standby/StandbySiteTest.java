// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.EpochPosition;
import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.internal.v1.IdentifyResponse;
import dev.muster.internal.v1.JoinRequest;
import dev.muster.internal.v1.Peer;
import dev.muster.server.founding.PeerDiscovery;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.standby.StandbySite.Answer;
import dev.muster.server.standby.StandbySite.Doubt;
import dev.muster.server.standby.StandbySite.OtherCluster;
import dev.muster.server.storage.Identity;
import dev.muster.v1.Header;
import dev.muster.v1.Reason;
import dev.muster.v1.StatusResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class StandbySiteTest {
    private static final Identity SELF = new Identity("n1", "s1", "orders", "old", Identity.Phase.MEMBER, List.of(), 0);

    private final Map<String, CompletableFuture<Optional<StatusResponse>>> status = new HashMap<>();
    private final Map<String, IdentifyResponse> identities = new HashMap<>();

    @Test
    void anotherClusterWithTheSameNameIsFoundAmongSilentNodes() {
        status.put("silent:1", new CompletableFuture<>());
        status.put("refused:1", CompletableFuture.completedFuture(Optional.empty()));
        answers("b1:1", "new", "orders", true);

        assertThat(find()).containsExactly(new OtherCluster("b1", "b1:1", new EpochPosition(2, 0)));
    }

    @Test
    void whateverElseAnswersIsADoubtUnlessItBelongsToThisCluster() {
        answers("same:1", "old", "orders", true);
        status.put(
                "tls:1",
                CompletableFuture.failedFuture(ReplicaException.of(Reason.REASON_UNAVAILABLE, "bad certificate")));
        answers("starting:1", "", "orders", true);
        answers("other:1", "new", "payments", true);
        answers("joining:1", "new", "orders", false);

        assertThat(find())
                .map(answer -> ((Doubt) answer).address())
                .containsExactlyInAnyOrder("tls:1", "starting:1", "other:1", "joining:1");
    }

    private void answers(String address, String clusterId, String clusterName, boolean member) {
        String node = address.substring(0, address.indexOf(':'));
        status.put(
                address,
                CompletableFuture.completedFuture(Optional.of(StatusResponse.newBuilder()
                        .setNode(node)
                        .setClusterId(clusterId)
                        .setHeader(Header.newBuilder().setEpochOrdinal(2))
                        .build())));
        IdentifyResponse.Builder identity = IdentifyResponse.newBuilder().setClusterName(clusterName);
        identities.put(
                address,
                member ? identity.addMembers(Peer.newBuilder().setNode(node)).build() : identity.build());
    }

    private List<Answer> find() {
        PeerDiscovery discovery = new PeerDiscovery() {
            @Override
            public CompletableFuture<IdentifyResponse> identify(String address, IdentifyRequest request) {
                return CompletableFuture.completedFuture(identities.get(address));
            }

            @Override
            public CompletableFuture<Void> join(String address, JoinRequest request) {
                throw new UnsupportedOperationException();
            }
        };
        return new StandbySite(SELF, List.copyOf(status.keySet()), discovery::identify, status::get)
                .ask(Duration.ofMillis(100))
                .join();
    }
}
