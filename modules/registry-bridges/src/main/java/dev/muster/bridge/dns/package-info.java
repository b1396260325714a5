// SPDX-License-Identifier: Apache-2.0
/**
 * A name server for the zone {@code muster}. Start with {@link dev.muster.bridge.dns.Zone}, which knows the names, and
 * {@link dev.muster.bridge.dns.DnsPort}.
 */
@NullMarked
package dev.muster.bridge.dns;

import org.jspecify.annotations.NullMarked;
