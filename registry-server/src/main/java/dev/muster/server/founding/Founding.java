// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.founding;

import dev.muster.core.Limits;
import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.internal.v1.IdentifyResponse;
import dev.muster.internal.v1.JoinRequest;
import dev.muster.reserved.FeatureLevels;
import dev.muster.server.replica.Failures;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.Identity;
import dev.muster.server.storage.StorageException;
import dev.muster.server.storage.StorageException.Kind;
import dev.muster.v1.Reason;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Bootstraps the cluster membership of a node: decides, before the node votes or serves clients, whether it founds a
 * new cluster with its peers or joins an existing one.
 *
 * <ul>
 *   <li>If the data folder belongs to a member of a cluster, the node continues as this member.
 *   <li>If all configured peers answer and none is a member, the nodes found a new cluster. Its id is a hash of all
 *       storage ids, so every founder computes the same id without further messages. Its feature level is the highest that all support.
 *   <li>If a peer is a member of a cluster that lists this storage id, this node is a founder too, but was stopped
 *       before it had recorded that. It continues as a member.
 *   <li>Otherwise the cluster exists and this data folder is new to it. The node asks for admission under its new
 *       storage id. It never votes under its old storage id, because it may have lost votes and log entries of that id.
 *   <li>A new cluster can start from a backup. All founders must have the same one.
 *   <li>With {@code bootstrap: off}, a node without a backup founds no cluster, and keeps its peers from doing so. It waits
 *       until a peer is a member.
 * </ul>
 *
 * If a peer does not answer and no other peer is a member, the node waits: that peer may have the data of the cluster.
 *
 * <p>Blocks the calling thread, which is the starting thread of the node.
 */
