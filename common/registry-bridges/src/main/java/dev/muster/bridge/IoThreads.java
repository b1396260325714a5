// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;

/**
 * The daemon threads of a port, which close all their sockets when they end. Netty's own threads leave them open if the shutdown
 * begins while they run a task and has no quiet period. The clients of these sockets would wait for ever.
 */
public final class IoThreads extends MultiThreadIoEventLoopGroup {
    public IoThreads(String name, int threads) {
        super(threads, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... arguments) {
        return new SingleThreadIoEventLoop(this, executor, handlers) {
            @Override
            protected boolean confirmShutdown() {
                if (!isShuttingDown()) {
                    return false;
                }
                ioHandler().prepareToDestroy();
                return super.confirmShutdown();
            }
        };
    }
}
