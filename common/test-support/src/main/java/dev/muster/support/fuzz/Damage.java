// SPDX-License-Identifier: Apache-2.0
package dev.muster.support.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** Derives inputs from valid samples. Not thread-safe. */
final class Damage {
    /** What has a meaning in some format, or lies at the end of a range. */
    private static final List<String> WORDS = List.of(
            "",
            " ",
            "\t",
            "\n",
            "\r\n",
            "\0",
            "\"",
            "'",
            "\\",
            "\\0",
            "\\u",
            "\\ud800",
            "%",
            "%00",
            "%ff",
            "{",
            "}",
            "[",
            "]",
            "{}",
            "[]",
            "<",
            ">",
            "&",
            "*",
            "#",
            ":",
            ",",
            ".",
            "/",
            "-",
            "=",
            "@",
            "$",
            "${",
            "null",
            "0",
            "-1",
            "1e999",
            "2147483648",
            "9223372036854775807",
            "99999999999999999999",
            "\u00e9",
            "\u0130",
            "\u2028",
            "\ud83d\ude00");

    private static final int MAX_CHANGES = 3;
    private static final int MAX_SLICE_BYTES = 32;

    private final List<byte[]> samples;
    private final SplittableRandom random;

    Damage(List<byte[]> samples, long seed) {
        this.samples = samples;
        this.random = new SplittableRandom(seed);
    }

    /** Returns a sample with a few small changes. */
    byte[] changed() {
        byte[] input = sample();
        for (int changes = 1 + random.nextInt(MAX_CHANGES); changes > 0; changes--) {
            int at = random.nextInt(input.length + 1);
            input = switch (random.nextInt(8)) {
                case 0 -> Arrays.copyOf(input, at);
                case 1 -> replace(input, at, 1, new byte[] {(byte) random.nextInt(256)});
                case 2 -> replace(input, at, sliceLength(), new byte[0]);
                case 3 -> replace(input, at, 0, slice(sample()));
                case 4, 5 -> replace(input, at, sliceLength(), word());
                default -> replace(input, at, 0, word());
            };
        }
        return input;
    }

    /** Returns a sample in which a part is repeated up to this length. That reveals recursion and quadratic work. */
    byte[] stretched(int length) {
        byte[] input = random.nextBoolean() ? sample() : changed();
        int at = random.nextInt(input.length + 1);
        byte[] part = random.nextInt(4) == 0
                ? word()
                : Arrays.copyOfRange(input, at, Math.min(input.length, at + sliceLength()));
        ByteArrayOutputStream repeated = new ByteArrayOutputStream();
        while (part.length > 0 && input.length + repeated.size() + part.length <= length) {
            repeated.writeBytes(part);
        }
        return replace(input, at, 0, repeated.toByteArray());
    }

    private byte[] sample() {
        return samples.get(random.nextInt(samples.size()));
    }

    private byte[] word() {
        return WORDS.get(random.nextInt(WORDS.size())).getBytes(UTF_8);
    }

    /** Short lengths are the most likely. */
    private int sliceLength() {
        return 1 + random.nextInt(1 + random.nextInt(1 + random.nextInt(MAX_SLICE_BYTES)));
    }

    private byte[] slice(byte[] input) {
        int at = random.nextInt(input.length + 1);
        return Arrays.copyOfRange(input, at, Math.min(input.length, at + sliceLength()));
    }

    private static byte[] replace(byte[] input, int at, int length, byte[] replacement) {
        int end = Math.min(input.length, at + length);
        ByteArrayOutputStream result = new ByteArrayOutputStream();
        result.write(input, 0, at);
        result.writeBytes(replacement);
        result.write(input, end, input.length - end);
        return result.toByteArray();
    }
}
