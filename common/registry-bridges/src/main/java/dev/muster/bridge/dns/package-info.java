// SPDX-License-Identifier: Apache-2.0
/**
 * A name server for the zone {@code muster}, and for zones with the names of Consul. Start with {@link dev.muster.bridge.dns.Zones} and
 * {@link dev.muster.bridge.dns.DnsPort}.
 */
@NullMarked
package dev.muster.bridge.dns;

import org.jspecify.annotations.NullMarked;
