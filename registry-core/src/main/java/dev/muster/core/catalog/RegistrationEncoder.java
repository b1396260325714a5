// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.catalog;

import com.google.protobuf.UnsafeByteOperations;
import dev.muster.core.hash.Fingerprint;
import dev.muster.internal.v1.Registration;
import dev.muster.v1.RegisterRequest;

/**
 * Converts registration requests into the form that commands contain, with an encoded instance. The log, the catalog,
 * watches and lookups use this encoding without encoding the instance again. Stateless, thus thread-safe.
 */
public final class RegistrationEncoder {
    private RegistrationEncoder() {}

    /** Converts the request. Both messages have the same encoding. */
    public static Registration of(RegisterRequest request) {
        Registration.Builder registration = Registration.newBuilder()
                .setInstance(UnsafeByteOperations.unsafeWrap(Fingerprint.encode(request.getInstance())))
                .setLease(request.getLease())
                .setSupersedes(request.getSupersedes())
                .setUnknownFields(request.getUnknownFields());
        if (request.hasAbsent()) {
            registration.setAbsent(request.getAbsent());
        }
        return registration.build();
    }
}
