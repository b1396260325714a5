// SPDX-License-Identifier: Apache-2.0
package dev.muster.support;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/** Writes a tiny dump: a static field holds an array, which holds a chain of nodes, which ends in 200 bytes. */
public final class SampleDump {
    private static final long NODE = 100;
    private static final long ARRAY = 101;
    private static final long FIRST = 1_000;

    private SampleDump() {}

    public static byte[] of(String staticField, int nodes) {
        ByteBuffer out = ByteBuffer.allocate(1_000 + 40 * nodes);
        out.put("JAVA PROFILE 1.0.2\0".getBytes(StandardCharsets.UTF_8))
                .putInt(8)
                .putLong(0);
        long nameId = 1;
        for (String name : List.of("shop/Node", "[Lshop/Node;", staticField, "next")) {
            byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
            begin(out, 0x01, 8 + bytes.length).putLong(nameId++).put(bytes);
        }
        begin(out, 0x02, 24).putInt(1).putLong(NODE).putInt(0).putLong(1);
        begin(out, 0x02, 24).putInt(2).putLong(ARRAY).putInt(0).putLong(2);
        int segment = begin(out, 0x1c, 0).position();
        entry(out, 0x20, NODE).put(new byte[6 * 8 + 4 + 2]);
        out.putShort((short) 1).putLong(3).put((byte) 2).putLong(FIRST - 1);
        out.putShort((short) 1).putLong(4).put((byte) 2);
        entry(out, 0x22, FIRST - 1).putInt(1).putLong(ARRAY).putLong(FIRST);
        for (int i = 0; i < nodes; i++) {
            entry(out, 0x21, FIRST + i).putLong(NODE).putInt(8).putLong(FIRST + i + 1);
        }
        entry(out, 0x23, FIRST + nodes).putInt(200).put((byte) 8).put(new byte[200]);
        out.putInt(segment - 4, out.position() - segment);
        byte[] dump = new byte[begin(out, 0x2c, 0).position()];
        out.get(0, dump);
        return dump;
    }

    public static byte[] gzip(byte[] dump) {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(dump);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return packed.toByteArray();
    }

    private static ByteBuffer begin(ByteBuffer out, int tag, int length) {
        return out.put((byte) tag).putInt(0).putInt(length);
    }

    private static ByteBuffer entry(ByteBuffer out, int tag, long id) {
        return out.put((byte) tag).putLong(id).putInt(0);
    }
}
