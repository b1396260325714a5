// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.hash;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * Computes 64-bit fingerprints. For bytes this is FarmHash Fingerprint64.
 *
 * <p>The same input has the same fingerprint on every platform and in every release, because logs and snapshots contain
 * fingerprints. They detect accidental differences, but do not protect against an attacker. Stateless, thus
 * thread-safe.
 */
public final class Fingerprint {
    private static final HashFunction FARM = Hashing.farmHashFingerprint64();

    /**
     * The first of two odd constants with which numbers are mixed. They make the result depend on the order of the numbers, and on
     * numbers that are zero.
     */
    private static final long MULTIPLIER = 0x9fb21c651e98df25L;

    private static final long INCREMENT = 0x9e3779b97f4a7c15L;

    private Fingerprint() {}

    public static long of(byte[] bytes) {
        return FARM.hashBytes(bytes).asLong();
    }

    /** Fingerprint of the bytes between the two offsets. */
    public static long of(byte[] bytes, int from, int to) {
        return FARM.hashBytes(bytes, from, to - from).asLong();
    }

    /** Fingerprint of the text in UTF-8. */
    public static long of(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Fingerprint of the message in its deterministic encoding. */
    public static long of(MessageLite message) {
        return of(encode(message));
    }

    /**
     * Combines numbers into one fingerprint that depends on their order. Uses the finalizer of MurmurHash3 (Appleby,
     * 2011).
     */
    public static long mix(long... numbers) {
        long mixed = numbers.length;
        for (long number : numbers) {
            mixed = add(mixed, number);
        }
        return mixed;
    }

    /** Equals {@link #mix(long...)}, but needs no array. */
    public static long mix(long first, long second, long third) {
        return add(add(add(3, first), second), third);
    }

    /** Equals {@link #mix(long...)}, but needs no array. */
    public static long mix(long first, long second, long third, long fourth) {
        return add(add(add(add(4, first), second), third), fourth);
    }

    /** Equals {@link #mix(long...)}, but needs no array. */
    public static long mix(long first, long second, long third, long fourth, long fifth, long sixth) {
        return add(add(add(add(add(add(6, first), second), third), fourth), fifth), sixth);
    }

    /** Equals {@link #mix(long...)}, but needs no array. */
    public static long mix(long first, long second, long third, long fourth, long fifth, long sixth, long seventh) {
        return add(add(add(add(add(add(add(7, first), second), third), fourth), fifth), sixth), seventh);
    }

    private static long add(long mixed, long number) {
        return scramble(mixed * MULTIPLIER + scramble(number + INCREMENT));
    }

    private static long scramble(long number) {
        long x = (number ^ (number >>> 33)) * 0xff51afd7ed558ccdL;
        x = (x ^ (x >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return x ^ (x >>> 33);
    }

    /** Encodes the message deterministically, so that all nodes get the same bytes: map entries are ordered by key. */
    public static byte[] encode(MessageLite message) {
        byte[] bytes = new byte[message.getSerializedSize()];
        encode(message, bytes, 0);
        return bytes;
    }

    /**
     * Encodes the message like {@link #encode(MessageLite)} into the last bytes of the array, starting at {@code from}.
     */
    public static void encode(MessageLite message, byte[] bytes, int from) {
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, from, bytes.length - from);
        out.useDeterministicSerialization();
        try {
            message.writeTo(out);
            out.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new UncheckedIOException("the encoded size of a message differs from its computed size", e);
        }
    }
}
