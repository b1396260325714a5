// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.core.Limits;
import dev.muster.core.Registry;
import dev.muster.core.RegistryState;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.internal.v1.IdentifyResponse;
import dev.muster.internal.v1.JoinRequest;
import dev.muster.internal.v1.Stamp;
import dev.muster.internal.v1.TermStarted;
import dev.muster.server.config.ExitCode;
import dev.muster.server.founding.PeerDiscovery;
import dev.muster.server.founding.StandbySite;
import dev.muster.server.raft.Fatal;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.SingleReplica;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.Identity.Phase;
import dev.muster.server.storage.StorageException;
import dev.muster.server.task.FakeEventLoop;
import dev.muster.v1.Header;
import dev.muster.v1.StatusResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StandbyCheckTest {
    @TempDir
    private Path root;

    private final List<String> ends = new ArrayList<>();
    private DataFolder folder;
    /** The epoch that the standby site serves; 0 while it does not answer. */
    private long standbyEpoch;

    private long standbyRevision;

    @BeforeEach
    void open() {
        folder = DataFolder.open(root, "n1", "orders", new Random(1));
        folder.updateIdentity("first", Phase.MEMBER, List.of());
    }

    @AfterEach
    void close() {
        folder.close();
    }

    @Test
    void nodeDoesNotStartAfterTheStandbySiteHasTakenOver() {
        check().beforeStart();
        standbyEpoch = 1;
        check().beforeStart();
        standbyEpoch = 2;

        assertThatThrownBy(() -> check().beforeStart())
                .isInstanceOfSatisfying(
                        StorageException.class,
                        refused -> assertThat(ExitCode.of(refused.kind())).isEqualTo(ExitCode.DATA_UNUSABLE))
                .hasMessageContainingAll(
                        "the standby site has taken over cluster orders: node b1 at b1:7440 serves it in epoch 2",
                        "muster recover FILE --data " + root,
                        "empty the folder");
    }

    @Test
    void runningNodeEndsWithinTenSeconds() {
        FakeEventLoop loop = new FakeEventLoop();
        try (SingleReplica replica =
                SingleReplica.start(new Peer("n1", "s1", "", ""), genesis("first"), () -> 1, Runnable::run)) {
            check().repeat(loop, replica, (cause, message, failure) -> ends.add(cause + " " + message));
            loop.advance(Duration.ofMinutes(1));
            assertThat(ends).isEmpty();

            standbyEpoch = 2;
            loop.advance(Duration.ofSeconds(10));

            assertThat(ends)
                    .singleElement()
                    .asString()
                    .startsWith(Fatal.Cause.REPLACED + " the standby site has taken");
            assertThat(loop.failures()).isEmpty();
        }
    }

    /** A replica applies its log only when there is a leader. The other nodes of the site may have ended already. */
    @Test
    void nodeThatLacksTheStateOfItsClusterEndsToo() {
        FakeEventLoop loop = new FakeEventLoop();
        try (SingleReplica replica =
                SingleReplica.start(new Peer("n1", "s1", "", ""), genesis("not-first"), () -> 1, Runnable::run)) {
            check().repeat(loop, replica, (cause, message, failure) -> ends.add(cause + " " + message));
            standbyEpoch = 1;
            loop.advance(Duration.ofSeconds(10));
            assertThat(ends).isEmpty();

            standbyEpoch = 2;
            loop.advance(Duration.ofSeconds(10));

            assertThat(ends).singleElement().asString().contains("is from epoch 1");
        }
    }

    @Test
    void ofTwoRestoresOfOneDayTheEarlierOneEnds() throws IOException {
        long noon = Instant.parse("2026-03-01T12:00:00Z").toEpochMilli();
        RegistryState backup = startTerm(RegistryState.empty(), "lost", noon - 1);
        RegistryState own = startTerm(backup, "first", noon);
        try (OutputStream out = Files.newOutputStream(folder.snapshotFolder().resolve("snapshot.1_1"))) {
            SnapshotCodec.write(own, new SnapshotCodec.Position("registry", 1, 1), out);
        }
        standbyEpoch = own.epochOrdinal();
        standbyRevision = own.revision() - 1_000;
        check().beforeStart();

        standbyRevision = startTerm(backup, "second", noon + 5_000).revision();

        assertThatThrownBy(() -> check().beforeStart()).hasMessageContaining("is from an earlier restore of that day");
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

    private StandbyCheck check() {
        PeerDiscovery discovery = new PeerDiscovery() {
            @Override
            public CompletableFuture<IdentifyResponse> identify(String address, IdentifyRequest request) {
                return CompletableFuture.completedFuture(IdentifyResponse.newBuilder()
                        .setClusterName("orders")
                        .addMembers(dev.muster.internal.v1.Peer.getDefaultInstance())
                        .build());
            }

            @Override
            public CompletableFuture<Void> join(String address, JoinRequest request) {
                throw new UnsupportedOperationException();
            }
        };
        return new StandbyCheck(
                folder,
                folder.identity(),
                new StandbySite(folder.identity(), List.of("b1:7440"), discovery, address -> status()));
    }

    private CompletableFuture<StatusResponse> status() {
        return standbyEpoch == 0
                ? CompletableFuture.failedFuture(new IllegalStateException("connection refused"))
                : CompletableFuture.completedFuture(StatusResponse.newBuilder()
                        .setNode("b1")
                        .setClusterId("second")
                        .setHeader(Header.newBuilder()
                                .setEpochOrdinal(standbyEpoch)
                                .setRevision(standbyRevision))
                        .build());
    }
}
