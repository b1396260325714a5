// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Encodes the response to a query. Leaves out what does not fit. Stateless.
 *
 * <p>This class replaces {@code netty-codec-dns} for two reasons. HAProxy accepts only 512 bytes by default: 11 servers fit if the
 * records point to the name in the question, but only 6 with that codec, which repeats the name. The codec also gives no answer to
 * malformed queries.
 */
final class DnsResponse {
    static final int MIN_PAYLOAD_BYTES = 512;
    /** The maximum size of a UDP response. Larger packets may be fragmented, and some networks drop fragments. */
    static final int MAX_UDP_BYTES = 1_232;

    static final int MAX_TCP_BYTES = 65_535;
    static final int WANTS_SIGNATURES = 0x8000;

    private static final int RESPONSE = 0x8000;
    private static final int AUTHORITATIVE = 0x0400;
    private static final int TRUNCATED = 0x0200;
    /** The header flags copied from the query: the opcode and RD. Other flags are not copied, because some clients refuse AD and CD. */
    private static final int REPEATED_FLAGS = 0x7900;

    private static final int EXTENSION_BYTES = 11;

    private DnsResponse() {}

    /** Returns a response without a question, for a message that is not a valid query. */
    static byte[] write(DnsQuery.Header header, ResponseCode code) {
        ByteBuffer out = ByteBuffer.allocate(DnsQuery.HEADER_BYTES);
        writeHeader(out, header, code.lowBits());
        return out.array();
    }

    /** Returns the response, of at most {@code maxBytes}. */
    static byte[] write(DnsQuery query, DnsAnswer answer, int maxBytes, RandomGenerator random) {
        boolean isExtended = query.payloadBytes() > 0;
        int room = maxBytes - DnsQuery.HEADER_BYTES - query.question().size() - (isExtended ? EXTENSION_BYTES : 0);
        List<ResourceRecord> answers =
                fitting(answer.rotates() ? rotated(answer.answers(), random) : answer.answers(), room);
        boolean isTruncated = answers.size() < answer.answers().size();
        List<ResourceRecord> authority = fitting(answer.authority(), room);
        List<ResourceRecord> additional = isTruncated ? List.of() : fitting(answer.additional(), room - size(answers));

        ByteBuffer out = ByteBuffer.allocate(maxBytes - room + size(answers) + size(authority) + size(additional));
        writeHeader(
                out,
                query.header(),
                answer.code().lowBits()
                        | (answer.isAuthoritative() ? AUTHORITATIVE : 0)
                        | (isTruncated ? TRUNCATED : 0));
        out.putShort(4, (short) 1)
                .putShort(6, (short) answers.size())
                .putShort(8, (short) authority.size())
                .putShort(10, (short) (additional.size() + (isExtended ? 1 : 0)));
        query.question().copyTo(out);
        answers.forEach(record -> record.writeTo(out));
        authority.forEach(record -> record.writeTo(out));
        additional.forEach(record -> record.writeTo(out));
        if (isExtended) {
            out.put((byte) 0)
                    .putShort((short) RecordType.OPT)
                    .putShort((short) MAX_UDP_BYTES)
                    .putInt(answer.code().highBits() << 24 | (query.wantsSignatures() ? WANTS_SIGNATURES : 0))
                    .putShort((short) 0);
        }
        return out.array();
    }

    private static void writeHeader(ByteBuffer out, DnsQuery.Header header, int flags) {
        out.putShort((short) header.id())
                .putShort((short) (RESPONSE | (header.flags() & REPEATED_FLAGS) | flags))
                .position(DnsQuery.HEADER_BYTES);
    }

    /** Returns the first records that fit into this number of bytes. */
    private static List<ResourceRecord> fitting(List<ResourceRecord> records, int bytes) {
        int rest = bytes;
        for (int i = 0; i < records.size(); i++) {
            rest -= records.get(i).size();
            if (rest < 0) {
                return records.subList(0, i);
            }
        }
        return records;
    }

    private static int size(List<ResourceRecord> records) {
        return records.stream().mapToInt(ResourceRecord::size).sum();
    }

    private static List<ResourceRecord> rotated(List<ResourceRecord> records, RandomGenerator random) {
        if (records.size() < 2) {
            return records;
        }
        List<ResourceRecord> rotated = new ArrayList<>(records);
        Collections.rotate(rotated, random.nextInt(records.size()));
        return rotated;
    }
}
