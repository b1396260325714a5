// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.Registry;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.internal.v1.IdentifyResponse;
import dev.muster.internal.v1.JoinRequest;
import dev.muster.internal.v1.Stamp;
import dev.muster.internal.v1.TermStarted;
import dev.muster.server.founding.PeerDiscovery;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.SingleReplica;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.Identity.Phase;
import dev.muster.server.task.FakeEventLoop;
import dev.muster.v1.Header;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.StatusResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A site of three nodes in virtual time. */
final class StandbyCheckTest {
    private static final List<Peer> MEMBERS = Stream.of("n1", "n2", "n3")
            .map(name -> new Peer(name, "", "", name))
            .toList();
    private static final String TAKEN_OVER = "the standby site has taken over cluster orders: node b1 at b1:7440";

    @TempDir
    private Path root;

    private final FakeEventLoop loop = new FakeEventLoop();
    private final Map<String, Node> running = new HashMap<>();
    private final List<String> log = new ArrayList<>();

    /** The nodes that the standby site answers. */
    private final Set<String> connected = new HashSet<>();

    private long standbyEpoch = 2;
    private long standbyRevision;
    private String standbyName = "orders";

    @AfterEach
    void endAll() {
        List.copyOf(running.values()).forEach(Node::end);
        assertThat(loop.failures()).isEmpty();
    }

    @Test
    void nodeNeverStartsAgainAfterTheStandbySiteHasTakenOver() {
        connected.add("n1");
        Node node = new Node("n1");
        loop.advance(Duration.ofSeconds(10));
        assertThat(node.last).contains(TAKEN_OVER + " serves it in epoch 2", "muster recover FILE --data " + root);

        connected.clear();
        node = new Node("n1");
        loop.advance(Duration.ofSeconds(10));

        assertThat(node.last).contains(TAKEN_OVER);
        assertThat(node.hasServed).isFalse();
    }

    @Test
    void oneRunningNodeThatSeesTheSuccessorEndsAll() {
        List<Node> nodes = startAll();
        loop.advance(Duration.ofMinutes(1));
        assertThat(nodes).allMatch(node -> node.serves);
        assertThat(log).anyMatch(line -> line.contains("cannot know whether it was replaced"));

        connected.add("n2");
        loop.advance(Duration.ofSeconds(10));

        assertThat(nodes).allMatch(node -> !node.serves && node.last.contains(TAKEN_OVER));
    }

    @Test
    void nodesThatWereDownLearnItFromOneThatStartsLater() {
        connected.add("n1");
        Node first = new Node("n1");
        loop.advance(Duration.ofSeconds(10));
        assertThat(first.last).contains(TAKEN_OVER);
        connected.clear();

        List<Node> others = List.of(new Node("n2"), new Node("n3"));
        loop.advance(Duration.ofSeconds(8));
        first = new Node("n1");
        loop.advance(Duration.ofSeconds(11));

        assertThat(others).allMatch(node -> !node.hasServed && node.last.contains(TAKEN_OVER));
        assertThat(first.hasServed).isFalse();
    }

    @Test
    void memberThatStaysDownDelaysOnlyASiteWithoutALeader() {
        Node first = new Node("n1");
        loop.advance(Duration.ofSeconds(10));
        assertThat(first.serves).isTrue();

        first.leads = true;
        Node second = new Node("n2");
        loop.run();

        assertThat(second.serves).isTrue();
    }

    @Test
    void findingOfAnotherClusterIsIgnored() {
        Node node = startAll().get(0);

        node.succession.hear(IdentifyRequest.newBuilder()
                .setNode("n2")
                .setClusterId("other")
                .setReplaced(TAKEN_OVER)
                .build());
        loop.advance(Duration.ofSeconds(10));

        assertThat(node.serves).isTrue();
    }

    @Test
    void doubtsAreWarningsAsLongAsTheyLast() {
        Node node = startAll().get(0);
        assertThat(node.check.warnings()).singleElement().asString().contains("no backup follows this cluster");
        node.follow();
        assertThat(node.check.warnings()).isEmpty();

        connected.add("n1");
        standbyEpoch = 1;
        loop.advance(Duration.ofMinutes(1));
        assertThat(node.check.warnings()).singleElement().asString().contains("at b1:7440", "is not later");
        assertThat(log).containsOnlyOnce(node.check.warnings().get(0));

        standbyEpoch = 2;
        standbyName = "muster";
        loop.advance(Duration.ofSeconds(10));
        assertThat(node.check.warnings()).singleElement().asString().contains("cluster muster (expected: orders)");

        connected.clear();
        loop.advance(Duration.ofSeconds(10));
        assertThat(node.check.warnings()).isEmpty();
        assertThat(node.serves).isTrue();
    }

    /** A replica applies its log only when there is a leader. The other nodes of the site may have ended already. */
    @Test
    void nodeThatLacksTheStateOfItsClusterEndsToo() {
        Node node = new Node("n1");
        node.stateOf = "not-first";
        loop.advance(Duration.ofSeconds(10));
        assertThat(node.serves).isTrue();

        connected.add("n1");
        loop.advance(Duration.ofSeconds(10));
        assertThat(node.serves).isFalse();
        loop.advance(Duration.ofSeconds(3));

        assertThat(node.last).contains("is from epoch 1");
    }