public final class Founding {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
    private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);
    private static final Duration REMINDER_INTERVAL = Duration.ofMinutes(10);

    private final DataFolder folder;
    private final Peer self;
    private final Map<String, Peer> configured;
    private final PeerDiscovery discovery;
    private final BootstrapSetting bootstrap;
    private final Consumer<String> progress;

    /**
     * Creates the bootstrap of this node.
     *
     * @param configured the members according to the configuration, this node included; their storage ids are ignored
     * @param progress receives messages for the operator
     */
    public Founding(
            DataFolder folder,
            List<Peer> configured,
            PeerDiscovery discovery,
            BootstrapSetting bootstrap,
            Consumer<String> progress) {
        this.bootstrap = bootstrap;
        this.folder = folder;
        this.discovery = discovery;
        this.progress = progress;
        this.configured = configured.stream()
                .collect(Collectors.toMap(Peer::node, peer -> peer, (a, b) -> a, LinkedHashMap::new));
        Identity identity = folder.identity();
        Peer own = this.configured.get(identity.node());
        if (own == null) {
            throw new IllegalArgumentException(
                    "node: " + identity.node() + " (expected: one of the peers " + this.configured.keySet() + ")");
        }
        this.self = new Peer(own.node(), identity.storageId(), own.raftAddress(), own.clientAddress());
    }

    /** This node with the storage id of its data folder. */
    public Peer self() {
        return self;
    }

    /**
     * The feature level at which the cluster begins if its state is still empty. It is the stored one, because a founder can be restarted
     * before the first term. It is also one at which this release serves, because another release may have stored it, or none.
     */
    public static int featureLevel(Identity identity) {
        return Math.clamp(identity.foundingLevel(), FeatureLevels.FLOOR, FeatureLevels.NEWEST);
    }

    /**
     * The cluster id that this node announces to its peers: the id in {@code identity}, or a placeholder if the node refuses to
     * found a cluster. Thread-safe.
     */
    public String announcedClusterId(Identity identity) {
        return refuses(identity) ? BootstrapSetting.REFUSAL : identity.clusterId();
    }

    private boolean refuses(Identity identity) {
        return !bootstrap.isOn()
                && identity.phase() == Identity.Phase.FORMATTED
                && folder.backupFingerprint().isEmpty();
    }

    /** Blocks until the cluster of this node is decided, and stores the decision durably. */
    public Identity decide() throws InterruptedException {
        ProgressMessages messages = new ProgressMessages();
        boolean refuses = refuses(folder.identity());
        if (refuses) {
            folder.markWaiting();
        }
        while (folder.identity().phase() == Identity.Phase.FORMATTED) {
            Map<String, IdentifyResponse> answers = identifyPeers();
            IdentifyResponse member = answers.values().stream()
                    .filter(answer -> answer.getMembersCount() > 0)
                    .findFirst()
                    .orElse(null);
            if (member != null) {
                joinClusterOf(member, answers);
                continue;
            }
            if (!refuses) {
                // A different backup ends the node. So a node that refuses to found a cluster skips this check, and
                // keeps running while the operator restores the backup node by node.
                checkBackups(answers);
            }
            if (!refuses && answers.size() == configured.size() - 1 && allEmpty(answers)) {
                foundCluster(answers);
            } else {
                explainWait(refuses, answers, messages);
                TimeUnit.MILLISECONDS.sleep(RETRY_INTERVAL.toMillis());
            }
        }
        bootstrap.onWait().accept("");
        return folder.identity();
    }

    private void explainWait(boolean refuses, Map<String, IdentifyResponse> answers, ProgressMessages messages) {
        List<String> silent = configured.values().stream()
                .filter(peer -> !peer.node().equals(self.node()) && !answers.containsKey(peer.node()))
                .map(peer -> peer.node() + " (" + peer.clientAddress() + ")")
                .toList();
        String reason = BootstrapSetting.explain(
                self.node(), refuses, !folder.backupFingerprint().isEmpty(), answers, silent);
        bootstrap.onWait().accept(reason);
        if (!reason.isEmpty()) {
            messages.waitingForOperator(reason);
        } else if (silent.isEmpty()) {
            messages.waiting("for a member of the cluster: every peer is still joining it");
        } else {
            messages.waiting("for " + String.join(", ", silent));
        }
    }

    /**
     * Whether no peer announces a cluster id. A peer that announces one without members is joining that cluster, or refuses to
     * found a cluster.
     */
    private static boolean allEmpty(Map<String, IdentifyResponse> answers) {
        return answers.values().stream()
                .allMatch(answer -> answer.getClusterId().isEmpty());
    }

    private Map<String, IdentifyResponse> identifyPeers() throws InterruptedException {
        IdentifyRequest request = IdentifyRequest.newBuilder()
                .setClusterName(folder.identity().clusterName())
                .setNode(self.node())
                .setStorageId(self.storageId())
                .build();
        Map<String, CompletableFuture<IdentifyResponse>> requests = new LinkedHashMap<>();
        for (Peer peer : configured.values()) {
            if (!peer.node().equals(self.node())) {
                requests.put(peer.node(), discovery.identify(peer.clientAddress(), request));
            }
        }
        Map<String, IdentifyResponse> answers = new LinkedHashMap<>();
        for (var entry : requests.entrySet()) {
            IdentifyResponse answer = answerOf(entry.getValue());
            if (answer != null) {
                checkAnswer(entry.getKey(), answer);
                answers.put(entry.getKey(), answer);
            }
        }
        return answers;
    }

    /** The response, or null if the request failed or timed out. */
    private static @Nullable IdentifyResponse answerOf(CompletableFuture<IdentifyResponse> request)
            throws InterruptedException {
        try {
            return request.get(IDENTIFY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return null;
        }
    }

    private void checkAnswer(String expectedNode, IdentifyResponse answer) {
        String clusterName = folder.identity().clusterName();
        Peer peer = configured.get(expectedNode);
        String address = peer == null ? "" : peer.clientAddress();
        if (!answer.getClusterName().equals(clusterName)) {
            throw new StorageException(
                    Kind.FOREIGN,
                    "peer " + address + " belongs to cluster " + answer.getClusterName() + ", this node to cluster "
                            + clusterName + "; correct `peers` or `cluster`");
        }
        if (!answer.getNode().equals(expectedNode)) {
            throw new StorageException(
                    Kind.FOREIGN,
                    "peer " + address + " is node " + answer.getNode() + ", not " + expectedNode + "; correct `peers`");
        }
    }

    private void joinClusterOf(IdentifyResponse member, Map<String, IdentifyResponse> answers) {
        if (member.getFeatureLevel() > Limits.FEATURE_LEVEL) {
            throw new StorageException(
                    Kind.NEWER,
                    "cluster " + member.getClusterName() + " is at feature level " + member.getFeatureLevel()
                            + ", this version supports level " + Limits.FEATURE_LEVEL
                            + "; install the version that the other nodes run; nothing was changed");
        }
        boolean founder = member.getMembersList().stream()
                .anyMatch(peer -> peer.getNode().equals(self.node())
                        && peer.getStorageId().equals(self.storageId()));
        if (founder) {
            List<Peer> founders =
                    member.getMembersList().stream().map(Founding::peer).toList();
            int level = member.getFeatureLevel() == 0 ? highestCommonLevel(answers) : member.getFeatureLevel();
            folder.recordFounding(member.getClusterId(), encode(founders), level);
        } else if (!folder.backupFingerprint().isEmpty()) {
            throw new StorageException(
                    Kind.FOREIGN,
                    "this node has a backup for a new cluster, but its peer " + member.getNode()
                            + " is a member of cluster " + member.getClusterName()
                            + "; stop that cluster, or empty this data folder to join it");
        } else {
            progress.accept("cluster " + member.getClusterName() + " exists; requesting admission as " + self.node()
                    + " with storage id " + self.storageId());
            folder.updateIdentity(member.getClusterId(), Identity.Phase.JOINING);
        }
    }

    private void foundCluster(Map<String, IdentifyResponse> answers) {
        List<Peer> founders = new ArrayList<>();
        for (Peer peer : configured.values()) {
            IdentifyResponse answer = answers.get(peer.node());
            founders.add(
                    answer == null
                            ? self
                            : new Peer(peer.node(), answer.getStorageId(), peer.raftAddress(), peer.clientAddress()));
        }
        founders.sort(Comparator.comparing(Peer::node));
        String seed = folder.identity().clusterName()
                + founders.stream()
                        .map(peer -> "/" + peer.node() + "-" + peer.storageId())
                        .collect(Collectors.joining());
        String clusterId =
                UUID.nameUUIDFromBytes(seed.getBytes(StandardCharsets.UTF_8)).toString();
        progress.accept("founding cluster " + folder.identity().clusterName() + " with "
                + founders.stream().map(Peer::node).collect(Collectors.joining(", ")));
        folder.recordFounding(clusterId, encode(founders), highestCommonLevel(answers));
    }

    /** The highest feature level that this node and the answering ones support. */
    private static int highestCommonLevel(Map<String, IdentifyResponse> answers) {
        return answers.values().stream()
                .mapToInt(answer -> Math.max(1, answer.getSupportedFeatureLevel()))
                .reduce(Limits.FEATURE_LEVEL, Math::min);
    }

    /**
     * Checks that all founders have the same backup, or none. Founders with different initial states would differ for
     * ever. The check runs on each single answer and does not wait for all peers, because other founders may have
     * failed the same check and ended.
     */
    private void checkBackups(Map<String, IdentifyResponse> answers) {
        String backup = folder.backupFingerprint();
        answers.forEach((node, answer) -> {
            if (answer.getClusterId().isEmpty() && !answer.getBackup().equals(backup)) {
                throw new StorageException(
                        Kind.UNUSABLE,
                        "the nodes start from different data: " + self.node() + " has "
                                + (backup.isEmpty() ? "no" : "a")
                                + " restored backup, and node " + node + " has "
                                + (answer.getBackup().isEmpty() ? "none" : backup.isEmpty() ? "one" : "another one")
                                + "; empty their data folders and restore the same backup into each of them, and start the same release");
            }
        });
    }

    /** The founders of the cluster, this node included; empty if this node joined later. */
    public static List<Peer> founders(Identity identity) {
        return identity.founders().stream().map(Founding::decode).toList();
    }

    /**
     * Requests admission to the cluster until the cluster has admitted this node. Does nothing if the node is a member.
     * The replica of this node has to run, because it catches up before the node becomes a member.
     *
     * @param votes whether the replica votes in elections. The node counts as a member only then, because the majority
     *     may depend on its vote.
     */
    public void join(BooleanSupplier votes) throws InterruptedException {
        Identity identity = folder.identity();
        if (identity.phase() != Identity.Phase.JOINING) {
            return;
        }
        JoinRequest request = JoinRequest.newBuilder()
                .setClusterId(identity.clusterId())
                .setPeer(dev.muster.internal.v1.Peer.newBuilder()
                        .setNode(self.node())
                        .setStorageId(self.storageId())
                        .setRaftAddress(self.raftAddress())
                        .setClientAddress(self.clientAddress()))
                .build();
        ProgressMessages messages = new ProgressMessages();
        while (!requestAdmission(request, messages) || !votes.getAsBoolean()) {
            TimeUnit.MILLISECONDS.sleep(RETRY_INTERVAL.toMillis());
        }
        folder.updateIdentity(identity.clusterId(), Identity.Phase.MEMBER);
        progress.accept("admitted as a member");
    }

    private boolean requestAdmission(JoinRequest request, ProgressMessages messages) throws InterruptedException {
        List<String> addresses = new ArrayList<>(configured.values().stream()
                .filter(peer -> !peer.node().equals(self.node()))
                .map(Peer::clientAddress)
                .toList());
        for (int i = 0; i < addresses.size() && i < 2 * configured.size(); i++) {
            try {
                discovery.join(addresses.get(i), request).get(JOIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                return true;
            } catch (ExecutionException e) {
                String leader = leaderNamedBy(e);
                if (!leader.isEmpty()
                        && !addresses.subList(i + 1, addresses.size()).contains(leader)) {
                    addresses.add(leader);
                }
                messages.waiting("for admission: " + Failures.unwrap(e).getMessage());
            } catch (TimeoutException e) {
                messages.waiting("for admission: " + addresses.get(i) + " does not answer");
            }
        }
        return false;
    }

    private static String leaderNamedBy(Throwable e) {
        return Failures.unwrap(e) instanceof ReplicaException refused
                        && refused.error().getReason() == Reason.REASON_NOT_LEADER
                ? refused.error().getLeader()
                : "";
    }

    private static Peer peer(dev.muster.internal.v1.Peer peer) {
        return new Peer(peer.getNode(), peer.getStorageId(), peer.getRaftAddress(), peer.getClientAddress());
    }

    private static List<String> encode(List<Peer> peers) {
        return peers.stream()
                .map(peer -> String.join(" ", peer.node(), peer.storageId(), peer.raftAddress(), peer.clientAddress()))
                .toList();
    }

    private static Peer decode(String encoded) {
        String[] parts = encoded.split(" ", -1);
        return new Peer(parts[0], parts[1], parts[2], parts[3]);
    }

    /** Reports periodically what the node is waiting for, the first time after one second. */
    private final class ProgressMessages {
        private long lastNanos = System.nanoTime()
                - PROGRESS_INTERVAL.toNanos()
                + Duration.ofSeconds(1).toNanos();

        private String lastReason = "";

        /** Logs a wait that only an operator can end. It can last for days, so an unchanged reason is repeated rarely. */
        void waitingForOperator(String reason) {
            Duration interval = reason.equals(lastReason) ? REMINDER_INTERVAL : PROGRESS_INTERVAL;
            if (System.nanoTime() - lastNanos >= interval.toNanos()) {
                lastNanos = System.nanoTime();
                lastReason = reason;
                progress.accept("waiting: " + reason);
            }
        }

        void waiting(String reason) {
            if (System.nanoTime() - lastNanos >= PROGRESS_INTERVAL.toNanos()) {
                lastNanos = System.nanoTime();
                progress.accept("waiting " + reason);
            }
        }
    }
}
