// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy in front of one port that can drop and delay data and reset connections, separately for each direction.
 * Counts the effects, so that a test can detect a fault without effect. Thread-safe.
 */
public final class TcpProxy implements AutoCloseable {
    private static final int CHUNK = 16 * 1024;
    private static final int BACKLOG = 50;

    /** The direction of the data. */
    public enum Direction {
        /** From the client to the server. */
        REQUESTS,
        /** From the server to the client. */
        REPLIES
    }

    private final InetSocketAddress address;
    private final InetAddress source;
    private final InetSocketAddress target;
    private final Map<Direction, Rules> rules = new EnumMap<>(Direction.class);
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private final Set<String> partitioned = ConcurrentHashMap.newKeySet();
    private final AtomicInteger accepted = new AtomicInteger();
    private final ConnectionOwners connectionOwners;
    /** Fair, so that a steady stream of new connections keeps no older one waiting. */
    private final ReentrantLock lookups = new ReentrantLock(true);

    private final AtomicReference<Trap> trap = new AtomicReference<>(Trap.NONE);
    private final AtomicInteger killed = new AtomicInteger();
    private final AtomicInteger heals = new AtomicInteger();
    private volatile CompletableFuture<Void> accepting = CompletableFuture.completedFuture(null);
    /** Closed while the proxy refuses connections. */
    private volatile ServerSocket listener;

    private volatile boolean open = true;
    private volatile int chunkBytes = CHUNK;

    private TcpProxy(
            ServerSocket listener, InetAddress source, InetSocketAddress target, ConnectionOwners connectionOwners) {
        this.listener = listener;
        this.address = new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
        this.source = source;
        this.target = target;
        this.connectionOwners = connectionOwners;
        for (Direction direction : Direction.values()) {
            rules.put(direction, new Rules());
        }
    }