    @Test
    void ofTwoRestoresOfOneDayTheEarlierOneEnds() throws IOException {
        long noon = Instant.parse("2026-03-01T12:00:00Z").toEpochMilli();
        RegistryState backup = startTerm(RegistryState.empty(), "lost", noon - 1);
        RegistryState own = startTerm(backup, "first", noon);
        Path snapshots = Files.createDirectories(root.resolve("n1/snapshots"));
        try (OutputStream out = Files.newOutputStream(snapshots.resolve("snapshot.1_1"))) {
            SnapshotCodec.write(own, new SnapshotCodec.Position("registry", 1, 1), out);
        }
        connected.add("n1");
        standbyEpoch = own.epochOrdinal();
        standbyRevision = own.revision() - 1_000;
        Node node = new Node("n1");
        node.stateOf = "not-first";
        loop.advance(Duration.ofSeconds(10));
        assertThat(node.serves).isTrue();

        standbyRevision = startTerm(backup, "second", noon + 5_000).revision();
        loop.advance(Duration.ofSeconds(13));

        assertThat(node.last).contains("is from an earlier restore of that day");
    }

    private List<Node> startAll() {
        List<Node> nodes = MEMBERS.stream().map(peer -> new Node(peer.node())).toList();
        loop.run();
        return nodes;
    }

    private static RegistryState startTerm(RegistryState state, String clusterId, long timeMillis) {
        Command started = Command.newBuilder()
                .setStamp(Stamp.newBuilder().setTerm(1).setTimeMillis(timeMillis))
                .setTermStarted(TermStarted.newBuilder().setNode("n1").setGenesis(genesis(clusterId)))
                .build();
        return Registry.apply(state, started).state();
    }

    private static Genesis genesis(String clusterId) {
        return Genesis.newBuilder()
                .setClusterId(clusterId)
                .setEpochId(7)
                .setEpochOrdinal(1)
                .setFeatureLevel(Limits.FEATURE_LEVEL)
                .setSettings(Limits.defaultSettings())
                .build();
    }

    /** One start of a node. It is its own network. */
    private final class Node implements PeerDiscovery {
        private final String name;
        private final DataFolder folder;
        private final TakeoverRecord succession;
        private final StandbyCheck check;
        private @Nullable SingleReplica replica;
        private String stateOf = "first";
        private boolean leads;
        private boolean serves;
        private boolean hasServed;

        /** The message with which the node has ended. */
        private String last = "";

        Node(String name) {
            this.name = name;
            folder = DataFolder.open(root.resolve(name), name, "orders", new Random(1));
            folder.updateIdentity("first", Phase.MEMBER);
            succession = new TakeoverRecord(folder, this);
            StandbySite site =
                    new StandbySite(folder.identity(), List.of("b1:7440"), this::identify, address -> status());
            check = new StandbyCheck(folder, MEMBERS, site, succession, loop, log::add);
            running.put(name, this);
            var _ = check.beforeStart().thenAccept(refusal -> refusal.ifPresentOrElse(this::end, this::serve));
        }

        private void serve() {
            serves = true;
            hasServed = true;
            replica = SingleReplica.start(new Peer(name, "s1", "", ""), genesis(stateOf), () -> 1, Runnable::run);
            check.repeat(replica, () -> serves = false, this::end);
        }

        void follow() {
            RegisterRequest.Builder request = Replicas.register("backup", "follower", 0).toBuilder();
            request.getInstanceBuilder().getKeyBuilder().setNamespace("muster");
            Replicas.done(
                    Objects.requireNonNull(replica),
                    Command.newBuilder().setRegister(RegistrationEncoder.of(request.build())));
        }

        private void end(String message) {
            last = message;
            end();
        }

        private void end() {
            running.remove(name);
            folder.close();
            if (replica != null) {
                replica.close();
            }
        }

        private CompletableFuture<Optional<StatusResponse>> status() {
            return CompletableFuture.completedFuture(Optional.of(StatusResponse.newBuilder()
                            .setNode("b1")
                            .setClusterId("second")
                            .setHeader(Header.newBuilder()
                                    .setEpochOrdinal(standbyEpoch)
                                    .setRevision(standbyRevision))
                            .build())
                    .filter(status -> connected.contains(name)));
        }

        @Override
        public CompletableFuture<IdentifyResponse> identify(String address, IdentifyRequest request) {
            if (address.equals("b1:7440")) {
                return CompletableFuture.completedFuture(IdentifyResponse.newBuilder()
                        .setClusterName(standbyName)
                        .addMembers(dev.muster.internal.v1.Peer.getDefaultInstance())
                        .build());
            }
            Node other = running.get(address);
            if (other == null) {
                return CompletableFuture.failedFuture(new IllegalStateException("connection refused"));
            }
            other.succession.hear(request);
            return CompletableFuture.completedFuture(IdentifyResponse.newBuilder()
                    .setNode(other.name)
                    .setClusterId("first")
                    .setLeads(other.leads)
                    .setReplaced(other.succession.finding().orElse(""))
                    .build());
        }

        @Override
        public CompletableFuture<Void> join(String address, JoinRequest request) {
            throw new UnsupportedOperationException();
        }
    }
}
