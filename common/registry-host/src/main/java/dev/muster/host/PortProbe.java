// SPDX-License-Identifier: Apache-2.0
package dev.muster.host;

import dev.muster.config.HostPort;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;

/**
 * Finds out whether anything answers at the client port of a node. It needs no certificates: a node without TLS answers the HTTP/2
 * preface with its settings, and one with TLS sends an alert or closes the connection. Thread-safe.
 */
public final class PortProbe {
    /** The minimum timeout. A shorter one would mistake a distant or busy node for a silent one. */
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(2);

    private static final String HTTP2_PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

    private final int timeoutMillis;
    private final Resolver resolver;

    public PortProbe(Duration timeout, Resolver resolver) {
        this.timeoutMillis = Math.toIntExact(Math.max(timeout.toMillis(), MIN_TIMEOUT.toMillis()));
        this.resolver = resolver;
    }

    /** Finds the addresses of a host. */
    @FunctionalInterface
    public interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    /** What was found at a port. */
    public enum Result {
        /** The connection was refused, or there was no answer in time. */
        SILENT(0),
        /** This host could not ask: the name cannot be resolved, or it has no route to that network. */
        NOT_ASKED(1),
        /** Something has sent data, or has accepted and closed the connection. */
        ANSWERS(2);

        private final int weight;

        Result(int weight) {
            this.weight = weight;
        }
    }

    /** Probes the port at all addresses of the host. The result is {@code SILENT} only if it is for every address. */
    public Result probe(HostPort port) {
        try {
            return Arrays.stream(resolver.resolve(port.host()))
                    .map(address -> probe(new InetSocketAddress(address, port.port())))
                    .max(Comparator.comparingInt(result -> result.weight))
                    .orElse(Result.NOT_ASKED);
        } catch (UnknownHostException e) {
            return Result.NOT_ASKED;
        }
    }

    private Result probe(InetSocketAddress address) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, timeoutMillis);
            return greet(socket);
        } catch (ConnectException | SocketTimeoutException | NoRouteToHostException e) {
            // "No route to host" is how a network reports its own timeout for a machine that is off.
            return Result.SILENT;
        } catch (IOException e) {
            return Result.NOT_ASKED;
        }
    }

    private Result greet(Socket socket) {
        try {
            socket.setSoTimeout(timeoutMillis);
            socket.getOutputStream().write(HTTP2_PREFACE.getBytes(StandardCharsets.US_ASCII));
            var _ = socket.getInputStream().read();
            return Result.ANSWERS;
        } catch (SocketTimeoutException e) {
            return Result.SILENT;
        } catch (IOException reset) {
            return Result.ANSWERS;
        }
    }
}
