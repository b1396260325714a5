// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.transport;

import java.io.IOException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;

/**
 * A serialized message. Immutable.
 *
 * @param bytes the serialized message; a text in UTF-8 if the kind is {@link FrameKind#REFUSAL}
 */
public record Frame(FrameKind kind, ByteString bytes) {

    /**
     * Parses the message. Its byte strings share the memory of the frame.
     *
     * @throws IOException if the message has another type
     */
    public <M extends MessageLite> M message(Parser<M> parser) throws IOException {
        CodedInputStream input = bytes.newCodedInput();
        input.enableAliasing(true);
        M message = parser.parseFrom(input);
        input.checkLastTagWas(0);
        return message;
    }
}
