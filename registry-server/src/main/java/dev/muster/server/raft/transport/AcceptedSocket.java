// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.transport;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An accepted peer socket that tracks how much of the current request has arrived. The bytes are counted below TLS,
 * because one TLS record can take seconds on a slow link. One thread reads; any thread may query the progress.
 */
final class AcceptedSocket extends Socket {
    private final AtomicLong bytesOfRequest = new AtomicLong();
    private final AtomicInteger unanswered = new AtomicInteger();
    private volatile boolean isReading;

    /** Whether incoming bytes count as part of a request. False during the handshake, and while a ping is answered. */
    private volatile boolean takesRequest;

    /** A port that accepts such sockets. */
    static final class Port extends ServerSocket {
        Port() throws IOException {}

        @Override
        public AcceptedSocket accept() throws IOException {
            AcceptedSocket socket = new AcceptedSocket();
            implAccept(socket);
            return socket;
        }
    }

    void beforeRequest() {
        bytesOfRequest.set(0);
        takesRequest = true;
    }

    void onPing() {
        takesRequest = false;
    }

    void onRequest() {
        unanswered.incrementAndGet();
    }

    void onAnswered() {
        unanswered.decrementAndGet();
    }

    /**
     * Whether this node has work on the socket: received bytes that it has not read yet, or a request that it has not
     * answered yet. The sender then waits for this node, and not for the network.
     */
    boolean isBusy() {
        try {
            return takesRequest && (super.getInputStream().available() > 0 || !isReading || unanswered.get() > 0);
        } catch (IOException closed) {
            return false;
        }
    }

    /** The number of bytes received of an incomplete request. */
    long partialBytes() {
        return takesRequest && isReading ? bytesOfRequest.get() : 0;
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return new FilterInputStream(super.getInputStream()) {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                isReading = true;
                int count = in.read(buffer, offset, length);
                isReading = false;
                bytesOfRequest.addAndGet(Math.max(0, count));
                return count;
            }
        };
    }
}
