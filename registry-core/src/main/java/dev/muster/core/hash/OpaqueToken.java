// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.hash;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.Optional;

/**
 * Encodes a client's position in a sequence of changes or events as a token: a format byte, numbers and a checksum. Clients treat
 * tokens as opaque bytes. The checksum detects a token that is truncated, changed or meant for something else. Stateless.
 */
public final class OpaqueToken {
    private static final byte FORMAT = 1;

    private OpaqueToken() {}

    /** Encodes the numbers. {@code context} is covered by the checksum, but not contained in the token. */
    public static ByteString encode(long[] numbers, long... context) {
        ByteBuffer bytes = ByteBuffer.allocate(size(numbers.length)).put(FORMAT);
        for (long number : numbers) {
            bytes.putLong(number);
        }
        return ByteString.copyFrom(bytes.putLong(checksum(numbers, context)).flip());
    }

    /** Decodes {@code count} numbers; empty if this is not a token of them for the same context. */
    public static Optional<long[]> decode(ByteString token, int count, long... context) {
        if (token.size() != size(count) || token.byteAt(0) != FORMAT) {
            return Optional.empty();
        }
        ByteBuffer bytes = token.asReadOnlyByteBuffer();
        bytes.get();
        long[] numbers = new long[count];
        for (int i = 0; i < count; i++) {
            numbers[i] = bytes.getLong();
        }
        return bytes.getLong() == checksum(numbers, context) ? Optional.of(numbers) : Optional.empty();
    }

    private static int size(int count) {
        return 1 + (count + 1) * Long.BYTES;
    }

    private static long checksum(long[] numbers, long[] context) {
        LongBuffer all = LongBuffer.allocate(1 + numbers.length + context.length);
        return Fingerprint.mix(all.put(FORMAT).put(numbers).put(context).array());
    }
}
