// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import java.util.List;

/**
 * What the server knows about a name. Immutable.
 *
 * @param answers the records of the type that was asked for
 * @param additional records that the client probably asks for next
 * @param rotates whether the answers have no order, so that clients that use only the first ones share the load
 */
record DnsAnswer(ResponseCode code, List<ResourceRecord> answers, List<ResourceRecord> additional, boolean rotates) {
    /** The name exists, and has no records of this type. */
    static final DnsAnswer NO_RECORDS = of(ResponseCode.NO_ERROR);

    static DnsAnswer of(ResponseCode code) {
        return new DnsAnswer(code, List.of(), List.of(), false);
    }

    static DnsAnswer addresses(List<ResourceRecord> addresses) {
        return new DnsAnswer(ResponseCode.NO_ERROR, addresses, List.of(), true);
    }

    /** Whether the answer is about a name of the zone. */
    boolean isAuthoritative() {
        return code == ResponseCode.NO_ERROR || code == ResponseCode.NO_SUCH_NAME;
    }
}
