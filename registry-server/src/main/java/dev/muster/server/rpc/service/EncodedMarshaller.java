// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import com.google.protobuf.ByteString;
import dev.muster.response.Payload;
import io.grpc.MethodDescriptor;
import java.io.InputStream;

/** Sends and receives messages in encoded form. Stateless. */
public final class EncodedMarshaller implements MethodDescriptor.Marshaller<ByteString> {
    private static final PayloadMarshaller PAYLOADS = new PayloadMarshaller();

    @Override
    public InputStream stream(ByteString message) {
        return PAYLOADS.stream(new Payload.Encoded(message));
    }

    @Override
    public ByteString parse(InputStream stream) {
        return PAYLOADS.parse(stream).toByteString();
    }
}
