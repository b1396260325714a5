// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.election;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * Tests with TCP handshakes whether another host is up. A kernel completes them even for a process that is paused or
 * overloaded. No method blocks. Not thread-safe.
 */
final class TcpHandshakes implements SilentLeaderDetector.Handshakes {
    private final InetSocketAddress address;
    private final List<SocketChannel> attempts = new ArrayList<>();
    private boolean hasFailedLocally;

    /** Creates a tester for an address that is already resolved. */
    TcpHandshakes(InetSocketAddress address) {
        this.address = address;
    }

    @Override
    public void start() {
        try {
            SocketChannel attempt = SocketChannel.open();
            attempts.add(attempt);
            attempt.configureBlocking(false);
            attempt.connect(address);
        } catch (ConnectException | NoRouteToHostException unanswered) {
            // The failure has closed the channel.
        } catch (IOException noSocket) {
            hasFailedLocally = true;
        }
    }

    @Override
    public boolean allHaveFailed() {
        return !hasFailedLocally && attempts.stream().noneMatch(TcpHandshakes::isComplete);
    }

    private static boolean isComplete(SocketChannel attempt) {
        try {
            return attempt.isOpen() && attempt.finishConnect();
        } catch (IOException refused) {
            return false;
        }
    }

    @Override
    public void clear() {
        for (SocketChannel attempt : attempts) {
            try {
                attempt.close();
            } catch (IOException e) {
                // The channel is not used any more.
            }
        }
        attempts.clear();
        hasFailedLocally = false;
    }
}
