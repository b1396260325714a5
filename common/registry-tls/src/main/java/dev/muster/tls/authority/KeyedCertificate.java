// SPDX-License-Identifier: Apache-2.0
package dev.muster.tls.authority;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;

/** A certificate with its private key. Immutable. */
record KeyedCertificate(X509Certificate certificate, PrivateKey key) {}
