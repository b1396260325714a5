// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.watch;

import com.google.protobuf.ByteString;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.hash.OpaqueToken;
import dev.muster.core.name.ServiceName;
import java.util.Optional;

/**
 * The position of a client's copy of a service: cluster, group, epoch and revision. The encoded form is opaque to
 * clients. Its checksum also covers the service name, so the registry rejects a token that is truncated, modified or
 * from another service. Immutable.
 *
 * @param history fingerprint of cluster id and group id
 * @param epochId id of the epoch
 * @param epochOrdinal ordinal number of the epoch
 * @param revision the copy contains all changes up to this revision
 */
record ResumeToken(long history, long epochId, long epochOrdinal, long revision) {
    static long history(String clusterId, String groupId) {
        return Fingerprint.mix(Fingerprint.of(clusterId), Fingerprint.of(groupId));
    }

    ByteString encode(ServiceName service) {
        return OpaqueToken.encode(new long[] {history, epochId, epochOrdinal, revision}, context(service));
    }

    /** Decodes a token of this service; empty if the bytes are not a valid token of it. */
    static Optional<ResumeToken> decode(ByteString token, ServiceName service) {
        return OpaqueToken.decode(token, 4, context(service))
                .map(numbers -> new ResumeToken(numbers[0], numbers[1], numbers[2], numbers[3]));
    }

    private static long[] context(ServiceName service) {
        return new long[] {Fingerprint.of(service.namespace()), Fingerprint.of(service.service())};
    }
}
