// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives messages in encoded form. A message that several streams share is copied only once per stream, into
 * the buffer of the connection. Stateless.
 */
public final class EncodedMarshaller implements MethodDescriptor.Marshaller<ByteString> {
    @Override
    public InputStream stream(ByteString message) {
        return new Encoded(message);
    }

    @Override
    public ByteString parse(InputStream stream) {
        if (stream instanceof Encoded local && local.rest == null) {
            // The sender is in this process.
            return local.message;
        }
        try {
            if (!(stream instanceof KnownLength)) {
                return ByteString.readFrom(stream);
            }
            byte[] message = new byte[stream.available()];
            return UnsafeByteOperations.unsafeWrap(message, 0, stream.readNBytes(message, 0, message.length));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Created for each sent message, so the stream for readers is created on demand. */
    private static final class Encoded extends InputStream implements KnownLength, Drainable {
        /** Pieces above this size bypass the buffer, which saves a copy. */
        private static final int BUFFER_BYTES = 32;

        private final ByteString message;
        private @Nullable InputStream rest;

        private Encoded(ByteString message) {
            this.message = message;
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            CodedOutputStream out = CodedOutputStream.newInstance(target, BUFFER_BYTES);
            out.writeRawBytes(message);
            out.flush();
            rest = nullInputStream();
            return message.size();
        }

        @Override
        public int available() throws IOException {
            return rest == null ? message.size() : rest.available();
        }

        @Override
        public int read() throws IOException {
            return rest().read();
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            return rest().read(target, offset, length);
        }

        private InputStream rest() {
            if (rest == null) {
                rest = message.newInput();
            }
            return rest;
        }
    }
}
