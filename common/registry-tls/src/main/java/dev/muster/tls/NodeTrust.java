// SPDX-License-Identifier: Apache-2.0
package dev.muster.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts a server if a trusted authority has issued its certificate, and the certificate either identifies a node or
 * contains the host name of the connection. Nodes can therefore get other addresses without new certificates.
 * Thread-safe.
 */
final class NodeTrust extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager authorities;

    /** Creates a trust manager for these authorities. */
    NodeTrust(X509ExtendedTrustManager authorities) {
        this.authorities = authorities;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        CertificateExpiry.check(chain, Instant.now());
        authorities.checkServerTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        CertificateExpiry.check(chain, Instant.now());
        if (isNode(chain)) {
            authorities.checkServerTrusted(chain, authType);
        } else {
            authorities.checkServerTrusted(chain, authType, socket);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        CertificateExpiry.check(chain, Instant.now());
        if (isNode(chain)) {
            authorities.checkServerTrusted(chain, authType);
        } else {
            authorities.checkServerTrusted(chain, authType, engine);
        }
    }

    private static boolean isNode(X509Certificate[] chain) {
        return chain.length > 0 && CertificateNames.node(chain[0]).isPresent();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        CertificateExpiry.check(chain, Instant.now());
        authorities.checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        CertificateExpiry.check(chain, Instant.now());
        authorities.checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        CertificateExpiry.check(chain, Instant.now());
        authorities.checkClientTrusted(chain, authType, engine);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
    }
}
