// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.memory.MemoryBudget;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * A listening socket that limits the number of connections, and starts accepted connections gradually through an
 * {@link Admission} queue. At the limit, it closes the connection that has waited longest in the queue, or the new
 * connection if none waits. It also closes a connection for which the node has no memory. Nothing is read from these
 * connections. Confined to its event loop, except for the counter of started connections.
 */
public final class BoundedServerChannel extends NioServerSocketChannel {
    /** Estimated heap bytes per connection, without its calls. */
    private static final int CONNECTION_BYTES = 8 * 1024;

    private final IntSupplier maxConnections;
    private final MemoryBudget budget;
    private final Predicate<Channel> admits;
    private final Admission<Channel> admission = new Admission<>(this::start);
    private final AtomicInteger started = new AtomicInteger();

    /**
     * Creates a socket with a limit on its connections. {@code maxConnections} is read again for each new connection.
     */
    public BoundedServerChannel(IntSupplier maxConnections, MemoryBudget budget) {
        this(maxConnections, budget, connection -> true);
    }

    /** Creates a socket that also closes the new connections which {@code admits} refuses. */
    BoundedServerChannel(IntSupplier maxConnections, MemoryBudget budget, Predicate<Channel> admits) {
        this.budget = budget;
        this.maxConnections = maxConnections;
        this.admits = admits;
    }

    /** Whether a further connection would have to wait for its turn. Thread-safe. */
    boolean isSaturated() {
        return admission.isSaturated();
    }

    @Override
    protected int doReadMessages(List<Object> accepted) throws Exception {
        int count = super.doReadMessages(accepted);
        if (count > 0) {
            Channel connection = (Channel) accepted.remove(accepted.size() - 1);
            if (started.get() + admission.waiting() < maxConnections.getAsInt() || closeOldestWaiting()) {
                admission.add(connection);
            } else {
                connection.unsafe().closeForcibly();
            }
        }
        return count;
    }

    private void start(Channel connection, Runnable onStarted) {
        MemoryBudget.Share share = budget.forClient(CONNECTION_BYTES);
        if (share != null && admits.test(connection)) {
            // The bootstrap assigns the connection to its thread, or closes it.
            pipeline().fireChannelRead(connection);
        } else {
            connection.unsafe().closeForcibly();
        }
        if (share == null || !connection.isOpen()) {
            if (share != null) {
                share.close();
            }
            report(onStarted);
            return;
        }
        started.incrementAndGet();
        connection.closeFuture().addListener(closed -> {
            started.decrementAndGet();
            share.close();
        });
        try {
            // Uses schedule() instead of execute(): a scheduled task runs only after the connection's thread has read
            // from its connections again.
            var _ = connection.eventLoop().schedule(() -> report(onStarted), 0, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException portCloses) {
            // The port is closing, so no further connection has to be started.
        }
    }

    private void report(Runnable onStarted) {
        try {
            eventLoop().execute(onStarted);
        } catch (RejectedExecutionException portIsClosed) {
            // The port is closed, so no further connection has to be started.
        }
    }

    private boolean closeOldestWaiting() {
        var oldest = admission.removeOldest();
        oldest.ifPresent(connection -> connection.unsafe().closeForcibly());
        return oldest.isPresent();
    }

    @Override
    protected void doClose() throws Exception {
        while (admission.waiting() > 0) {
            closeOldestWaiting();
        }
        super.doClose();
    }
}
