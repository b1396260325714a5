// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import static org.awaitility.Awaitility.await;

import dev.muster.backup.BackupDraft;
import dev.muster.backup.BackupFile;
import dev.muster.client.ClusterAdmin;
import dev.muster.client.Consistency;
import dev.muster.client.MusterClient;
import dev.muster.client.NodeRole;
import dev.muster.client.NodeStatus;
import dev.muster.support.PortBlock;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of real nodes with its own ports and folders. The nodes are processes, or {@linkplain Builder#embedded run
 * in the JVM of the test}. Closing the cluster ends everything that was started through it: nodes, clients and writers.
 * The methods of this class are not thread-safe; nodes and clients are.
 */
public final class TestCluster implements AutoCloseable {
    static final int DEFAULT_NODES = 3;
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CLIENT_TTL = Duration.ofSeconds(30);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    /** Long enough that a busy host causes no election. A killed leader is replaced at once with any timeout. */
    private static final String CALM_ELECTIONS = "election.timeout=2s";

    private final Path folder;
    private final PortBlock ports;
    private final Builder configuration;
    private final Optional<TestCertificates> certificates;
    /** Added nodes follow the initial ones. */
    private volatile boolean wasRestored;

    private final List<TestNode> nodes = new CopyOnWriteArrayList<>();

    private int createdNodes;
    private final @Nullable Network network;
    private final MusterClient adminClient;
    private final WriteOutcomes outcomes = new WriteOutcomes();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private boolean keepsFiles;
    private boolean holdsProcessLock;

    private TestCluster(Builder builder) {
        folder = TestFolders.fresh(builder.name);
        configuration = builder;
        ports = PortBlock.reserve(builder.nodes + builder.laterNodes + 1);
        certificates = builder.tls ? Optional.of(createCertificates()) : Optional.empty();
        List<Integer> initial = IntStream.range(0, builder.nodes).boxed().toList();
        initial.forEach(index -> nodes.add(createNode(index, initial)));
        network = builder.badNetwork ? new Network(this) : null;
        adminClient = newClient()
                .endpoints(endpoints())
                .clientName("test-admin")
                .requestTimeout(ADMIN_TIMEOUT)
                .connect();
    }

    private TestCertificates createCertificates() {
        return TestCertificates.create(
                folder.resolve("tls"),
                IntStream.range(0, configuration.nodes + configuration.laterNodes)
                        .mapToObj(TestCluster::nodeName)
                        .toList());
    }

    private TestNode createNode(int index, List<Integer> peers) {
        createdNodes = index + 1;
        String host = configuration.badNetwork ? Network.HOST : "127.0.0.1";
        List<String> settings = new ArrayList<>();
        settings.add("--cluster=" + configuration.clusterName.orElse(configuration.name));
        settings.add("--advertise=" + host);
        settings.add("--peers="
                + peers.stream()
                        .map(peer -> nodeName(peer) + "=" + host + ":" + ports.port(peer))
                        .collect(Collectors.joining(",")));
        settings.add("--preset=local");
        if (configuration.embedded
                && configuration.nodes + configuration.laterNodes > 1
                && configuration.settings.stream().noneMatch(setting -> setting.startsWith("election.timeout="))) {
            settings.add("--" + CALM_ELECTIONS);
        }
        certificates.ifPresent(files -> settings.addAll(files.settings(nodeName(index), "require")));
        configuration.settings.forEach(setting -> settings.add("--" + setting));
        return new TestNode(
                this,
                nodeName(index),
                ports.port(index),
                settings,
                configuration.release,
                configuration.badClocks,
                configuration.badDisks);
    }

    /**
     * Creates an additional node whose {@code peers} are the other nodes and itself. It is not started, and not a
     * member yet.
     */
    public TestNode addNode() {
        List<Integer> peers =
                new ArrayList<>(nodes.stream().map(node -> numberOf(node) - 1).toList());
        peers.add(createdNodes);
        TestNode added = createNode(createdNodes, peers);
        nodes.add(added);
        return added;
    }

    /** Removes a node that is no longer a member. Later checks of all nodes ignore it. */
    public void forgetNode(TestNode node) {
        nodes.remove(node);
        node.killIfRunning(false);
        node.close(keepsFiles);
    }

    private static int numberOf(TestNode node) {
        return Integer.parseInt(node.name().substring(1));
    }

