// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.view;

import dev.muster.client.internal.connection.NodePool;
import dev.muster.client.internal.connection.NodeStream;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.v1.WatchGrpc;
import dev.muster.v1.WatchRequest;
import dev.muster.v1.WatchResponse;
import java.time.Duration;
import java.util.Iterator;

/**
 * Looks for a node with memory for views, by opening an empty watch stream at each other node. The working stream stays
 * until such a node is found: if all nodes are full, its views might not be admitted again. Confined to the event loop.
 */
final class CapacityProbe {
    /** A node may have room for a stream but not for all views, so moves are at least this far apart. */
    static final Duration MOVE_INTERVAL = Duration.ofSeconds(30);

    private final EventLoop loop;
    private final NodePool nodePool;
    private final Runnable move;

    /** Whether a search is running, or the pause after it. */
    private boolean isBusy;

    /** {@code move} has to replace the stream by one to the home. */
    CapacityProbe(EventLoop loop, NodePool nodePool, Runnable move) {
        this.loop = loop;
        this.nodePool = nodePool;
        this.move = move;
    }

    /** Called whenever the node of this stream has had no memory for a view. */
    void search(NodeStream<?, ?> full, WatchRequest hello) {
        if (!isBusy) {
            isBusy = true;
            probeNext(full, hello, nodePool.alternativesTo(full.address()).iterator());
        }
    }

    private void probeNext(NodeStream<?, ?> full, WatchRequest hello, Iterator<String> candidates) {
        if (!full.isOpen() || !candidates.hasNext()) {
            pause(WatchStream.RESUBSCRIBE_PAUSE);
            return;
        }
        NodeStream<WatchRequest, WatchResponse> probe = new NodeStream<>(
                loop,
                candidates.next(),
                (from, frame) -> {
                    from.cancel();
                    if (full.isOpen()
                            && frame.hasHello()
                            && WatchStream.isCurrent(frame.getHello().getHeader())) {
                        pause(MOVE_INTERVAL);
                        nodePool.moveHome(from.address());
                        move.run();
                    } else {
                        probeNext(full, hello, candidates);
                    }
                },
                (from, failure) -> {
                    if (!failure.answered() && full.isOpen()) {
                        nodePool.connectionFailed(from.address(), failure);
                    }
                    probeNext(full, hello, candidates);
                });
        probe.open(
                observer -> WatchGrpc.newStub(nodePool.channel(probe.address())).open(observer));
        probe.send(hello);
        probe.expectFrameWithin(WatchStream.HELLO_TIMEOUT);
    }

    private void pause(Duration time) {
        loop.schedule(time, () -> isBusy = false);
    }
}
