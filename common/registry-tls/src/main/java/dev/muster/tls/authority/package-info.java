// SPDX-License-Identifier: Apache-2.0
/**
 * Issues certificates: a certificate authority in a folder of PEM files. Start here:
 * {@link dev.muster.tls.authority.TlsFolder}.
 */
@NullMarked
package dev.muster.tls.authority;

import org.jspecify.annotations.NullMarked;
