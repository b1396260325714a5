// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import io.grpc.LoadBalancer;
import io.grpc.Status;
import java.util.Objects;
import java.util.stream.Stream;

/** Checks the version of gRPC on the class path. With one that is too old, each call would end with an internal error. Stateless. */
final class GrpcVersion {
    /** Whether gRPC has the newest method that this package needs. */
    private static final boolean IS_SUPPORTED = Stream.of(LoadBalancer.class.getMethods())
            .anyMatch(method ->
                    method.getName().equals("acceptResolvedAddresses") && method.getReturnType() == Status.class);

    /** The version of gRPC; empty if it is unknown, as in a fat JAR. */
    private static final String VERSION =
            Objects.requireNonNullElse(LoadBalancer.class.getPackage().getImplementationVersion(), "");

    private GrpcVersion() {}

    /**
     * Returns whether this version of gRPC has the bug that makes the policy {@code round_robin} shut the channel down when it gets an
     * address group with several addresses.
     */
    static boolean failsWithGroups() {
        return VERSION.equals("1.60.0");
    }

    static void check() {
        if (!IS_SUPPORTED) {
            throw new IllegalStateException(
                    "channels to services in Muster need gRPC 1.60 or newer, but the program has "
                            + (VERSION.isEmpty() ? "an older one" : VERSION));
        }
    }
}
