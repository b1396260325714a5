// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.muster.server.rpc.service.ClientWrite;
import dev.muster.support.Seeds;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Request;
import dev.muster.v1.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A registration that is read from the bytes of a request equals the one from the parsed request. */
final class EncodedRegistrationTest {
    private static final String[] TEXTS = {"", "a", "orders", "10.0.0.5", "caf\u00e9", "\ud83d\ude00", "x".repeat(200)};

    @Test
    void registrationsAreTheSameAsFromParsedRequests() throws Exception {
        Random random = new Random(Seeds.of("test.seed"));
        int recognized = 0;
        int left = 0;
        for (int i = 0; i < 40_000; i++) {
            byte[] bytes = request(random).toByteArray();
            for (int changes = random.nextInt(4); changes > 0; changes--) {
                bytes = random.nextBoolean() && isReadable(bytes) ? rearranged(bytes, random) : damaged(bytes, random);
            }
            EncodedRegistration taken = EncodedRegistration.read(ByteString.copyFrom(bytes));
            if (taken == null) {
                left++;
            } else {
                recognized++;
                assertSame(taken, bytes);
            }
        }
        assertThat(recognized).as("registrations that were recognized").isGreaterThan(2_000);
        assertThat(left).as("requests that have to be parsed").isGreaterThan(2_000);
    }

    @Test
    void ordinaryRegistrationsAreRecognized() {
        Instance.Builder instance = Instance.newBuilder()
                .setKey(InstanceKey.newBuilder()
                        .setNamespace("default")
                        .setService("orders")
                        .setId("orders-1"))
                .addEndpoints(endpoint("grpc", 8_080))
                .addEndpoints(endpoint("http", 80))
                .setWeight(100)
                .setVersion("1.4.2")
                .setStatus(Status.STATUS_UP)
                .putMetadata("region", "eu");
        RegisterRequest.Builder register =
                RegisterRequest.newBuilder().setInstance(instance).setLease(7).setSupersedes(300);
        Request request = Request.newBuilder()
                .setCorrelation(1)
                .setSequence(1)
                .setRegister(register)
                .build();

        assertThat(EncodedRegistration.read(request.toByteString())).isNotNull();
    }

    private static void assertSame(EncodedRegistration taken, byte[] bytes) throws InvalidProtocolBufferException {
        Request parsed = Request.parseFrom(bytes);
        ClientWrite expected = ClientWrite.of(parsed);
        ClientWrite actual = ClientWrite.of(taken.registration());
        assertThat(actual.command().build()).isEqualTo(expected.command().build());
        assertThat(actual.digest()).isEqualTo(expected.digest());
        assertThat(taken.correlation()).isEqualTo(parsed.getCorrelation());
        assertThat(taken.sequence()).isEqualTo(parsed.getSequence());
    }

    private static Request request(Random random) {
        Instance.Builder instance = Instance.newBuilder()
                .setKey(InstanceKey.newBuilder()
                        .setNamespace(text(random))
                        .setService(text(random))
                        .setId(text(random)))
                .setZone(text(random))
                .setWeight(random.nextInt(3) * 100)
                .setVersion(text(random))
                .setStatusValue(random.nextInt(5));
        for (int i = random.nextInt(3); i > 0; i--) {
            instance.addEndpoints(endpoint(text(random), random.nextInt(70_000)));
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            instance.putMetadata("k" + random.nextInt(20), text(random));
        }
        if (random.nextInt(10) == 0) {
            instance.setIncarnation(random.nextInt());
        }
        return Request.newBuilder()
                .setCorrelation(random.nextInt(3))
                .setSequence(random.nextLong())
                .setRegister(RegisterRequest.newBuilder()
                        .setInstance(instance)
                        .setLease(random.nextInt(2))
                        .setSupersedes(random.nextInt(2) * random.nextLong()))
                .build();
    }

    private static Endpoint endpoint(String name, int port) {
        return Endpoint.newBuilder()
                .setName(name)
                .setProtocol("grpc")
                .setHost("10.0.0.5")
                .setPort(port)
                .build();
    }

    private static String text(Random random) {
        // Mostly the ordinary ones, which come first.
        int first = random.nextInt(TEXTS.length);
        return TEXTS[Math.min(first, random.nextInt(TEXTS.length))];
    }

    private static byte[] damaged(byte[] bytes, Random random) {
        byte[] damaged = bytes.clone();
        if (damaged.length > 0) {
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
        }
        return damaged;
    }

    /** Changes the encoding of a message or of a nested one: repeats a field, swaps two, or pads a length. */
    private static byte[] rearranged(byte[] message, Random random) throws IOException {
        List<Field> fields = fields(message);
        if (fields.isEmpty()) {
            return message;
        }
        int at = random.nextInt(fields.size());
        Field field = fields.get(at);
        switch (random.nextInt(6)) {
            case 0 -> fields.add(random.nextInt(fields.size() + 1), field);
            case 1 -> Collections.swap(fields, at, random.nextInt(fields.size()));
            case 2 -> fields.set(at, new Field(field.tag(), field.value(), true));
            default -> {
                boolean isMessage = WireFormat.getTagWireType(field.tag()) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
                byte[] nested = field.value().toByteArray();
                if (isMessage && isReadable(nested)) {
                    fields.set(at, new Field(field.tag(), ByteString.copyFrom(rearranged(nested, random)), false));
                }
            }
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        for (Field each : fields) {
            each.writeTo(out);
        }
        out.flush();
        return bytes.toByteArray();
    }

    private static boolean isReadable(byte[] message) {
        try {
            fields(message);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static List<Field> fields(byte[] message) throws IOException {
        List<Field> fields = new ArrayList<>();
        CodedInputStream in = CodedInputStream.newInstance(message);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            fields.add(new Field(tag, ByteString.copyFrom(value(tag, in)), false));
        }
        return fields;
    }

    private static byte[] value(int tag, CodedInputStream in) throws IOException {
        return switch (WireFormat.getTagWireType(tag)) {
            case WireFormat.WIRETYPE_LENGTH_DELIMITED -> in.readByteArray();
            case WireFormat.WIRETYPE_FIXED64 -> in.readRawBytes(Long.BYTES);
            case WireFormat.WIRETYPE_FIXED32 -> in.readRawBytes(Integer.BYTES);
            case WireFormat.WIRETYPE_VARINT -> {
                long value = in.readRawVarint64();
                byte[] bytes = new byte[CodedOutputStream.computeUInt64SizeNoTag(value)];
                CodedOutputStream.newInstance(bytes).writeUInt64NoTag(value);
                yield bytes;
            }
            default -> throw new IOException("a group");
        };
    }

    /** An encoded field; {@code padded}: its length takes one byte more than necessary. */
    private record Field(int tag, ByteString value, boolean padded) {
        void writeTo(CodedOutputStream out) throws IOException {
            out.writeUInt32NoTag(tag);
            if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                if (padded && value.size() < 128) {
                    out.writeRawByte((byte) (value.size() | 0x80));
                    out.writeRawByte((byte) 0);
                } else {
                    out.writeUInt32NoTag(value.size());
                }
            }
            out.writeRawBytes(value);
        }
    }
}
