// SPDX-License-Identifier: Apache-2.0
/**
 * The REST API of Eureka, as far as its clients use it. Start with {@link dev.muster.bridge.eureka.EurekaBridge}.
 *
 * <h2>Differences from a server of Eureka</h2>
 *
 * <p>docs/reference/eureka.md lists all topics. These have further details:
 *
 * <ul>
 *   <li>Ids: The lists always have an {@code instanceId}. For an id that Muster does not allow, such as {@code orders:}
 *       or one with a space, all other clients see its first letters and a hash.
 *   <li>Ports: An instance without a port other than 0 is refused. If no port is enabled, {@code port} counts as
 *       enabled. Otherwise the number of a disabled port is not kept.
 *   <li>Metadata: At most 63 entries and 4 KiB, including about 0.5 KiB for the URLs and other fields of Eureka. The
 *       lists add {@code weight} and {@code zone}, and leave out the entry {@code $} and entries whose name begins with
 *       an at sign. Only Eureka clients see values with line breaks. In XML, {@code _} replaces characters that the
 *       name of an element cannot have.
 *   <li>Other fields: Not kept from a registration: empty fields, {@code countryId}, {@code sid}, {@code asgName},
 *       {@code isCoordinatingDiscoveryServer}, {@code overriddenStatus}, and Amazon's metadata except
 *       {@code instance-id} and {@code availability-zone}. {@code actionType} is always {@code MODIFIED}. The
 *       timestamps of {@code leaseInfo} are those of the registration. XML has {@code overriddenStatus} beside
 *       {@code overriddenstatus}.
 *   <li>Status: {@code OUT_OF_SERVICE} is {@code draining}; an instance with the weight 0 is out of service, too.
 *       {@code UNKNOWN} is {@code DOWN}, and its heartbeats succeed. {@code up} is {@code UP}, and other words are
 *       refused; Eureka takes both for {@code UNKNOWN}. A client can change between {@code UP} and
 *       {@code OUT_OF_SERVICE} by registering again, which Eureka ignores.
 *   <li>Overrides: An override is stored also if the instance has that status already. If it ends without a
 *       {@code value}, the last status of the client counts again, not {@code UNKNOWN}. {@code UP} is refused while the
 *       weight is 0.
 *   <li>The list of changes: {@code apps/delta} has all instances, and no removed ones: clients notice a removal by the
 *       hash code, and then read the whole list. {@code versions__delta} is a hash of the list, not a counter.
 *   <li>Errors: The header {@code X-Muster-Error} has the reason. Only a refused registration has a body, with the same
 *       reason as plain text. An override with a wrong status gets 400, not 500.
 * </ul>
 */
@NullMarked
package dev.muster.bridge.eureka;

import org.jspecify.annotations.NullMarked;