    /** Returns a builder. The files of the cluster are in {@code target/cluster-tests/FORK/name}. */
    public static Builder named(String name) {
        return new Builder(name);
    }

    /** Returns whether the nodes run in the JVM of the test. */
    boolean isEmbedded() {
        return configuration.embedded && EmbeddedNode.isAllowed();
    }

    /** Fails if the nodes run in the JVM of the test. */
    void requireProcesses(String purpose) {
        if (isEmbedded()) {
            throw new IllegalStateException(purpose + " needs nodes that are processes (expected: embedded = false)");
        }
    }

    /** Returns all nodes, ordered by name. */
    public List<TestNode> nodes() {
        return nodes;
    }

    /** Returns a node by its number, from 1. */
    public TestNode node(int number) {
        return nodes.get(number - 1);
    }

    public TestNode node(String name) {
        return nodes.stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new NoSuchElementException("node " + name + " (it has: " + nodes + ")"));
    }

    /** Returns all nodes except the leader. */
    public List<TestNode> followers() {
        TestNode leader = awaitLeader();
        return nodes.stream().filter(node -> node != leader).toList();
    }

    /** Returns the client addresses of all nodes, including those that can be added later. */
    public String[] endpoints() {
        return IntStream.range(0, configuration.nodes + configuration.laterNodes)
                .mapToObj(index -> "127.0.0.1:" + ports.port(index))
                .toArray(String[]::new);
    }

    /** Returns the leader, if there is one that is ready. Does not query paused nodes. */
    public Optional<TestNode> leader() {
        record Answer(TestNode node, NodeStatus status) {}
        return nodes.stream()
                .filter(TestNode::isRunning)
                .flatMap(node -> node.findStatus().map(status -> new Answer(node, status)).stream())
                .filter(answer -> answer.status().role() == NodeRole.LEADER
                        && answer.status().ready())
                .max(Comparator.comparingLong(answer -> answer.status().term()))
                .map(Answer::node);
    }

    /** Waits until there is a leader that is ready. */
    public TestNode awaitLeader() {
        return awaitLeader(node -> true);
    }

    /** Waits until there is a leader that is ready and matches the predicate. */
    public TestNode awaitLeader(Predicate<TestNode> fits) {
        return await("a leader, see " + folder)
                .atMost(TestNode.START_TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> leader().filter(fits), Optional::isPresent)
                .orElseThrow();
    }

    /** Waits until every node serves. */
    public void awaitReady() {
        nodes.forEach(TestNode::awaitReady);
        awaitLeader();
    }

    /** Returns the highest term that a running node knows. */
    public long term() {
        return nodes.stream()
                .filter(TestNode::isRunning)
                .flatMap(node -> node.findStatus().stream())
                .mapToLong(NodeStatus::term)
                .max()
                .orElse(0);
    }

    /** Returns the administration interface of the cluster. */
    public ClusterAdmin admin() {
        return adminClient.cluster();
    }

    /** Returns a new client that connects to all nodes. It is closed with the cluster. */
    public MusterClient client() {
        return client(builder -> builder);
    }

    /** Returns a new client with additional settings that connects to all nodes. It is closed with the cluster. */
    public MusterClient client(UnaryOperator<MusterClient.Builder> settings) {
        return clientOf(builder -> settings.apply(builder.endpoints(endpoints())));
    }

    /** Returns a new client that connects only to this node. It is closed with the cluster. */
    public MusterClient clientOf(TestNode node) {
        return clientOf(builder -> builder.endpoints(node.endpoint()).discovery(false));
    }

    /** Returns a new client with the endpoints and settings of the caller. It is closed with the cluster. */
    public MusterClient clientOf(UnaryOperator<MusterClient.Builder> settings) {
        return closedWithCluster(settings.apply(
                        newClient().clientName("test").sessionTtl(CLIENT_TTL).requestTimeout(CLIENT_TIMEOUT))
                .connect());
    }

    /** Returns a builder for a client with access to this cluster. */
    MusterClient.Builder newClient() {
        MusterClient.Builder client = MusterClient.builder();
        tls().ifPresent(client::tls);
        return client;
    }

    /** Returns the TLS files of a client with access to this cluster; empty if the cluster does not require TLS. */
    public Optional<TlsFiles> tls() {
        return certificates.map(TestCertificates::operator);
    }

    /** Returns the recorded outcomes of all workloads. */
    public WriteOutcomes writeOutcomes() {
        return outcomes;
    }

    /** Starts writers with their own client. Their outcomes are recorded in {@link #writeOutcomes}. */
    public Workload startWriters(int writers) {
        return startWriters(client(), writers);
    }

    /** Starts writers that use this client. */
    public Workload startWriters(MusterClient client, int writers) {
        return closedWithCluster(Workload.start(client, outcomes, writers));
    }

    /** Starts writes at a fixed rate with their own client, without waiting for answers. */
    public SteadyWrites startSteadyWrites(int perSecond) {
        return startSteadyWrites(client(), perSecond);
    }

    /** Starts writes at a fixed rate with this client, without waiting for answers. */
    public SteadyWrites startSteadyWrites(MusterClient client, int perSecond) {
        return closedWithCluster(SteadyWrites.start(client, outcomes, perSecond));
    }

    /** Closes a resource when the cluster is closed, before the nodes end. */
    public <T extends AutoCloseable> T closedWithCluster(T resource) {
        opened.push(resource);
        return resource;
    }

    /** Saves a backup to a file in the folder of the cluster. */
    public Path backUp(String name) {
        Path file = folder.resolve(name);
        try (BackupDraft draft = BackupFile.create(file)) {
            adminClient.backups().save(Consistency.LINEARIZABLE, draft.out());
            draft.commit();
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills all nodes and deletes their data. */
    public void destroy() {
        killAll(false);
        nodes.forEach(TestNode::wipe);
    }

    /** Restores a backup into all nodes, starts them and waits until they serve. The nodes must be down. */
    public void restore(Path backup) {
        wasRestored = true;
        nodes.forEach(node -> node.restore(backup));
        nodes.forEach(TestNode::start);
        awaitReady();
    }

    /** Whether {@link #restore} was called, after which new keyspaces begin closed. */
    boolean wasRestored() {
        return wasRestored;
    }

    /** Returns the folder with all files of the cluster. */
    public Path folder() {
        return folder;
    }

    /** Returns a reserved port that no node uses. */
    public int sparePort() {
        return ports.port(configuration.nodes + configuration.laterNodes);
    }

    /** Returns the network with fault injection. Fails unless the cluster was built with {@code badNetwork}. */
    public Network network() {
        if (network == null) {
            throw new IllegalStateException("this cluster has no network with fault injection (expected: badNetwork)");
        }
        return network;
    }

    /** Ends all faults, restarts nodes that are down, and waits until all nodes serve. */
    public void heal() {
        endFaults();
        nodes.forEach(TestNode::restartAfterLateExit);
        awaitReady();
    }

    /** Ends all faults, and restarts nodes that are down. Does not wait until they serve. */
    public void endFaults() {
        if (network != null) {
            network.heal();
        }
        nodes.forEach(TestNode::heal);
    }

    /**
     * Checks the invariants that must hold after every test: all nodes serve, their states are equal, and each node has
     * all acknowledged writes. Then closes the resources that were opened since the last call, which ends their
     * sessions.
     */
    public void verify() {
        stopWriters();
        heal();
        outcomes.verify(this);
        closeOpened();
        outcomes.clear();
    }

    /**
     * Keeps the data folders after the cluster is closed, and prints the thread stacks of its nodes. Use this after a
     * failed test.
     */
    public void keepFiles() {
        keepsFiles = true;
    }

    /** Closes all resources, ends the nodes, and deletes their data unless {@link #keepFiles} was called. */
    @Override
    public void close() {
        try {
            closeAll();
        } finally {
            if (holdsProcessLock) {
                holdsProcessLock = false;
                ProcessLock.release();
            }
        }
    }

    private void closeAll() {
        if (!keepsFiles) {
            closeOpened();
        }
        killAll(keepsFiles);
        closeOpened();
        adminClient.close();
        if (network != null) {
            network.close();
        }
        ports.close();
        nodes.forEach(node -> node.close(keepsFiles));
    }

    /** Kills the nodes in parallel, because Ratis takes up to a second to close the log of an embedded node. */
    private void killAll(boolean printThreads) {
        nodes.stream()
                .map(node -> CompletableFuture.runAsync(
                        () -> node.killIfRunning(printThreads), task -> new Thread(task, "kill-" + node).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void stopWriters() {
        for (AutoCloseable resource : opened) {
            if (resource instanceof Workload workload) {
                workload.stop();
            } else if (resource instanceof SteadyWrites writes) {
                writes.stop();
            }
        }
    }

    /**
     * Closes the writers first, and then all other resources in parallel: closing a client takes long if the cluster
     * does not answer.
     */
    private void closeOpened() {
        List<AutoCloseable> all = new ArrayList<>(opened);
        opened.clear();
        all.stream().filter(Workload.class::isInstance).forEach(TestCluster::closeResource);
        ExecutorService closers = Executors.newCachedThreadPool();
        all.stream().filter(resource -> !(resource instanceof Workload)).forEach(resource -> {
            var _ = closers.submit(() -> closeResource(resource));
        });
        closers.shutdown();
        await("all resources of the test are closed")
                .atMost(CLOSE_TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(closers::isTerminated);
    }

    private static void closeResource(AutoCloseable resource) {
        try {
            resource.close();
        } catch (Exception e) {
            throw new IllegalStateException("a resource of the test could not be closed", e);
        }
    }

    private void start(Optional<Path> backup) {
        try {
            if (!isEmbedded()) {
                ProcessLock.acquire();
                holdsProcessLock = true;
            }
            backup.ifPresent(file -> nodes.forEach(node -> node.restore(file)));
            nodes.forEach(TestNode::start);
            if (isEmbedded()) {
                EmbeddedNode.electFirst(nodes.stream()
                        .flatMap(node -> node.findEmbedded().stream())
                        .toList());
            }
            awaitReady();
        } catch (Throwable e) {
            keepFiles();
            close();
            throw e;
        }
    }

    private static String nodeName(int index) {
        return "n" + (index + 1);
    }

    /** Builds a cluster. Not thread-safe. */
    public static final class Builder {
        private final String name;
        private final List<String> settings = new ArrayList<>();
        private int nodes = DEFAULT_NODES;
        private int laterNodes;
        private @Nullable Release release;
        private boolean embedded;
        private boolean tls;
        private boolean badNetwork;
        private boolean badClocks;
        private boolean badDisks;
        private Optional<Path> backup = Optional.empty();
        private Optional<String> clusterName = Optional.empty();

        private Builder(String name) {
            this.name = name;
        }

        /** Sets the number of nodes. Default: 3. */
        public Builder nodes(int count) {
            nodes = count;
            return this;
        }

        /** Sets the number of nodes that can be added later. Default: 0. */
        public Builder laterNodes(int count) {
            laterNodes = count;
            return this;
        }

        /** Sets the release of the nodes. Default: the build under test. */
        public Builder release(Release other) {
            release = other;
            return this;
        }

        /**
         * Sets whether each node is an {@link EmbeddedNode} instead of a process. With several nodes, the election timeout
         * is then 2 s, unless a setting names another one. The system property {@code cluster.test.processes=true} makes the
         * nodes processes again. Default: false.
         */
        public Builder embedded(boolean enabled) {
            embedded = enabled;
            return this;
        }

        /** Sets whether the nodes require TLS and only the clients of this cluster have access. Default: false. */
        public Builder tls(boolean required) {
            tls = required;
            return this;
        }

        /** Adds a {@link Network} with fault injection. */
        public Builder badNetwork(boolean enabled) {
            badNetwork = enabled;
            return this;
        }

        /** Adds a {@link WallClock} to each node, if the host supports it. */
        public Builder badClocks(boolean enabled) {
            badClocks = enabled;
            return this;
        }

        /** Adds a {@link FaultyDisk} to each node, if the host supports it. */
        public Builder badDisks(boolean enabled) {
            badDisks = enabled;
            return this;
        }

        /** Starts the cluster with the state of this backup. */
        public Builder restoredFrom(Path file) {
            backup = Optional.of(file);
            return this;
        }

        /** Sets the name of the cluster for its nodes. Default: the name of this object. */
        public Builder clusterName(String value) {
            clusterName = Optional.of(value);
            return this;
        }

        /** Adds a setting of all nodes, {@code key=value} with the keys of the server configuration. */
        public Builder setting(String setting) {
            settings.add(setting);
            return this;
        }

        /** Starts the cluster and waits until all nodes serve. */
        public TestCluster start() {
            if (embedded && (release != null || badClocks || badDisks)) {
                throw new IllegalStateException(
                        "another release, bad clocks and bad disks need processes (expected: embedded = false)");
            }
            TestCluster cluster = new TestCluster(this);
            cluster.start(backup);
            return cluster;
        }
    }
}
