// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.internal.connection.ClusterSurvey.ServingNode;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.v1.Error;
import dev.muster.v1.Header;
import dev.muster.v1.Reason;
import dev.muster.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster to which the session and the views of a client belong: the first one that answers. Confined to the event loop.
 *
 * <p>A single address may lead to a node of another cluster, so the client changes its cluster in only two cases:
 *
 * <ul>
 *   <li>All nodes report another cluster. The client then accepts any cluster that was not replaced.
 *   <li>The streams have failed for {@link #OUTAGE_TIMEOUT}, no node of the cluster is ready, and another cluster proves to be its
 *       successor ({@link ClusterLineage#whyNoSuccessorOf}). This needs no answer from nodes that are gone.
 * </ul>
 *
 * <p>The client never returns to a cluster that it knows as replaced: one that it has left for a later restore, an ancestor of its
 * cluster, or an earlier restore than its own. Unary calls stay in the cluster of the streams. While there are no streams, they
 * go on with the latest restore that has answered.
 */
public final class HomeCluster {
    /**
     * How long the streams must fail before the client looks for a successor cluster. Far longer than an election, so that a
     * failover does not move the client to a restored copy that runs beside its cluster.
     */
    static final Duration OUTAGE_TIMEOUT = Duration.ofSeconds(10);

    /** The pause between two surveys, in which the client asks all nodes which cluster they serve. */
    static final Duration SURVEY_PAUSE = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(HomeCluster.class);

    /** A stream that belongs to the cluster. Called on the event loop. */
    public interface Listener {
        /** The client has left its cluster. Sessions and resume tokens are invalid. */
        void clusterLeft(String reason);

        /**
         * Called when unary calls switch to a later restore of the cluster that they have used, while no stream was bound to that
         * cluster.
         */
        default void successorMet() {}

        /** Called when the client uses an answer from this epoch, which may differ from the previous one. */
        default void epochSeen(long epochId) {}

        /** Called when only other clusters are serving and the client does not switch to them. Repeated while this lasts. */
        default void clusterMissing(MusterException problem) {}
    }

    private final EventLoop loop;
    private final NodePool nodePool;
    private final ClusterSurvey survey;
    private final List<Listener> listeners = new ArrayList<>();

    private final BooleanSupplier hasStreams;
    private ReplacedClusters replaced = new ReplacedClusters();

    /** The cluster of the client, or the last one that it has used. */
    private ClusterLineage epoch = ClusterLineage.NONE;
    /** Whether the streams accept only the cluster of {@link #epoch}. */
    private boolean bound;
    /** The current outage; null while the streams work. */
    private @Nullable Outage outage;

    /** The failures of streams since the last success. */
    private static final class Outage {
        private final Set<String> foreignNodes = new HashSet<>();
        private long nextSurveyNanos;
        private boolean surveying;
        private boolean surveyed;
        private boolean logged;

        Outage(long now) {
            nextSurveyNanos = now + OUTAGE_TIMEOUT.toNanos();
        }
    }

    /** {@code hasStreams} tells whether the client has a session or a view, working or not. */
    public HomeCluster(EventLoop loop, NodePool nodePool, ClusterSurvey survey, BooleanSupplier hasStreams) {
        this.hasStreams = hasStreams;
        this.loop = loop;
        this.nodePool = nodePool;
        this.survey = survey;
    }

    /** Takes over the client's cluster, and the replaced ones, after a restart of the client. */
    void continueFrom(HomeCluster previous) {
        replaced = previous.replaced;
        epoch = previous.epoch;
        // Stay unbound if the cluster id is unknown. That happens if the restart has interrupted the move to a restored
        // cluster.
        bound = previous.bound && !epoch.clusterId().isEmpty();
    }

    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    /** Returns the cluster id to send in the first message (hello) of a stream; empty if any cluster is accepted. */
    public String id() {
        return bound ? epoch.clusterId() : "";
    }

    /** Returns whether the node belongs to the cluster, or the client knows none yet. */
    boolean includes(StatusResponse status) {
        return bound
                ? status.getClusterId().equals(id())
                : epoch.id() == 0 || status.getHeader().getEpochId() == epoch.id();
    }

    /** Returns the id of the epoch that the client uses; 0 if it knows none yet. */
    public long epochId() {
        return epoch.id();
    }

    /** Returns whether an address may lead to a cluster that the client must not use. */
    boolean knowsOtherClusters() {
        return !replaced.isEmpty() || (outage != null && !outage.foreignNodes.isEmpty());
    }

    /** Returns whether the client may use an answer to a unary call. The listeners may be called before this method returns. */
    public boolean admits(Header answer) {
        return admits(ClusterLineage.of("", answer));
    }

    /**
     * Like {@link #admits(Header)}. If the answer moves the client to a restored cluster that is new to it, also asks the node from which
     * clusters that one descends.
     */
    boolean admits(String address, ClusterLineage answering) {
        long before = epoch.id();
        boolean admitted = admits(answering);
        if (epoch.id() != before && epoch.isRestored()) {
            loop.whenDone(survey.servingNodes(List.of(address)), (nodes, never) -> {
                if (nodes != null) {
                    nodes.forEach(node -> learnOrigin(node.epoch(), ClusterLineage.NONE));
                }
            });
        }
        return admitted;
    }

    private boolean admits(ClusterLineage answering) {
        if (answering.id() == epoch.id()) {
            return true;
        }
        if (isReplaced(answering) || (bound && hasStreams.getAsBoolean())) {
            return false;
        }
        if (answering.isAbove(epoch)) {
            String left = id();
            adopt(answering);
            if (bound) {
                leave("a later restore than cluster " + left + " has answered", false);
            } else {
                listeners.forEach(Listener::successorMet);
            }
        } else {
            listeners.forEach(listener -> listener.epochSeen(answering.id()));
        }
        return true;
    }

    /**
     * Checks the cluster in a node's answer to the first message (hello) of a stream. Returns the error with which the stream has to end;
     * empty if the stream has reached a cluster that the client accepts.
     */
    public Optional<Error> greeted(String address, String clusterId, Header header) {
        ClusterLineage greeting = ClusterLineage.of(clusterId, header);
        if (bound ? !id().equals(clusterId) : !mayBind(greeting)) {
            String expected = bound ? id() : "one that no restore has replaced";
            return Optional.of(ErrorMapper.error(
                    Reason.REASON_WRONG_CLUSTER,
                    "cluster at " + address + ": " + clusterId + " (expected: " + expected + ")"));
        }
        if (clusterId.isEmpty()) {
            // The node waits for the first leader of a new cluster, which has no id yet.
            return Optional.empty();
        }
        ClusterLineage previous = epoch;
        if (!bound) {
            adopt(greeting);
            bound = true;
        }
        if (epoch.origin() == null) {
            // Ask now from which clusters this one descends. That is needed to recognize related restores later, when
            // this cluster may no longer answer.
            loop.whenDone(survey.epoch(address, clusterId, header), (known, failure) -> learnOrigin(known, previous));
        }
        served();
        return Optional.empty();
    }

    /**
     * Returns whether the streams may bind to this cluster. A replaced cluster is refused. A cluster with a lower epoch is refused too
     * while the current cluster is known only from a response header, because the current cluster may have been restored from it.
     */
    private boolean mayBind(ClusterLineage greeting) {
        return !isReplaced(greeting) && !(epoch.clusterId().isEmpty() && epoch.isAbove(greeting));
    }

    private void learnOrigin(@Nullable ClusterLineage known, ClusterLineage previous) {
        if (known != null && known.origin() != null && known.id() == epoch.id()) {
            recordReplacement(previous, known);
            epoch = known;
        }
    }

    /** Records that the cluster has answered. */
    public void served() {
        outage = null;
    }

    /** Records why the stream to a node has ended. The listeners may be called before this method returns. */
    public void failed(String address, CallFailure failure) {
        if (outage == null) {
            outage = new Outage(loop.nanoTime());
        }
        Outage current = outage;
        if (failure.error().getReason() != Reason.REASON_WRONG_CLUSTER) {
            return;
        }
        current.foreignNodes.add(address);
        boolean due = loop.nanoTime() - current.nextSurveyNanos >= 0;
        if (isAllForeign(current) && bound && replaced.isEmpty()) {
            leave("no node belongs to cluster " + id() + " any more", false);
        } else if (!current.surveying && (due || (isAllForeign(current) && !current.surveyed))) {
            current.surveying = true;
            loop.whenDone(survey.servingNodes(nodePool.addresses()), (nodes, never) -> {
                current.surveying = false;
                current.surveyed = true;
                current.nextSurveyNanos = loop.nanoTime() + SURVEY_PAUSE.toNanos();
                if (nodes != null && current == outage) {
                    surveyed(current, nodes);
                }
            });
        }
    }

    private boolean isAllForeign(Outage current) {
        return current.foreignNodes.containsAll(nodePool.addresses());
    }

    private boolean isReplaced(ClusterLineage other) {
        return replaced.contains(other) || epoch.isLaterByClockThan(other) || epoch.isLaterRestoreOf(other);
    }

    private void surveyed(Outage current, List<ServingNode> nodes) {
        if (nodes.isEmpty() || nodes.stream().anyMatch(node -> node.epoch().id() == epoch.id())) {
            return;
        }
        // All clients that see the same clusters choose the same one.
        nodes.stream()
                .filter(node -> !isReplaced(node.epoch()))
                .filter(node -> isSuccessor(node) || isAllForeign(current))
                .max(Comparator.comparing(this::isSuccessor).thenComparing(ServingNode::epoch, ClusterLineage.BY_AGE))
                .ifPresentOrElse(this::follow, () -> report(current, nodes.get(0)));
    }

    private boolean isSuccessor(ServingNode node) {
        return node.epoch().whyNoSuccessorOf(epoch).isEmpty();
    }

    private void follow(ServingNode next) {
        String reason = "cluster " + next.epoch().clusterId() + " at " + next.address()
                + (isSuccessor(next) ? " succeeds cluster " : " serves instead of cluster ") + epoch.clusterId();
        adopt(next.epoch());
        leave(reason, true);
    }

    private void adopt(ClusterLineage next) {
        ClusterLineage previous = epoch;
        recordReplacement(previous, next);
        epoch = next;
        listeners.forEach(listener -> listener.epochSeen(next.id()));
        if (previous.id() != 0 && previous.id() != next.id()) {
            nodePool.router().clusterChanged();
        }
    }

    /**
     * Records the ancestors of {@code next} as replaced, and {@code previous} too if {@code next} is a later restore. A cluster
     * that was left for an empty one, or for another installation, is not recorded, because it may come back.
     */
    private void recordReplacement(ClusterLineage previous, ClusterLineage next) {
        if (next.id() != previous.id() && (next.isAbove(previous) || next.isLaterRestoreOf(previous))) {
            replaced.add(previous);
        }
        replaced.addAncestorsOf(next);
    }

    /** Restarts the streams: in the cluster of {@link #epoch} if {@code bind} is set, otherwise in the first one that answers. */
    private void leave(String reason, boolean bind) {
        LOG.info("{}; the client registers again, and its views restart with complete lists", reason);
        bound = bind;
        listeners.forEach(listener -> listener.clusterLeft(reason));
        outage = null;
    }

    private void report(Outage current, ServingNode other) {
        String detail =
                "no node of cluster " + epoch.clusterId() + " (epoch " + epoch.ordinal() + ") serves, and cluster "
                        + other.epoch().clusterId() + " at " + other.address() + " "
                        + (replaced.contains(other.epoch())
                                ? "was replaced by a restore"
                                : other.epoch().whyNoSuccessorOf(epoch).orElse("is an earlier restore"))
                        + "; start the cluster or restore its backup, or restart this process to use the other cluster";
        if (!current.logged) {
            current.logged = true;
            LOG.warn("{}", detail);
        }
        MusterException problem = new MusterException(MusterException.Reason.WRONG_CLUSTER, Fate.NOT_APPLIED, detail);
        listeners.forEach(listener -> listener.clusterMissing(problem));
    }
}
