// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import com.google.common.io.BaseEncoding;
import com.google.protobuf.ByteString;
import dev.muster.core.Rejection;
import dev.muster.core.hash.OpaqueToken;
import dev.muster.server.replica.ClusterIdGuard;
import dev.muster.v1.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes tokens with which clients continue to read events. A token contains the epoch and the sequence of
 * the next event, with a checksum. Clients treat it as opaque bytes. It is valid on every node of the cluster.
 * Stateless.
 *
 * <p>A token is not tied to the query that it belongs to. If it were, programs that compute {@code from} or {@code before} again for each page would be refused. With another filter or order, a page
 * has the events that match from the position on, and can be empty.
 */
final class EventToken {
    private static final BaseEncoding TEXT = BaseEncoding.base64Url().omitPadding();

    private EventToken() {}

    static ByteString encode(Epoch epoch, long sequence) {
        return OpaqueToken.encode(new long[] {epoch.fingerprint(), sequence});
    }

    static String encodeText(Epoch epoch, long sequence) {
        return TEXT.encode(encode(epoch, sequence).toByteArray());
    }

    /** Returns the sequence in the token. Throws a {@link Rejection} if the token is invalid or of another epoch. */
    static long decode(String field, ByteString token, Epoch epoch) {
        long[] numbers = OpaqueToken.decode(token, 2).orElseThrow(() -> invalid(field, null));
        if (numbers[0] != epoch.fingerprint()) {
            ClusterIdGuard.check(epoch.clusterId());
            throw Rejection.of(
                    Reason.REASON_WRONG_CLUSTER,
                    field + ": of another cluster or epoch than this one, " + epoch.clusterId()
                            + "; start again without a token");
        }
        return numbers[1];
    }

    static long decodeText(String field, String token, Epoch epoch) {
        try {
            return decode(field, ByteString.copyFrom(TEXT.decode(token)), epoch);
        } catch (IllegalArgumentException e) {
            throw invalid(field, token);
        }
    }

    private static Rejection invalid(String field, @Nullable String token) {
        return Rejection.invalid(
                field, token == null ? "some bytes" : token, "the unchanged token of the previous response, or none");
    }
}
