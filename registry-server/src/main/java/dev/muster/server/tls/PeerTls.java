// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import dev.muster.config.node.TlsMode;
import dev.muster.server.raft.transport.PeerSecurity;
import dev.muster.tls.CertificateNames;
import dev.muster.tls.TlsCredentials;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;

/**
 * TLS between the Raft ports of nodes. Both sides have to present the certificate of a node. While the mode accepts
 * plaintext, the first byte of a connection decides. Thread-safe.
 */
final class PeerTls implements PeerSecurity {
    /** The first byte of every TLS connection. */
    private static final byte TLS_HANDSHAKE = 0x16;

    private final TlsMode mode;
    private final Supplier<TlsCredentials> credentials;

    PeerTls(TlsMode mode, Supplier<TlsCredentials> credentials) {
        this.mode = mode;
        this.credentials = credentials;
    }

    @Override
    public Streams connect(Socket connected) throws IOException {
        if (!mode.connectsWithTls()) {
            return Streams.of(connected);
        }
        InetSocketAddress address = (InetSocketAddress) connected.getRemoteSocketAddress();
        return handshake((SSLSocket) credentials
                .get()
                .context()
                .getSocketFactory()
                .createSocket(connected, address.getAddress().getHostAddress(), address.getPort(), true));
    }

    @Override
    public Streams accept(Socket accepted) throws IOException {
        int first = accepted.getInputStream().read();
        if (first < 0) {
            throw new EOFException("the other side closed the connection before it sent anything");
        }
        InputStream consumed = new ByteArrayInputStream(new byte[] {(byte) first});
        if (first == TLS_HANDSHAKE) {
            SSLSocket socket =
                    (SSLSocket) credentials.get().context().getSocketFactory().createSocket(accepted, consumed, true);
            socket.setNeedClientAuth(true);
            return handshake(socket);
        }
        if (mode.acceptsPlaintext()) {
            return new Streams(
                    new SequenceInputStream(consumed, accepted.getInputStream()), accepted.getOutputStream());
        }
        throw new IOException("the other side does not use TLS (expected: TLS, because tls.mode is require)");
    }

    private static Streams handshake(SSLSocket socket) throws IOException {
        socket.startHandshake();
        Certificate owner = socket.getSession().getPeerCertificates()[0];
        if (CertificateNames.node((X509Certificate) owner).isEmpty()) {
            throw new SSLPeerUnverifiedException("the certificate of "
                    + ((X509Certificate) owner).getSubjectX500Principal().getName()
                    + " does not identify a node (expected: the URI " + CertificateNames.NODE_URI + "NAME)");
        }
        return new Streams(socket.getInputStream(), socket.getOutputStream());
    }
}