    /** Creates a proxy on a free loopback port. */
    public static TcpProxy create(int port) {
        return create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), port, ConnectionOwners.NONE);
    }

    /** Creates a proxy for a port of 127.0.0.1 that listens on this address. To the server, its clients are on that host. */
    public static TcpProxy create(InetSocketAddress address, int port) {
        return create(address, port, address.getAddress(), ConnectionOwners.NONE);
    }

    /** Creates a proxy for a port of 127.0.0.1 that listens on this address and identifies its callers. */
    static TcpProxy create(InetSocketAddress address, int port, ConnectionOwners connectionOwners) {
        return create(address, port, InetAddress.getLoopbackAddress(), connectionOwners);
    }

    private static TcpProxy create(
            InetSocketAddress address, int port, InetAddress source, ConnectionOwners connectionOwners) {
        TcpProxy proxy = new TcpProxy(
                listen(address),
                source,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                connectionOwners);
        proxy.startAccepting();
        return proxy;
    }

    private static ServerSocket listen(InetSocketAddress address) {
        try {
            ServerSocket socket = new ServerSocket();
            socket.bind(address, BACKLOG);
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void startAccepting() {
        ServerSocket socket = listener;
        daemon("proxy-" + address.getPort(), () -> accept(socket));
    }

    /** Returns the address of the proxy, {@code host:port}. */
    public String endpoint() {
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }

    /** Refuses new connections, as the port of a process that has exited does. Otherwise the proxy accepts them, and then resets them. */
    void refuse() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Drops all data in this direction. The connections stay open. */
    public void drop(Direction direction) {
        rulesOf(direction).drop = true;
    }

    /** Drops all data, and lets no TCP handshake complete: Linux ignores them while the backlog of a port is full. */
    void silence() {
        drop(Direction.REQUESTS);
        drop(Direction.REPLIES);
        if (accepting.isDone()) {
            accepting = new CompletableFuture<>();
        }
        // The backlog holds one more than its size, and the waiting thread takes one. A closed connection keeps its
        // place.
        for (int i = 0; i < BACKLOG + 2; i++) {
            try (SocketChannel filler = SocketChannel.open()) {
                filler.configureBlocking(false);
                filler.connect(address);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Kills the next connection that transfers at least this many bytes at once: it stays open, but silent. */
    public void killNext(int minBytes) {
        trap.set(new Trap(minBytes, null));
    }

    /** Like {@link #killNext}, for each connection of this node, as if its large packets were lost. */
    public void killEach(TestNode caller, int minBytes) {
        trap.set(new Trap(minBytes, caller.name()));
    }

    /** Returns the number of killed connections since the last {@link #heal}. */
    public int killedConnections() {
        return killed.get();
    }

    /** Drops all data on the connections of this node, in both directions. */
    void dropDataOf(String caller) {
        partitioned.add(caller);
    }

    /** Looks up who has opened the new connections. During a partition, the data of a connection waits for this. */
    void identifyCallers() {
        List<Link> unknown = links.stream().filter(link -> link.caller == null).toList();
        Map<Integer, String> names = connectionOwners.names(
                unknown.stream().map(link -> link.client.getPort()).collect(Collectors.toSet()), address.getPort());
        unknown.forEach(link -> link.caller = names.get(link.client.getPort()));
    }

    /** Connections that wait together share one lookup. */
    private void identify(Link link) {
        lookups.lock();
        try {
            if (link.caller == null && !partitioned.isEmpty()) {
                identifyCallers();
            }
        } finally {
            lookups.unlock();
        }
    }

    /** Sets how much a new connection transfers at once. Each such chunk is delayed, so a delay also limits the bandwidth. */
    public void chunkBytes(int bytes) {
        chunkBytes = bytes;
    }

    /** Delays all data in this direction. */
    public void delay(Direction direction, Duration time) {
        delayEach(1, direction, time);
    }

    /**
     * Delays one in n chunks in this direction, and with it all later data. They are chosen at random: with a fixed stride, a request
     * and its reply would be delayed together, or periodic messages never.
     */
    public void delayEach(int nth, Direction direction, Duration time) {
        rulesOf(direction).delays = new Delays(nth, time);
    }

    /** Resets one connection: the one that would transfer the next byte after this many bytes in this direction. */
    public void resetAfter(Direction direction, long bytes) {
        rulesOf(direction).bytesUntilReset.set(bytes);
    }

    /** Ends all faults. Resets the connections that have lost data, because their streams are corrupt. */
    public synchronized void heal() {
        if (open && listener.isClosed()) {
            listener = listen(address);
            startAccepting();
        }
        rules.values().forEach(Rules::clear);
        partitioned.clear();
        trap.set(Trap.NONE);
        killed.set(0);
        accepting.complete(null);
        heals.incrementAndGet();
        links.stream().filter(link -> link.hasLostData).forEach(Link::reset);
    }

    /** Resets all connections. */
    public void reset() {
        links.forEach(Link::reset);
    }

    /** Returns the number of received bytes in this direction, including dropped ones. */
    public long bytes(Direction direction) {
        return rulesOf(direction).bytes.get();
    }

    /** Returns the number of dropped bytes in this direction. */
    public long droppedBytes(Direction direction) {
        return rulesOf(direction).droppedBytes.get();
    }

    /** Returns the number of delayed chunks in this direction. */
    public long delayedChunks(Direction direction) {
        return rulesOf(direction).delayedChunks.get();
    }

    /** Returns the number of connections that {@link #resetAfter} has reset. */
    public int resets(Direction direction) {
        return rulesOf(direction).resets.get();
    }

    /** Returns the number of accepted connections. */
    public int connections() {
        return accepted.get();
    }

    @Override
    public synchronized void close() {
        open = false;
        accepting.complete(null);
        refuse();
        reset();
    }

    private Rules rulesOf(Direction direction) {
        Rules found = rules.get(direction);
        if (found == null) {
            throw new IllegalStateException("no rules for " + direction);
        }
        return found;
    }

    private void accept(ServerSocket socket) {
        while (!socket.isClosed()) {
            try {
                Socket client = socket.accept();
                accepting.join();
                accepted.incrementAndGet();
                connect(client);
            } catch (IOException e) {
                if (!socket.isClosed()) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    private void connect(Socket client) throws IOException {
        Socket server = new Socket();
        try {
            if (!source.equals(target.getAddress())) {
                server.bind(new InetSocketAddress(source, 0));
            }
            server.connect(target);
        } catch (IOException e) {
            server.close();
            client.setSoLinger(true, 0);
            client.close();
            return;
        }
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
        Link link = new Link(client, server);
        links.add(link);
        daemon("proxy-requests", () -> link.pump(client, server, rulesOf(Direction.REQUESTS)));
        daemon("proxy-replies", () -> link.pump(server, client, rulesOf(Direction.REPLIES)));
    }

    private static void daemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Which connections to kill: all of a caller, or without one only the first. */
    private record Trap(int minBytes, @Nullable String caller) {
        static final Trap NONE = new Trap(Integer.MAX_VALUE, null);
    }

    /** Which chunks to delay, and the length of the delay. */
    private record Delays(int nth, Duration time) {
        static final Delays NONE = new Delays(1, Duration.ZERO);
    }

    /** The faults and the counters of one direction. */
    private static final class Rules {
        static final long NO_RESET = -1;
        private static final AtomicLong SEEDS = new AtomicLong();

        final AtomicLong bytes = new AtomicLong();
        final AtomicLong droppedBytes = new AtomicLong();
        final AtomicLong bytesUntilReset = new AtomicLong(NO_RESET);
        final AtomicInteger resets = new AtomicInteger();
        volatile boolean drop;
        final Random random = new Random(SEEDS.incrementAndGet());
        final AtomicLong delayedChunks = new AtomicLong();
        volatile Delays delays = Delays.NONE;

        void clear() {
            drop = false;
            delays = Delays.NONE;
            bytesUntilReset.set(NO_RESET);
        }

        void delayChunk() {
            Delays now = delays;
            if (!now.time.isZero() && random.nextInt(now.nth) == 0) {
                delayedChunks.incrementAndGet();
                LockSupport.parkNanos(now.time.toNanos());
            }
        }

        /**
         * Returns how many of these bytes may pass before the connection is reset, or all of them if no reset is due.
         */
        int allowed(int count) {
            while (true) {
                long left = bytesUntilReset.get();
                if (left == NO_RESET) {
                    return count;
                }
                if (bytesUntilReset.compareAndSet(left, left < count ? NO_RESET : left - count)) {
                    return (int) Math.min(left, count);
                }
            }
        }
    }

    /** A connection through the proxy. */
    private final class Link {
        private final Socket client;
        private final Socket server;
        private volatile @Nullable String caller;
        private volatile boolean dead;
        volatile boolean hasLostData;

        Link(Socket client, Socket server) {
            this.client = client;
            this.server = server;
        }

        void pump(Socket from, Socket to, Rules rules) {
            byte[] chunk = new byte[chunkBytes];
            try (InputStream in = from.getInputStream();
                    OutputStream out = to.getOutputStream()) {
                for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
                    rules.bytes.addAndGet(count);
                    rules.delayChunk();
                    int earlierHeals = heals.get();
                    if (!dead && isTrapped(count)) {
                        dead = true;
                        hasLostData = true;
                        killed.incrementAndGet();
                    }
                    if (dead || rules.drop || isPartitioned()) {
                        hasLostData = true;
                        rules.droppedBytes.addAndGet(count);
                        // A heal at this moment has not seen the loss, and TCP never goes on after a gap.
                        if (heals.get() != earlierHeals) {
                            reset();
                            return;
                        }
                        continue;
                    }
                    int allowed = rules.allowed(count);
                    out.write(chunk, 0, allowed);
                    if (allowed < count) {
                        rules.resets.incrementAndGet();
                        reset();
                        return;
                    }
                }
            } catch (IOException e) {
                reset();
            } finally {
                links.remove(this);
            }
        }

        private boolean isTrapped(int bytes) {
            Trap set = trap.get();
            if (bytes < set.minBytes()) {
                return false;
            }
            String victim = set.caller();
            if (victim == null) {
                return trap.compareAndSet(set, Trap.NONE);
            }
            if (caller == null) {
                identifyCallers();
            }
            // The fault may have ended during the lookup.
            return victim.equals(caller) && trap.get().equals(set);
        }

        /** Identifies the caller only if a node is partitioned, because the lookup in the kernel is slow. */
        private boolean isPartitioned() {
            if (partitioned.isEmpty()) {
                return false;
            }
            if (caller == null) {
                identify(this);
            }
            String known = caller;
            // A connection that has ended meanwhile is not looked up.
            return known == null ? !partitioned.isEmpty() : partitioned.contains(known);
        }

        void reset() {
            resetOne(client);
            resetOne(server);
            links.remove(this);
        }

        private void resetOne(Socket socket) {
            try {
                socket.setSoLinger(true, 0);
                socket.close();
            } catch (IOException alreadyClosed) {
                // The socket is already closed.
            }
        }
    }
}
