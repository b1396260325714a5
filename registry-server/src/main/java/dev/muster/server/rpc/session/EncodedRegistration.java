// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.session;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.muster.core.catalog.InstanceReader;
import dev.muster.core.wire.WireReader;
import dev.muster.internal.v1.Registration;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Request;
import org.jspecify.annotations.Nullable;

/**
 * A registration request of a session. Its instance is not parsed: the bytes from the client go into the log, the catalog
 * and the frames of watchers.
 *
 * @param registration equal to the one that {@link ClientWrite#of} creates from the parsed request
 */
record EncodedRegistration(long correlation, long sequence, Registration registration) {
    /**
     * Reads an encoded {@link Request}. Returns null if it is not a registration, or if its encoding is not canonical. The
     * caller then has to parse the request.
     */
    static @Nullable EncodedRegistration read(ByteString request) {
        // Copy the request: a reference to the frame would keep the whole frame in memory.
        byte[] bytes = request.toByteArray();
        WireReader in = new WireReader(bytes);
        in.select(0, bytes.length);
        long correlation = in.readVarint(Request.CORRELATION_FIELD_NUMBER);
        long sequence = in.readVarint(Request.SEQUENCE_FIELD_NUMBER);
        if (!in.readBytes(Request.REGISTER_FIELD_NUMBER) || !in.isAtEnd()) {
            return null;
        }
        in.select(in.valueStart(), in.valueEnd());
        if (!in.readBytes(RegisterRequest.INSTANCE_FIELD_NUMBER)) {
            return null;
        }
        int from = in.valueStart();
        int to = in.valueEnd();
        Registration.Builder registration = Registration.newBuilder()
                .setInstance(UnsafeByteOperations.unsafeWrap(bytes, from, to - from))
                .setLease(in.readVarint(RegisterRequest.LEASE_FIELD_NUMBER))
                .setSupersedes(in.readVarint(RegisterRequest.SUPERSEDES_FIELD_NUMBER));
        return in.isAtEnd() && InstanceReader.read(bytes, from, to) != null
                ? new EncodedRegistration(correlation, sequence, registration.build())
                : null;
    }
}
