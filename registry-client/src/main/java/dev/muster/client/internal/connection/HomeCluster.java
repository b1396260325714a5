// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.internal.connection.ClusterSurvey.ServingNode;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.v1.Error;
import dev.muster.v1.Header;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster to which the session and the views of a client belong: the first one that answers. Confined to the event loop.
 *
 * <p>A single address may lead to a node of another cluster, so the client changes its cluster in only two cases:
 *
 * <ul>
 *   <li>All nodes report another cluster. The client then accepts any cluster.
 *   <li>The streams have failed for {@link #PATIENCE}, no node of the cluster is ready, and another cluster proves to be its
 *       successor ({@link Epoch#whyNoSuccessorOf}). This needs no answer from nodes that are gone.
 * </ul>
 */
public final class HomeCluster {
    /** Far longer than an election, so that a failover does not move the client to a copy that runs beside its cluster. */
    static final Duration PATIENCE = Duration.ofSeconds(10);

    /** The pause between two surveys. */
    static final Duration SURVEY_PAUSE = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(HomeCluster.class);

    /** A stream that belongs to the cluster. Called on the event loop. */
    public interface Listener {
        /** The client has left its cluster. Sessions and resume tokens are invalid. */
        void clusterLeft(String reason);

        /** Only other clusters serve, and the client does not follow them. Repeated while this lasts. */
        default void clusterMissing(MusterException problem) {}
    }

    private final EventLoop loop;
    private final NodePool nodePool;
    private final ClusterSurvey survey;
    private final List<Listener> listeners = new ArrayList<>();

    private Epoch epoch = Epoch.ANY;
    /** The id that the answers of the cluster have in their header; null until it has answered a hello. */
    private @Nullable Long epochId;

    private boolean hasMoved;
    /** Null while the streams work. */
    private @Nullable Outage outage;

    /** The failures of streams since the last success. */
    private static final class Outage {
        private final Set<String> foreignNodes = new HashSet<>();
        private long nextSurveyNanos;
        private boolean surveying;
        private boolean logged;

        Outage(long now) {
            nextSurveyNanos = now + PATIENCE.toNanos();
        }
    }

    public HomeCluster(EventLoop loop, NodePool nodePool, ClusterSurvey survey) {
        this.loop = loop;
        this.nodePool = nodePool;
        this.survey = survey;
    }

    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    /** Returns the cluster id for a hello; empty if any cluster is accepted. */
    public String id() {
        return epoch.clusterId();
    }

    /** Returns whether an answer to a unary call comes from this cluster. A client that never had one admits any cluster. */
    public boolean admits(Header answer) {
        return epochId == null ? !hasMoved : epochId == answer.getEpochId();
    }

    /** Checks the answer to a hello. Returns the error with which the stream has to end; empty if it has reached the cluster. */
    public Optional<Error> greeted(String address, String clusterId, Header header) {
        if (!id().isEmpty() && !id().equals(clusterId)) {
            return Optional.of(ErrorMapper.error(
                    Reason.REASON_WRONG_CLUSTER,
                    "cluster at " + address + ": " + clusterId + " (expected: " + id() + ")"));
        }
        if (id().isEmpty()) {
            epoch = new Epoch(clusterId, header.getEpochOrdinal(), null);
            // The origin identifies a repetition of the restore, when this cluster can no longer be asked.
            Futures.whenDone(survey.epoch(address, clusterId, header), (known, failure) -> {
                if (known != null && id().equals(clusterId)) {
                    epoch = known;
                }
            });
        }
        epochId = header.getEpochId();
        served();
        return Optional.empty();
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
        if (current.foreignNodes.containsAll(nodePool.addresses())) {
            moveTo(Epoch.ANY, "no node belongs to cluster " + id() + " any more");
        } else if (!current.surveying && loop.nanoTime() - current.nextSurveyNanos >= 0) {
            current.surveying = true;
            Futures.whenDone(survey.servingNodes(nodePool.addresses()), (nodes, never) -> {
                current.surveying = false;
                current.nextSurveyNanos = loop.nanoTime() + SURVEY_PAUSE.toNanos();
                if (nodes != null && current == outage) {
                    surveyed(current, nodes);
                }
            });
        }
    }

    private void surveyed(Outage current, List<ServingNode> nodes) {
        if (nodes.isEmpty()
                || nodes.stream().anyMatch(node -> node.epoch().clusterId().equals(id()))) {
            return;
        }
        // All clients that see the same successors choose the same one.
        nodes.stream()
                .filter(node -> node.epoch().whyNoSuccessorOf(epoch).isEmpty())
                .max(Comparator.comparing(ServingNode::epoch, Epoch.BY_AGE))
                .ifPresentOrElse(this::follow, () -> report(current, nodes.get(0)));
    }

    private void follow(ServingNode successor) {
        moveTo(
                successor.epoch(),
                "cluster " + successor.epoch().clusterId() + " at " + successor.address() + " succeeds cluster "
                        + id());
    }

    private void moveTo(Epoch next, String reason) {
        LOG.info("{}; the client registers again, and its views restart with complete lists", reason);
        epoch = next;
        epochId = null;
        hasMoved = true;
        listeners.forEach(listener -> listener.clusterLeft(reason));
        outage = null;
    }

    private void report(Outage current, ServingNode other) {
        String detail = "no node of cluster " + id() + " (epoch " + epoch.ordinal() + ") serves, and cluster "
                + other.epoch().clusterId() + " at " + other.address() + " "
                + other.epoch().whyNoSuccessorOf(epoch).orElseThrow()
                + "; start the cluster or restore its backup, or restart this process to use the other cluster";
        if (!current.logged) {
            current.logged = true;
            LOG.warn("{}", detail);
        }
        MusterException problem = new MusterException(MusterException.Reason.WRONG_CLUSTER, Fate.NOT_APPLIED, detail);
        listeners.forEach(listener -> listener.clusterMissing(problem));
    }
}
