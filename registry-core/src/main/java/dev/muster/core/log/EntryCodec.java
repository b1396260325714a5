// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.log;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.apply.EncodedCommands;
import dev.muster.internal.v1.Command;
import dev.muster.v1.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes log entries. An entry consists of a header, which identifies the cluster and the Raft group, and
 * one or more commands.
 *
 * <p>{@link #decode} returns exactly the commands that {@link #encode} received in the same cluster and group. It
 * rejects all other bytes, even if only one bit differs. Numbers are big-endian:
 *
 * <pre>
 *   8  magic "MUSTRLOG"
 *   4  CRC32C of all bytes that follow
 *   1  format version, 1
 *   1  length of the cluster id, then the id in UTF-8
 *   1  length of the group id, then the id in UTF-8
 *   4  number of commands
 *      each command: its length as a varint, its encoded {@link Command}
 * </pre>
 *
 * <p>Stateless, thus thread-safe.
 */
public final class EntryCodec {
    private static final byte[] MAGIC = "MUSTRLOG".getBytes(StandardCharsets.US_ASCII);
    private static final byte VERSION = 1;
    private static final int CRC_BYTES = Integer.BYTES;
    private static final int MAX_ID_BYTES = 255;
    private static final int MIN_ENTRY_BYTES = MAGIC.length + CRC_BYTES + 3 + Integer.BYTES;

    private EntryCodec() {}

    /**
     * Encodes the commands as one log entry.
     *
     * @throws Rejection LIMIT if the entry would be larger than {@link Limits#MAX_ENTRY_BYTES} or contain more than
     *     {@link Limits#MAX_ENTRY_COMMANDS}
     */
    public static ByteString encode(String clusterId, String groupId, List<Command> commands) {
        byte[] cluster = id("cluster id", clusterId);
        byte[] group = id("group id", groupId);
        long size = (long) headerBytes(cluster, group) + bodyBytes(commands);
        if (size > Limits.MAX_ENTRY_BYTES) {
            throw Rejection.of(
                    Reason.REASON_LIMIT,
                    "log entry: " + size + " bytes (expected: at most " + Limits.MAX_ENTRY_BYTES + ")");
        }
        if (commands.size() > Limits.MAX_ENTRY_COMMANDS) {
            throw Rejection.of(
                    Reason.REASON_LIMIT,
                    "log entry: " + commands.size() + " commands (expected: at most " + Limits.MAX_ENTRY_COMMANDS
                            + ")");
        }
        byte[] entry = new byte[(int) size];
        ByteBuffer header = ByteBuffer.wrap(entry);
        header.put(MAGIC).putInt(0).put(VERSION);
        header.put((byte) cluster.length).put(cluster);
        header.put((byte) group.length).put(group);
        header.putInt(commands.size());
        write(commands, CodedOutputStream.newInstance(entry, header.position(), header.remaining()));
        int from = MAGIC.length + CRC_BYTES;
        header.putInt(MAGIC.length, checksum(ByteBuffer.wrap(entry, from, entry.length - from)));
        return UnsafeByteOperations.unsafeWrap(entry);
    }

    /** The size of the command in a log entry. */
    public static int encodedBytes(Command command) {
        int size = command.getSerializedSize();
        return CodedOutputStream.computeUInt32SizeNoTag(size) + size;
    }

    /** The size of a log entry without its commands. */
    public static int headerBytes(String clusterId, String groupId) {
        return headerBytes(id("cluster id", clusterId), id("group id", groupId));
    }

    /**
     * Decodes the entry between the position and the limit of the buffer, without moving them. If the buffer has an
     * accessible array, the commands refer to its bytes, and the array must not change any more.
     */
    public static List<Command> decode(String clusterId, String groupId, ByteBuffer entry)
            throws MalformedEntryException {
        return readCommands(body(clusterId, groupId, entry));
    }

    /** Checks header and checksum like {@link #decode}, but returns the commands without parsing them. */
    public static EncodedCommands locateCommands(String clusterId, String groupId, ByteBuffer entry)
            throws MalformedEntryException {
        ByteBuffer in = body(clusterId, groupId, entry);
        int count = count(in);
        int from = in.arrayOffset() + in.position();
        return new EncodedCommands(in.array(), from, from + in.remaining(), count);
    }

    /** Whether the bytes between position and limit have the magic and the checksum of an entry. Moves neither. */
    public static boolean isIntact(ByteBuffer entry) {
        ByteBuffer in = entry.slice();
        return hasMagic(in) && in.position(MAGIC.length).getInt() == checksum(in);
    }

    private static boolean hasMagic(ByteBuffer in) {
        return in.remaining() >= MIN_ENTRY_BYTES && in.slice(0, MAGIC.length).equals(ByteBuffer.wrap(MAGIC));
    }

    private static int count(ByteBuffer in) throws MalformedEntryException {
        int count = in.getInt();
        if (count < 0 || count > in.remaining()) {
            throw new MalformedEntryException("log entry: " + count + " commands in " + in.remaining() + " bytes");
        }
        return count;
    }

    /** Checks the header. Returns a buffer with an accessible array that is positioned at the number of commands. */
    private static ByteBuffer body(String clusterId, String groupId, ByteBuffer entry) throws MalformedEntryException {
        if (entry.remaining() > Limits.MAX_ENTRY_BYTES) {
            throw new MalformedEntryException(
                    "log entry: " + entry.remaining() + " bytes (expected: at most " + Limits.MAX_ENTRY_BYTES + ")");
        }
        ByteBuffer in = entry.hasArray() ? entry.slice() : copy(entry);
        if (!hasMagic(in)) {
            throw new MalformedEntryException(
                    "not a log entry: wrong magic, or only " + in.remaining() + " bytes long");
        }
        in.position(MAGIC.length);
        if (in.getInt() != checksum(in.slice())) {
            throw new MalformedEntryException("log entry: wrong checksum; its bytes are damaged");
        }
        byte version = in.get();
        if (version != VERSION) {
            throw new MalformedEntryException("log entry: format version " + version + " (expected: " + VERSION + ")");
        }
        try {
            expect("cluster id", clusterId, readId(in));
            expect("group id", groupId, readId(in));
            if (in.remaining() < Integer.BYTES) {
                throw new BufferUnderflowException();
            }
            return in;
        } catch (BufferUnderflowException e) {
            throw new MalformedEntryException("log entry: its header is cut short", e);
        }
    }

    private static String readId(ByteBuffer in) {
        byte[] id = new byte[Byte.toUnsignedInt(in.get())];
        in.get(id);
        return new String(id, StandardCharsets.UTF_8);
    }

    private static void expect(String what, String expected, String found) throws MalformedEntryException {
        if (!found.equals(expected)) {
            throw new MalformedEntryException("log entry: " + what + " " + found + " (expected: " + expected + ")");
        }
    }

    private static ByteBuffer copy(ByteBuffer entry) {
        byte[] bytes = new byte[entry.remaining()];
        entry.duplicate().get(bytes);
        return ByteBuffer.wrap(bytes);
    }

    private static List<Command> readCommands(ByteBuffer in) throws MalformedEntryException {
        int count = count(in);
        CodedInputStream body = UnsafeByteOperations.unsafeWrap(in).newCodedInput();
        body.enableAliasing(true);
        List<Command> commands = new ArrayList<>(count);
        try {
            for (int i = 0; i < count; i++) {
                int limit = body.pushLimit(body.readRawVarint32());
                commands.add(Command.parseFrom(body));
                body.checkLastTagWas(0);
                body.popLimit(limit);
            }
            if (!body.isAtEnd()) {
                throw new MalformedEntryException("log entry: more bytes than its " + count + " commands");
            }
        } catch (IOException e) {
            throw new MalformedEntryException("log entry: command " + commands.size() + " is not readable", e);
        }
        return List.copyOf(commands);
    }

    private static byte[] id(String what, String id) {
        byte[] bytes = id.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_ID_BYTES) {
            throw Rejection.invalid(what, id, "at most " + MAX_ID_BYTES + " bytes");
        }
        return bytes;
    }

    private static int headerBytes(byte[] cluster, byte[] group) {
        return MAGIC.length + CRC_BYTES + 1 + 1 + cluster.length + 1 + group.length + Integer.BYTES;
    }

    private static long bodyBytes(List<Command> commands) {
        long size = 0;
        for (Command command : commands) {
            size += encodedBytes(command);
        }
        return size;
    }

    private static void write(List<Command> commands, CodedOutputStream out) {
        out.useDeterministicSerialization();
        try {
            for (Command command : commands) {
                out.writeUInt32NoTag(command.getSerializedSize());
                command.writeTo(out);
            }
            out.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new UncheckedIOException("the encoded size of a command differs from its computed size", e);
        }
    }

    private static int checksum(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }
}
