// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import java.util.List;

/**
 * The content of the answer to a DNS query, before it is encoded. Immutable.
 *
 * @param answers the records of the type that was asked for
 * @param authority the SOA record of the zone, if there are no answers
 * @param additional records that the client probably asks for next
 * @param rotates whether the order of the answers may vary between responses, which spreads the load of clients that use only the first
 *     records
 */
record DnsAnswer(
        ResponseCode code,
        List<ResourceRecord> answers,
        List<ResourceRecord> authority,
        List<ResourceRecord> additional,
        boolean rotates) {
    /** The name exists, and has no records of this type. */
    static final DnsAnswer NO_RECORDS = of(ResponseCode.NO_ERROR);

    static final DnsAnswer NO_SUCH_NAME = of(ResponseCode.NO_SUCH_NAME);

    static DnsAnswer of(ResponseCode code) {
        return new DnsAnswer(code, List.of(), List.of(), List.of(), false);
    }

    static DnsAnswer of(List<ResourceRecord> answers, List<ResourceRecord> additional) {
        return new DnsAnswer(ResponseCode.NO_ERROR, answers, List.of(), additional, false);
    }

    static DnsAnswer addresses(List<ResourceRecord> addresses) {
        return new DnsAnswer(ResponseCode.NO_ERROR, addresses, List.of(), List.of(), true);
    }

    /**
     * Answers a query for a name that encodes an IP address, such as {@code 0a000005.addr.muster} from {@link DnsNames#of}. {@code labels}
     * are the labels before the address domain, here {@code addr.muster}.
     */
    static DnsAnswer ofAddressName(List<String> labels, int type) {
        if (labels.isEmpty()) {
            return NO_RECORDS;
        }
        byte[] address = labels.size() == 1 ? DnsNames.parse(labels.get(0)) : null;
        if (address == null) {
            return NO_SUCH_NAME;
        }
        ResourceRecord record = ResourceRecord.address(ResourceRecord.ASKED_NAME, address);
        return record.type() == type || type == RecordType.ANY ? addresses(List.of(record)) : NO_RECORDS;
    }

    DnsAnswer withAuthority(ResourceRecord zone) {
        return new DnsAnswer(code, answers, List.of(zone), additional, rotates);
    }

    /** Whether the answer is authoritative, that is, about a name in a zone that this node serves. */
    boolean isAuthoritative() {
        return code == ResponseCode.NO_ERROR || code == ResponseCode.NO_SUCH_NAME;
    }

    /** Whether the answer says that the name, or its records of this type, do not exist. */
    boolean isNegative() {
        return isAuthoritative() && answers.isEmpty();
    }
}
