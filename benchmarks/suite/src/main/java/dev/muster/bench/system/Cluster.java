// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A cluster of one system on the loopback interface. Each node is a process with its own folder. */
public interface Cluster extends AutoCloseable {
    /** How long a cluster may take to become ready. */
    Duration START_TIMEOUT = Duration.ofMinutes(3);

    /** A system with its settings. */
    interface Kind {
        /** The name in the table. */
        String title();

        /** Null if this machine can run the system, otherwise the reason why not. */
        @Nullable
        String missing();

        /** The release of the system. Only if it is not {@link #missing}. */
        String version() throws IOException, InterruptedException;

        /** Starts all nodes in an empty folder and waits until they are ready. */
        Cluster start(Path folder) throws Exception;

        /**
         * Like {@link #start}, with mutual TLS between the nodes and for clients, if the benchmark can configure that for the system. Only
         * {@link Cluster#writers} can reach such a cluster.
         */
        default Cluster startWithTlsIfPossible(Path folder) throws Exception {
            return start(folder);
        }
    }

    /** The processes of the nodes. */
    List<Node> nodes();

    /** Whether the node considers itself the leader. Nodes are numbered from 0. */
    boolean leads(int node) throws Exception;

    /** Whether the node is ready and has applied all entries that the leader has applied by now. */
    boolean hasCaughtUp(int node, int leader) throws Exception;

    /** Waits until there is a leader. Returns its number. */
    default int leader() throws Exception {
        AtomicInteger found = new AtomicInteger();
        Waiting.until("a node leads", START_TIMEOUT, () -> {
            for (int node = 0; node < nodes().size(); node++) {
                if (nodes().get(node).isAlive() && leads(node)) {
                    found.set(node);
                    return true;
                }
            }
            return false;
        });
        return found.get();
    }

    /** Waits until all nodes are ready. Stops the cluster if they are not in time. */
    static Cluster awaitReady(Cluster cluster) throws Exception {
        try {
            int leader = cluster.leader();
            for (int i = 0; i < cluster.nodes().size(); i++) {
                int node = i;
                Waiting.until("all nodes serve", START_TIMEOUT, () -> cluster.hasCaughtUp(node, leader));
            }
            return cluster;
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    /** Creates a client for high load, connected as the documentation of the system recommends. */
    Target connect() throws Exception;

    /** Creates one of several clients for high load, which share the connections and leases of {@link #connect()}. */
    default Target connect(int clients) throws Exception {
        return connect();
    }

    /** Returns a factory of clients that speak the protocol directly, each to one node, and to all nodes in turn. */
    Clients.Factory clients(Clients.Habit habit) throws Exception;

    /**
     * Returns a factory of the usual Java clients of the system, which know all nodes. The first write of each one registers an instance and
     * watches its service. Each later one only waits until the client has a new acknowledged renewal and a current view.
     */
    default Clients.Factory fleet() throws Exception {
        throw new UnsupportedOperationException("the benchmark has no Java client of this system");
    }

    /** The expired sessions, if the servers record them. Otherwise the clients count, see {@link Clients#lostLeases}. */
    default long expiredSessions() {
        return 0;
    }

    /** Creates a client that continues after the failure of a node. */
    RetryingWriter writer() throws Exception;

    /** Creates a writer with the usual Java client of the system. Empty if {@link #writer} already uses that client. */
    default Optional<RetryingWriter> usualWriter() {
        return Optional.empty();
    }

    /** Returns a factory of writers with the usual Java client of the system and its default settings. */
    default RetryingWriter.Factory writers() throws IOException {
        throw new UnsupportedOperationException("the benchmark has no Java client of this system");
    }

    /** Creates watches at this node. */
    Watches watches(int node) throws Exception;

    /** Creates a client for locks that has the address of this node only. */
    default LockClient lockClient(int node) {
        throw new UnsupportedOperationException("this system has no locks");
    }

    /** The command line that prints the instances of a service, with a linearizable read. */
    default List<String> lookupCommand(String service) {
        throw new UnsupportedOperationException("this system has no command for lookups");
    }

    /** Registers the instances, and starts a process that checks all of them. Its files are in the folder. */
    default Checker checker(List<Checker.Checked> instances, Path folder) throws Exception {
        throw new UnsupportedOperationException("this system has no health checks");
    }

    /** Kills all nodes, so that a client does not have to deregister all its instances before it ends. */
    default void kill() throws InterruptedException {
        for (Node node : nodes()) {
            node.kill();
        }
    }

    /** Starts all nodes again after {@link #kill}, and does not wait for them. */
    default void restart() throws IOException {
        for (Node node : nodes()) {
            node.restart();
        }
    }

    /** Stops all nodes. */
    @Override
    void close();
}
