// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * A listening socket with a maximum number of connections. A connection beyond the maximum is closed before anything is
 * read from it. Confined to its event loop, except for the counter.
 */
public final class BoundedServerChannel extends NioServerSocketChannel {
    private final IntSupplier maxConnections;
    private final Predicate<Channel> admits;
    private final AtomicInteger connections = new AtomicInteger();

    /** Creates a socket for at most so many connections. Asks for the maximum at each new one. */
    public BoundedServerChannel(IntSupplier maxConnections) {
        this(maxConnections, connection -> true);
    }

    /** Creates a socket that also closes the new connections which {@code admits} refuses. */
    BoundedServerChannel(IntSupplier maxConnections, Predicate<Channel> admits) {
        this.maxConnections = maxConnections;
        this.admits = admits;
    }

    @Override
    protected int doReadMessages(List<Object> accepted) throws Exception {
        int count = super.doReadMessages(accepted);
        if (count > 0) {
            Channel connection = (Channel) accepted.get(accepted.size() - 1);
            if (connections.incrementAndGet() > maxConnections.getAsInt() || !admits.test(connection)) {
                accepted.remove(accepted.size() - 1);
                connections.decrementAndGet();
                connection.unsafe().closeForcibly();
            } else {
                connection.closeFuture().addListener(closed -> connections.decrementAndGet());
            }
        }
        return count;
    }
}
